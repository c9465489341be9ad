import type { Signature } from "@quorate/core";
import type { FingerprintedCursor, Sink } from "../engine/system.ts";
import type { ClusterActions } from "./actions.ts";
import type { Envelope } from "./cluster.ts";
import { IMPOSSIBLE, IS_IDLE, RECORD } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import type { SuccessorWriter } from "./successors.ts";
import { NONE } from "./successors.ts";
import type { UnforgedMessages } from "./unforged.ts";

/**
 * Forged messages. Each may be sent at any time, any number of times, and arrive at any time. So it need not be in flight: it is
 * forged when it arrives.
 */
export class Forgeries {
  readonly #envelopes: readonly number[];
  readonly #from: FingerprintedCursor;
  readonly #outcomes: Outcomes;
  readonly #actions: ClusterActions;
  readonly #writer: SuccessorWriter;
  readonly #unforged: UnforgedMessages | null;

  constructor(
    messages: readonly Envelope<Signature>[],
    parts: {
      readonly from: FingerprintedCursor;
      readonly outcomes: Outcomes;
      readonly actions: ClusterActions;
      readonly writer: SuccessorWriter;
      readonly unforged?: UnforgedMessages | null;
    },
  ) {
    this.#envelopes = messages.map((message) => parts.outcomes.envelope(message));
    this.#from = parts.from;
    this.#outcomes = parts.outcomes;
    this.#actions = parts.actions;
    this.#writer = parts.writer;
    this.#unforged = parts.unforged ?? null;
  }

  /** Whether any message may be forged. */
  get arePossible(): boolean {
    return this.#envelopes.length > 0;
  }

  /**
   * Emits the arrival of each forged message that changes something.
   *
   * @param cut by node, whether it is on the first node's side of the partition, if there is one
   * @param moments the conditions in which it may arrive
   * @param after the conditions after an outcome
   */
  successors(
    sink: Sink,
    cut: readonly boolean[] | null,
    moments: readonly number[],
    after: (conditions: number, outcome: number) => number,
  ): void {
    const { words, at } = this.#from;
    const { senders, receivers } = this.#outcomes;
    for (const envelope of this.#envelopes) {
      const receiver = receivers[envelope] as number;
      if (cut !== null && cut[senders[envelope] as number] !== cut[receiver]) continue;
      const outcome = this.#outcomes.receive(receiver, words[at + receiver] as number, envelope);
      if (outcome === IMPOSSIBLE || this.#outcomes.records[outcome * RECORD + IS_IDLE] === 1) continue;
      const action = this.#actions.message("forge", envelope);
      for (const moment of moments) {
        this.#writer.emit(sink, receiver, envelope, outcome, NONE, after(moment, outcome), NONE, 0, action, envelope);
      }
    }
    // Forged messages come last among the steps of a state.
    this.#unforged?.look();
  }
}
