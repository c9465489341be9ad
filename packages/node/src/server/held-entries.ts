/**
 * Holds back messages with entries while too many commands wait to be applied. A member takes entries into its log many times as fast
 * as it applies them, and the log is in memory. So one that applies more slowly than the others would run out of memory.
 *
 * To the protocol this is a slow line: the leader goes on with the others and sends a snapshot later, or it waits if it needs this member.
 */

import type { NodeId } from "@quorate/core";
import { Queue } from "../queue.ts";

export type HeldEntriesOptions<Message> = {
  /** Whether messages have to wait. */
  readonly isFull: () => boolean;
  readonly deliver: (from: NodeId, message: Message) => void;
  readonly bytesOf: (message: Message) => number;
  /** Once the held messages have this size, further ones are lost. The protocol sends them again. */
  readonly bytesMax: number;
};

/** After so many bytes, the rest waits for the next turn. All at once would be followed by a long silence, which the sender takes for a loss. */
const RELEASED_BYTES = 256 * 1024;

export class HeldEntries<Message> {
  readonly #options: HeldEntriesOptions<Message>;
  readonly #held = new Queue<{ readonly from: NodeId; readonly message: Message; readonly bytes: number }>();
  #bytes = 0;

  constructor(options: HeldEntriesOptions<Message>) {
    this.#options = options;
  }

  receive(from: NodeId, message: Message): void {
    const { isFull, deliver, bytesOf, bytesMax } = this.#options;
    if (this.#held.isEmpty && !isFull()) return deliver(from, message);
    if (this.#bytes >= bytesMax) return;
    const bytes = bytesOf(message);
    this.#held.add({ from, message, bytes });
    this.#bytes += bytes;
  }

  /** Delivers some of the held messages, if they need not wait any more. Call it in each turn. */
  release(): void {
    const { isFull, deliver } = this.#options;
    if (this.#held.isEmpty || isFull()) return;
    for (const end = this.#bytes - RELEASED_BYTES; this.#bytes > end;) {
      const next = this.#held.take();
      if (next === undefined) return;
      this.#bytes -= next.bytes;
      deliver(next.from, next.message);
    }
  }
}
