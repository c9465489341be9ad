/** A member's HTTP server for metrics, health and version. It changes nothing, and serves nothing secret. */

import { createServer } from "node:http";
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { AddressInfo, Socket } from "node:net";
import type { Duplex } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { errorText } from "@quorate/core/words";
import type { Registry } from "prom-client";
import { SlicedSocket } from "../sockets/sliced-socket.ts";
import { SlicedReading } from "../sockets/sliced-reading.ts";
import { hostToListenOn } from "../config/urls.ts";
import type { Address } from "../config/urls.ts";
import { readinessOf } from "./health.ts";
import type { HealthQuestion } from "./health.ts";
import { answerToProbe, questionOf } from "./probes.ts";
import type { Answer, ProbeOptions } from "./probes.ts";

export type MonitorOptions = ProbeOptions & {
  readonly listen: readonly Address[];
  readonly registry: Registry;
};

export type Monitor = { readonly addresses: readonly Address[]; close(): Promise<void> };

type Sources = ProbeOptions & { readonly scrape: () => Promise<Answer> };

const CONNECTIONS_MAX = 256;
const REQUEST_MS = 10_000;
const TEXT = "text/plain; charset=utf-8";

/** @throws Error (by rejection) if it can't listen on an address; then nothing listens */
export async function openMonitor(options: MonitorOptions): Promise<Monitor> {
  const sources = { ...options, scrape: sharedScrape(options.registry) };
  const reading = new SlicedReading();
  const servers: Server[] = [];
  const close = async (): Promise<void> => {
    await Promise.all(servers.map(closeServer));
  };
  const addresses: Address[] = [];
  try {
    for (const { host, port } of options.listen) {
      const server = createServer({ requestTimeout: REQUEST_MS, headersTimeout: REQUEST_MS }, (request, response) => {
        void respond(sources, request, response);
      });
      server.maxConnections = CONNECTIONS_MAX;
      readInSlices(server, reading);
      const { port: bound } = await listen(server, host, port);
      servers.push(server);
      addresses.push({ host, port: bound });
    }
  } catch (error) {
    await close();
    throw error;
  }
  return { addresses, close };
}

/** Otherwise Node would parse the pipelined requests of all clients in one turn. The server keeps its limits and timeouts. */
function readInSlices(server: Server, reading: SlicedReading): void {
  // Node's parser takes any stream, although its type asks for a socket.
  const parsers = server.listeners("connection") as ((stream: Duplex) => void)[];
  server.removeAllListeners("connection").on("connection", (socket: Socket) => {
    socket.on("error", () => undefined);
    const sliced = new SlicedSocket(socket, reading);
    for (const parse of parsers) parse.call(server, sliced);
  });
}

/** A scrape takes some milliseconds, so all requests of one turn share one. It begins after them, so that none gets old figures. */
function sharedScrape(registry: Registry): () => Promise<Answer> {
  let next: Promise<Answer> | null = null;
  const scrape = async (): Promise<Answer> => {
    await turn();
    next = null;
    return { status: 200, type: registry.contentType, body: await registry.metrics() };
  };
  return () => (next ??= scrape());
}

function listen(server: Server, host: string, port: number): Promise<AddressInfo> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, hostToListenOn(host), () => {
      const address = server.address();
      if (address === null || typeof address === "string") reject(new Error(`${host}:${port} is not a TCP address.`));
      else resolve(address);
    });
  });
}

function closeServer(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => {
      resolve();
    });
    server.closeAllConnections();
  });
}

async function respond(sources: Sources, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { status, type, body } = await answerTo(sources, request).catch((error: unknown): Answer => ({
    status: 500,
    type: TEXT,
    body: `${errorText(error)}\n`,
  }));
  response.writeHead(status, { "content-type": type, "x-content-type-options": "nosniff" });
  response.end(request.method === "HEAD" ? undefined : body);
}

async function answerTo(sources: Sources, request: IncomingMessage): Promise<Answer> {
  if (request.method !== "GET" && request.method !== "HEAD")
    return { status: 405, type: TEXT, body: "Method Not Allowed\n" };
  const [path = "", search = ""] = (request.url ?? "/").split("?", 2);
  const probed = answerToProbe(sources, path, search);
  if (probed !== null) return await probed;
  switch (path) {
    case "/metrics":
      return await sources.scrape();
    case "/readyz":
      return await ready(sources, questionOf(search));
    case "/livez":
      return { status: 200, type: TEXT, body: "ok\n" };
    default:
      return { status: 404, type: TEXT, body: "There is /metrics, /health, /readyz, /livez and /version.\n" };
  }
}

async function ready({ health: source }: ProbeOptions, question: HealthQuestion): Promise<Answer> {
  const found = await readinessOf(source, question);
  return found.isHealthy
    ? { status: 200, type: TEXT, body: "ok\n" }
    : { status: 503, type: TEXT, body: `${found.reason}\n` };
}
