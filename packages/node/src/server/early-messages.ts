/**
 * Holds back messages that the protocol can't use yet, such as those of its next round. It would drop them, so a member that once
 * lags by a moment would miss each proposal, and never vote while writes go on.
 *
 * To the protocol these are late messages, which its proofs cover.
 */

import type { NodeId } from "@quorate/core";

/** Five rounds of three members, or two of seven. If more arrive, the protocol gets the oldest, and learns from it that it has to catch up. */
export const HELD_MAX = 16;

export class EarlyMessages<Message> {
  readonly #isEarly: (message: Message) => boolean;
  readonly #deliver: (from: NodeId, message: Message) => void;
  readonly #held: { readonly from: NodeId; readonly message: Message }[] = [];

  constructor(isEarly: (message: Message) => boolean, deliver: (from: NodeId, message: Message) => void) {
    this.#isEarly = isEarly;
    this.#deliver = deliver;
  }

  receive(from: NodeId, message: Message): void {
    if (!this.#isEarly(message)) return this.#deliver(from, message);
    this.#held.push({ from, message });
    const oldest = this.#held.length > HELD_MAX ? this.#held.shift() : undefined;
    if (oldest !== undefined) this.#deliver(oldest.from, oldest.message);
  }

  /** Call it when the protocol's state has changed. */
  release(): void {
    if (this.#held.length === 0) return;
    for (const { from, message } of this.#held.splice(0)) this.receive(from, message);
  }
}
