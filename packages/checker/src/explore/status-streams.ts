/** Sends the status to pages now and after each change, as server-sent events. */

import type { ServerResponse } from "node:http";
import type { Status } from "./messages.ts";
import type { Session } from "./session.ts";

/** All tabs of a browser share six connections to a server. If streams took them all, no state could be loaded. */
const OPEN_MAX = 4;
/** Further pages get the status once, and ask again after this time. */
const RETRY_MS = 500;

export class StatusStreams {
  readonly #session: Pick<Session, "status" | "listen">;
  #open = 0;

  constructor(session: Pick<Session, "status" | "listen">) {
    this.#session = session;
  }

  add(response: ServerResponse): void {
    const write = (status: Status): void => void response.write(`data: ${JSON.stringify(status)}\n\n`);
    write(this.#session.status);
    if (this.#open === OPEN_MAX) {
      response.end(`event: end\nretry: ${RETRY_MS}\ndata:\n\n`);
      return;
    }
    this.#open++;
    const stopListening = this.#session.listen(write);
    response.on("close", () => {
      this.#open--;
      stopListening();
    });
  }
}
