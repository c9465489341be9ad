/**
 * etcd's JSON gateway: the services over HTTP/1.1, or HTTP/2 without gRPC, with `/version` and `/health`. It is loaded when the first
 * such request comes.
 */

import { typesOf } from "../codec.ts";
import type { ArrivalRoom } from "../transport/arrival-room.ts";
import { timeoutMsOf } from "../transport/deadline.ts";
import type { Exchange, Work } from "../transport/exchange.ts";
import type { CallContext, GatewayOptions, Method } from "../transport/transport.ts";
import type { HeaderFields, WebRequest } from "../transport/web-request.ts";
import { answer, JSON_TYPE, textAnswer } from "./answers.ts";
import { JsonExchange } from "./json-exchange.ts";
import type { MessageForms } from "./json-exchange.ts";
import { PATHS } from "./paths.ts";
import { shapeOf } from "./shapes.ts";

export { Http1Server } from "./http1.ts";

export type GatewayCall = {
  /** As in gRPC. */
  readonly path: string;
  readonly method: Method;
  readonly exchange: Exchange;
  readonly context: CallContext;
  readonly timeoutMs: number | null;
  readonly work: Work;
};

const METADATA = "grpc-metadata-";

export class Gateway {
  readonly #options: GatewayOptions;
  readonly #methods: ReadonlyMap<string, Method>;
  readonly #maxMessageBytes: number;
  readonly #room: ArrivalRoom;
  readonly #begin: (call: GatewayCall) => void;

  constructor(
    options: GatewayOptions,
    methods: ReadonlyMap<string, Method>,
    maxMessageBytes: number,
    room: ArrivalRoom,
    begin: (call: GatewayCall) => void,
  ) {
    this.#options = options;
    this.#methods = methods;
    this.#maxMessageBytes = maxMessageBytes;
    this.#room = room;
    this.#begin = begin;
  }

  handle(request: WebRequest, work: Work): void {
    const origin = request.header("origin");
    const fields = this.#fieldsFor(origin);
    // Browsers send this with every request that changes something. The page may be anyone's.
    if (fields === null) return answer(request, textAnswer(403, `--cors does not allow web pages of ${origin}`));
    if (request.verb === "OPTIONS") return answer(request, { status: 200, type: JSON_TYPE, body: "" }, fields);
    const [path = "", search = ""] = request.path.split("?", 2);
    const probe = request.verb === "GET" || request.verb === "HEAD" ? this.#options.probe(path, search) : null;
    if (probe === null) return this.#call(path.replace(/^\/v3beta\//, "/v3/"), request, fields, work);
    void probe.then((found) => answer(request, found, fields));
  }

  #call(path: string, request: WebRequest, fields: HeaderFields, work: Work): void {
    if (!this.#options.isEnabled || !path.startsWith("/v3/")) {
      return answer(request, textAnswer(404, "404 page not found"), fields);
    }
    const name = PATHS.get(path) ?? "";
    const method = this.#methods.get(name);
    if (method === undefined) return answer(request, textAnswer(404, "Not Found"), fields);
    if (request.verb !== "POST") return answer(request, textAnswer(405, "Method Not Allowed"), fields);
    const exchange = new JsonExchange(request, formsOf(name, method), fields, this.#maxMessageBytes, this.#room);
    const context = { metadata: (key: string) => request.header(METADATA + key) };
    const timeoutMs = timeoutMsOf(request.header("grpc-timeout"));
    this.#begin({ path: name, method, exchange, context, timeoutMs, work });
    exchange.open();
  }

  /** What the answers to a web page need. Null if it may not ask. */
  #fieldsFor(origin: string | undefined): HeaderFields | null {
    if (origin === undefined) return {};
    const { origins } = this.#options;
    const isAnyAllowed = origins.includes("*");
    if (!isAnyAllowed && !origins.includes(origin)) return null;
    return {
      "access-control-allow-methods": "POST, GET, OPTIONS, PUT, DELETE",
      "access-control-allow-origin": isAnyAllowed ? "*" : origin,
      "access-control-allow-headers": "accept, content-type, authorization",
      vary: "origin",
    };
  }
}

function formsOf(path: string, { kind }: Method): MessageForms {
  const [, service = "", method = ""] = path.split("/");
  const { request, response, hasManyRequests } = typesOf(service, method);
  return {
    request: shapeOf(request),
    response: shapeOf(response),
    hasManyRequests,
    hasManyResponses: kind === "stream",
  };
}
