/**
 * Serves the explorer's page on this machine alone. A page from elsewhere can't read states: it would have to reach this server
 * under a name of its own (DNS rebinding), and only this machine's names are answered.
 */

import { createServer } from "node:http";
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { json } from "node:stream/consumers";
import { errorText } from "@quorate/core/words";
import * as z from "zod";
import { EXIT, UserError } from "../exit.ts";
import type { Asset } from "./assets.ts";
import type { PlaceRequest } from "./messages.ts";
import type { Session } from "./session.ts";
import { StatusStreams } from "./status-streams.ts";

const HOSTS: readonly string[] = ["localhost", "127.0.0.1", "[::1]"];

/** The page loads nothing but its own files, and no other page can contain it. */
const HEADERS: { readonly [name: string]: string } = {
  "cache-control": "no-store",
  "content-security-policy":
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  "cross-origin-resource-policy": "same-origin",
  "referrer-policy": "no-referrer",
  "x-content-type-options": "nosniff",
};

/** A system that chooses the port may choose one that is taken on the other address. */
const ATTEMPTS = 10;

const placeRequest = z.object({ steps: z.array(z.string()), at: z.number().nullable() });

type Explored = Pick<Session, "status" | "listen" | "place">;

export interface Served {
  readonly port: number;
  close(): Promise<void>;
}

/** @param port 0 for any free one. @throws UserError if it is taken */
export async function serve(session: Explored, assets: ReadonlyMap<string, Asset>, port: number): Promise<Served> {
  const streams = new StatusStreams(session);
  const answer = (request: IncomingMessage, response: ServerResponse): void => {
    handle(session, streams, assets, request, response).catch((error: unknown) => {
      send(response, 400, errorText(error));
    });
  };
  for (let attempt = 1; ; attempt++) {
    const servers = [createServer(answer)];
    try {
      const found = await listen(servers[0] as Server, port, "127.0.0.1");
      const second = createServer(answer);
      // Some machines have no IPv6.
      if (await isBound(second, found)) servers.push(second);
      return { port: found, close: () => closeAll(servers) };
    } catch (error) {
      await closeAll(servers);
      const isTaken = codeOf(error) === "EADDRINUSE";
      if (isTaken && port === 0 && attempt < ATTEMPTS) continue;
      const reason = isTaken ? "is taken" : `can't be used (${errorText(error)})`;
      throw new UserError(EXIT.usage, `Port ${port} ${reason}. Without --port, any free one is used.`);
    }
  }
}

async function isBound(server: Server, port: number): Promise<boolean> {
  try {
    await listen(server, port, "::1");
    return true;
  } catch (error) {
    if (codeOf(error) === "EADDRINUSE") throw error;
    return false;
  }
}

function listen(server: Server, port: number, host: string): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, host, () => {
      const address = server.address();
      if (typeof address === "object" && address !== null) resolve(address.port);
    });
  });
}

function codeOf(error: unknown): unknown {
  return error instanceof Error && "code" in error ? error.code : undefined;
}

async function closeAll(servers: readonly Server[]): Promise<void> {
  await Promise.all(
    servers.map((server) => {
      const closed = new Promise((resolve) => server.close(resolve));
      server.closeAllConnections();
      return closed;
    }),
  );
}

async function handle(
  session: Explored,
  streams: StatusStreams,
  assets: ReadonlyMap<string, Asset>,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const host = (request.headers.host ?? "").replace(/:\d+$/, "").toLowerCase();
  if (!HOSTS.includes(host)) return send(response, 403, "This server answers only to http://localhost.");
  const [path = "/"] = (request.url ?? "/").split("?");
  switch (`${request.method} ${path}`) {
    case "GET /api/status":
      return streams.add(response.writeHead(200, { ...HEADERS, "content-type": "text/event-stream" }));
    case "POST /api/place": {
      // Another site's page can't send this type without asking first, which is not answered.
      if (request.headers["content-type"] !== "application/json") return send(response, 415, "Send JSON.");
      const found = placeRequest.safeParse(await json(request));
      if (!found.success) return send(response, 400, "This is not a path.");
      return await sendPlace(session, found.data, response);
    }
    default: {
      const asset = request.method === "GET" ? assets.get(path) : undefined;
      if (asset === undefined) return send(response, 404, "There is nothing here.");
      return send(response, 200, asset.content, asset.type);
    }
  }
}

async function sendPlace(session: Explored, request: PlaceRequest, response: ServerResponse): Promise<void> {
  try {
    send(response, 200, JSON.stringify(await session.place(request)), "application/json");
  } catch (error) {
    send(response, 422, errorText(error));
  }
}

function send(response: ServerResponse, status: number, content: string, type = "text/plain; charset=utf-8"): void {
  response.writeHead(status, { ...HEADERS, "content-type": type });
  response.end(content);
}
