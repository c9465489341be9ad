/** A client with as little overhead as possible: gRPC over HTTP/2 with requests that are encoded beforehand. */

import { connect } from "node:http2";
import type { ClientHttp2Session, ClientHttp2Stream, OutgoingHttpHeaders } from "node:http2";

/** Before each message, gRPC puts a byte for the compression and the length. */
const HEAD_BYTES = 5;

/** A message with its gRPC header. */
export function framed(message: Buffer): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

/** Extracts messages from a stream of bytes, which arrives in pieces of any length. */
export class Messages {
  #rest: Buffer = Buffer.alloc(0);

  /** The messages that the next piece completes, without their headers. */
  take(piece: Buffer): readonly Buffer[] {
    const bytes = this.#rest.length === 0 ? piece : Buffer.concat([this.#rest, piece]);
    const messages: Buffer[] = [];
    let at = 0;
    while (at + HEAD_BYTES <= bytes.length) {
      const end = at + HEAD_BYTES + bytes.readUInt32BE(at + 1);
      if (end > bytes.length) break;
      messages.push(bytes.subarray(at + HEAD_BYTES, end));
      at = end;
    }
    this.#rest = bytes.subarray(at);
    return messages;
  }
}

export class Connection {
  readonly #session: ClientHttp2Session;

  /** @param windowBytes how much the server may send before it has to wait */
  constructor(endpoint: string, windowBytes?: number) {
    const settings = windowBytes === undefined ? {} : { initialWindowSize: windowBytes };
    this.#session = connect(`http://${endpoint}`, { settings });
    if (windowBytes !== undefined) this.#session.once("connect", (session) => session.setLocalWindowSize(windowBytes));
    // The connections of a killed member fail; each call reports that itself.
    this.#session.on("error", () => undefined);
  }

  /**
   * Makes one call. Resolves with the response's bytes without the header, or rejects with gRPC's status.
   *
   * @param response if it is dropped, the result has no bytes
   */
  call(
    path: string,
    request: Buffer,
    response: "kept" | "dropped" = "kept",
    metadata?: OutgoingHttpHeaders,
  ): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const stream = this.open(path, metadata);
      const pieces: Buffer[] = [];
      let status = "";
      stream.on("response", (headers) => {
        status = String(headers["grpc-status"] ?? status);
      });
      stream.on("trailers", (headers) => {
        status = String(headers["grpc-status"] ?? status);
      });
      if (response === "kept") stream.on("data", (piece: Buffer) => pieces.push(piece));
      else stream.resume();
      stream.on("error", reject);
      stream.on("close", () => {
        if (status === "0") resolve(Buffer.concat(pieces).subarray(HEAD_BYTES));
        else reject(new Error(`${path} has ended with the status ${status === "" ? "none" : status}.`));
      });
      stream.end(request);
    });
  }

  open(path: string, metadata?: OutgoingHttpHeaders): ClientHttp2Stream {
    return this.#session.request({
      ":method": "POST",
      ":path": path,
      "content-type": "application/grpc",
      te: "trailers",
      ...metadata,
    });
  }

  close(): void {
    this.#session.destroy();
  }
}
