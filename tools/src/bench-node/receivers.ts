/** Many clients of one member that only count what they receive. */

import { request as post } from "node:http";
import { Connection, Messages } from "./grpc.ts";
import { eventsIn } from "./requests.ts";
import type { Call } from "./requests.ts";

/** etcd's own client lets its windows grow to this size and more. */
const WINDOW_BYTES = 4 * 1024 * 1024;

export class Receivers {
  /** The number of bytes that each has received. */
  readonly bytes: number[] = [];
  /** The responses and events of all that were made by `watch`. */
  responses = 0;
  events = 0;
  readonly #endpoint: string;
  readonly #connections: { close(): void }[] = [];

  constructor(endpoint: string) {
    this.#endpoint = endpoint;
  }

  /** Whether each has received so many bytes. */
  have(bytes: number): boolean {
    return this.bytes.every((received) => received >= bytes);
  }

  /** Opens a connection, and returns a function that begins a call on it. A watch has no last request. */
  connect(): (call: Call, isLast: boolean) => void {
    const connection = this.#connect();
    return ({ path, request }, isLast) => {
      const stream = connection.open(path).on("data", this.#counter());
      stream.on("error", () => undefined).write(request);
      if (isLast) stream.end();
    };
  }

  /** Opens a connection with one stream for all these watches. */
  watch(watches: readonly Call[]): void {
    const stream = this.#connect().open(watches[0]?.path ?? "");
    const messages = new Messages();
    stream.on("error", () => undefined);
    stream.on("data", (piece: Buffer) => {
      for (const message of messages.take(piece)) {
        this.responses += 1;
        this.events += eventsIn(message);
      }
    });
    stream.write(Buffer.concat(watches.map(({ request }) => request)));
  }

  /** Begins a call of the JSON gateway, on a connection of its own. */
  post(path: string, body: object): void {
    const count = this.#counter();
    const request = post(`http://${this.#endpoint}${path}`, { method: "POST", agent: false }, (response) =>
      response.on("data", count).on("error", () => undefined),
    );
    request.on("error", () => undefined).end(JSON.stringify(body));
    this.#connections.push({ close: () => request.destroy() });
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }

  #connect(): Connection {
    const connection = new Connection(this.#endpoint, WINDOW_BYTES);
    this.#connections.push(connection);
    return connection;
  }

  #counter(): (piece: Buffer) => void {
    const at = this.bytes.push(0) - 1;
    return ({ length }) => void (this.bytes[at] = (this.bytes[at] ?? 0) + length);
  }
}
