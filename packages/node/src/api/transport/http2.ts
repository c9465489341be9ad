/** gRPC on HTTP/2. Other requests at the same port go to the gateway. */

import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { createServer as createTlsServer, TLSSocket } from "node:tls";
import type { Server as TlsServer } from "node:tls";
import { hostToListenOn } from "../../config/urls.ts";
import type { PeerAddress } from "../../peers/index.ts";
import { nameFault, trustFault } from "../../security/names.ts";
import { serverOptions } from "../../security/tls.ts";
import type { TlsIdentity } from "../../security/tls.ts";
import { MEMBER_FAULTS } from "../errors.ts";
import { CODE } from "../status.ts";
import type { Code, Status } from "../status.ts";
import type { Gateway, Http1Server } from "../gateway/index.ts";
import { Crowd } from "../crowd.ts";
import { CallRoom } from "./call-room.ts";
import { timeoutMsOf } from "./deadline.ts";
import type { Exchange, Work } from "./exchange.ts";
import { onFirstBytes, onHello } from "./first-bytes.ts";
import { GrpcExchange } from "./grpc-exchange.ts";
import { Connection } from "./h2/connection.ts";
import { ERROR } from "./h2/framing.ts";
import type { Headers } from "./h2/hpack.ts";
import { PacedWork } from "../../paced-work.ts";
import { SlicedReading } from "../../sockets/sliced-reading.ts";
import type { Stream } from "./h2/stream.ts";
import { Http2Request } from "./http2-request.ts";
import { supervise } from "./keepalive.ts";
import { StreamCall } from "./stream-call.ts";
import type { CallContext, Method, Transport, TransportOptions } from "./transport.ts";
import { UnaryCall } from "./unary-call.ts";
import { UnreadRoom } from "./unread-room.ts";
import { WaitingRoom } from "./waiting-room.ts";
import { contextOf, refusalOf, statusOnly } from "./wire.ts";

/** How much a client may send before it has to wait: in one stream, and on a whole connection. */
const STREAM_WINDOW_BYTES = 1024 * 1024;
const CONNECTION_WINDOW_BYTES = 4 * 1024 * 1024;
const HEADER_BYTES_MAX = 16 * 1024;
/**
 * After a break in the network, thousands of clients come back at once, and a handshake takes a few milliseconds. The member accepts
 * one connection in each turn, so with two handshakes the line gets shorter.
 */
const HANDSHAKES_A_TURN = 2;
/** When a proxy fails, thousands leave at once. To close a socket and end its calls takes about a twentieth of a millisecond. */
const CLOSINGS_A_TURN = 100;
/** The name of HTTP/2 in TLS's protocol negotiation: RFC 9113, section 3.2. */
const ALPN = "h2";
/** The paths of the gateway. Elsewhere, a request that is not a call of gRPC's is an error. */
const WEB_PATHS = /^\/(?:v3(?:beta)?\/|version$|health(?:$|\?))/;

type LoadedGateway = { readonly gateway: Gateway; readonly http1: Http1Server };

/** A call that has begun, in gRPC's form or as JSON. */
type Call = {
  readonly path: string;
  readonly method: Method;
  readonly exchange: Exchange;
  readonly context: CallContext;
  readonly timeoutMs: number | null;
  readonly work: Work;
};

export async function openHttp2(options: TransportOptions): Promise<Transport> {
  const server = new GrpcServer(options);
  try {
    for (const address of options.listen) await server.listen(address);
  } catch (error) {
    await server.close(0);
    throw error;
  }
  return server;
}

class GrpcServer implements Transport {
  readonly addresses: PeerAddress[] = [];
  readonly #options: TransportOptions;
  readonly #servers: Server[] = [];
  /** It does not listen itself, but gets each connection when that has its turn. Null without TLS. */
  readonly #tlsServer: TlsServer | null;
  readonly #handshakes = new PacedWork(HANDSHAKES_A_TURN);
  readonly #sockets = new Set<Socket>();
  readonly #connections = new Set<Pick<Connection, "close" | "destroy">>();
  readonly #reading = new SlicedReading();
  readonly #closings = new PacedWork(CLOSINGS_A_TURN);
  readonly #endings = new PacedWork(CLOSINGS_A_TURN);
  readonly #streams = new Set<StreamCall>();
  readonly #callRoom: CallRoom;
  readonly #unreadRoom: UnreadRoom;
  readonly #waitingRoom: WaitingRoom;
  #gateway: Promise<LoadedGateway> | null = null;
  #isClosing = false;

  constructor(options: TransportOptions) {
    this.#options = options;
    this.#callRoom = new CallRoom(options.crowd ?? new Crowd(Infinity));
    this.#unreadRoom = options.unreadRoom ?? new UnreadRoom(Infinity);
    this.#waitingRoom = new WaitingRoom(options.waitingBytes ?? Infinity);
    this.#tlsServer = options.tls === null ? null : this.#tlsServerOf(options.tls);
  }

  async listen({ host, port }: PeerAddress): Promise<void> {
    const server = createServer((socket) => {
      // Also those whose TLS handshake never ends, which the server would wait for when it closes.
      this.#sockets.add(socket);
      socket.on("close", () => this.#sockets.delete(socket));
      if (this.#tlsServer === null) this.#onSocket(socket);
      else onHello(socket, () => this.#queueHandshake(socket));
    });
    server.listen(port, hostToListenOn(host));
    await once(server, "listening");
    this.#servers.push(server);
    this.addresses.push({ host, port: portOf(server.address()) });
  }

  setTls(tls: TlsIdentity): void {
    this.#tlsServer?.setSecureContext(serverOptions(tls));
  }

  async close(graceMs: number): Promise<void> {
    this.#isClosing = true;
    const closed = this.#servers.map((server) => new Promise<void>((resolve) => void server.close(() => resolve())));
    // Streams would never end by themselves. Messages already sent arrive before the status.
    for (const stream of this.#streams) stream.finish(MEMBER_FAULTS.stopped);
    for (const connection of this.#connections) connection.close();
    const timer = setTimeout(() => {
      // This ends the calls at once. Sockets tell that they are closed only after the server does.
      for (const connection of this.#connections) connection.destroy();
      for (const socket of this.#sockets) socket.destroy();
    }, graceMs);
    await Promise.all(closed);
    clearTimeout(timer);
  }

  #queueHandshake(socket: Socket): void {
    const cancel = this.#handshakes.add(() => {
      socket.off("close", cancel);
      if (this.#isClosing) socket.destroy();
      else if (!socket.destroyed) this.#tlsServer?.emit("connection", socket);
    });
    socket.once("close", cancel);
  }

  #tlsServerOf(tls: TlsIdentity): TlsServer {
    // `#onSocket` rejects untrusted clients, since it can give the reason.
    const ALPNProtocols = this.#options.gateway === undefined ? [ALPN] : [ALPN, "http/1.1"];
    const server = createTlsServer({ ...serverOptions(tls), ALPNProtocols, rejectUnauthorized: false });
    server.on("secureConnection", (socket: TLSSocket) => this.#onSocket(socket));
    server.on("tlsClientError", (error: Error, socket: TLSSocket) => {
      this.#options.onTurnedAway(socket.remoteAddress ?? "unknown", `TLS handshake failed: ${error.message}`);
      // After a timeout, Node leaves it open.
      socket.destroy();
    });
    return server;
  }

  #onSocket(socket: Socket): void {
    if (this.#isClosing) return void socket.destroy();
    const fault = certificateFault(socket, this.#options.tls) ?? languageFault(socket, this.#options);
    if (fault !== null) {
      this.#options.onTurnedAway(socket.remoteAddress ?? "unknown", fault);
      return void socket.destroy();
    }
    if (socket instanceof TLSSocket) {
      if (socket.alpnProtocol === ALPN) this.#serveHttp2(socket);
      else this.#serveHttp1(socket);
    } else if (this.#options.gateway === undefined) this.#serveHttp2(socket);
    else {
      const unknown = { close: () => void socket.destroy(), destroy: () => void socket.destroy() };
      this.#connections.add(unknown);
      socket.on("close", () => this.#connections.delete(unknown));
      onFirstBytes(socket, (isHttp2) => {
        this.#connections.delete(unknown);
        if (isHttp2) this.#serveHttp2(socket);
        else this.#serveHttp1(socket);
      });
    }
  }

  #serveHttp1(socket: Socket): void {
    socket.on("error", () => undefined);
    this.#withGateway(
      ({ http1 }) => {
        if (socket.destroyed) return;
        const connection = http1.accept(socket);
        this.#connections.add(connection);
        socket.on("close", () => this.#connections.delete(connection));
        if (this.#isClosing) connection.close();
      },
      () => void socket.destroy(),
    );
  }

  #serveHttp2(socket: Socket): void {
    const connection = new Connection(socket, {
      maxConcurrentStreams: this.#options.maxConcurrentStreams,
      streamWindowBytes: STREAM_WINDOW_BYTES,
      connectionWindowBytes: CONNECTION_WINDOW_BYTES,
      headerBytesMax: HEADER_BYTES_MAX,
      reading: this.#reading,
      closings: this.#closings,
      unreadRoom: this.#unreadRoom,
      onStream: (stream, headers) => this.#onStream(connection, stream, headers),
      onClose: () => this.#connections.delete(connection),
    });
    this.#connections.add(connection);
    supervise(connection);
    socket.resume();
  }

  #onStream(connection: Connection, stream: Stream, headers: Headers): void {
    const path = headers.get(":path");
    const verb = headers.get(":method");
    if (path === undefined || verb === undefined) return stream.reset(ERROR.protocol);
    const refusal = refusedWith(verb, headers.get("content-type") ?? "");
    if (refusal !== null && this.#options.gateway !== undefined && WEB_PATHS.test(path)) {
      const request = new Http2Request(stream, headers, verb, path);
      return this.#withGateway(
        ({ gateway }) => gateway.handle(request, connection),
        () => request.reset(),
      );
    }
    if (refusal !== null) return stream.respondOnly(refusalOf(refusal));
    const method = this.#options.methods.get(path);
    if (method === undefined) return stream.respondOnly(statusOnly(unknownMethod(path)));
    const exchange = new GrpcExchange(stream, this.#options.maxMessageBytes, this.#options.arrivalRoom);
    const timeoutMs = timeoutMsOf(headers.get("grpc-timeout"));
    this.#begin({ path, method, exchange, context: contextOf(headers), timeoutMs, work: connection });
  }

  #begin({ path, method, exchange, context, timeoutMs, work }: Call): void {
    const begun = performance.now();
    const callOptions = {
      timeoutMs,
      endings: this.#endings,
      onEnd: (code: Code) => this.#options.onCall(path, code, (performance.now() - begun) / 1000),
    };
    if (!this.#callRoom.take(method)) {
      callOptions.onEnd(MEMBER_FAULTS.tooManyRequests.code);
      exchange.ignoreRest();
      return exchange.finish(MEMBER_FAULTS.tooManyRequests);
    }
    const giveBack = (): void => this.#callRoom.giveBack(method);
    if (method.kind === "unary") {
      new UnaryCall(work, exchange, method, context, callOptions, giveBack);
      return;
    }
    const call: StreamCall = new StreamCall(exchange, method, context, callOptions, this.#waitingRoom, () => {
      if (this.#streams.delete(call)) giveBack();
    });
    this.#streams.add(call);
    if (this.#isClosing) call.finish(MEMBER_FAULTS.stopped);
  }

  /** Loads the gateway for the first request that needs it, since most members get none. */
  #withGateway(use: (loaded: LoadedGateway) => void, giveUp: () => void): void {
    this.#gateway ??= this.#loadGateway();
    this.#gateway.then(use).catch((error: unknown) => {
      this.#options.onTurnedAway("a client", `its request could not be served: ${String(error)}`);
      giveUp();
    });
  }

  async #loadGateway(): Promise<LoadedGateway> {
    const { Gateway, Http1Server } = await import("../gateway/index.ts");
    const { gateway: options, methods, maxMessageBytes, arrivalRoom, maxConcurrentStreams } = this.#options;
    if (options === undefined) throw new Error("There is no gateway.");
    const gateway = new Gateway(options, methods, maxMessageBytes, arrivalRoom, (call) => this.#begin(call));
    const http1 = new Http1Server(maxConcurrentStreams, this.#reading, this.#unreadRoom, (request, work) =>
      gateway.handle(request, work),
    );
    return { gateway, http1 };
  }
}

/** The fault in a client's certificate, or its absence; null if there is none. */
function certificateFault(socket: Socket, tls: TlsIdentity | null): string | null {
  if (tls === null || !tls.clientCertAuth) return null;
  if (!(socket instanceof TLSSocket)) return "a certificate is required, and the connection does not use TLS";
  return trustFault(socket) ?? nameFault(socket, tls);
}

/** Without TLS, the preface shows the protocol. */
function languageFault(socket: Socket, { gateway }: TransportOptions): string | null {
  if (!(socket instanceof TLSSocket) || socket.alpnProtocol === ALPN || gateway !== undefined) return null;
  return "the client did not offer HTTP/2 in the TLS handshake";
}

function portOf(address: AddressInfo | string | null): number {
  if (address === null || typeof address === "string") throw new Error("A listening server has a port.");
  return address.port;
}

/** The HTTP status for a request that is not a gRPC call, or null. */
function refusedWith(verb: string, contentType: string): number | null {
  if (verb !== "POST") return HTTP_METHOD_NOT_ALLOWED;
  return contentType.startsWith("application/grpc") ? null : HTTP_UNSUPPORTED_MEDIA_TYPE;
}

const HTTP_METHOD_NOT_ALLOWED = 405;
const HTTP_UNSUPPORTED_MEDIA_TYPE = 415;

function unknownMethod(path: string): Status {
  const [, service = "", method = ""] = path.split("/");
  if (method === "") return { code: CODE.unimplemented, message: `malformed method name: "${path}"` };
  return { code: CODE.unimplemented, message: `unknown method ${method} for service ${service}` };
}
