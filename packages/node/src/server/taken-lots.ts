/** The commands of other members that this one has given to the protocol. Their senders wait for a verdict on each lot. */

import type { Plain } from "@quorate/core";
import { InFlight } from "../in-flight.ts";
import type { Clock } from "../shell/clock.ts";
import { MemberError } from "./backend.ts";
import type { Addressed } from "./command-origin.ts";

/** The leader's answer to commands from another member: they are in the order, or never will be. */
export type ForwardVerdict = { readonly type: "applied" } | { readonly type: "refused"; readonly reason: string };

/** Commands from another member, and how to answer it. */
export type Forwarded<C extends Plain> = {
  readonly commands: readonly Addressed<C>[];
  readonly answer: (verdict: ForwardVerdict) => void;
  /** Reports that the result is unknown. */
  readonly forget: (error: MemberError) => void;
};

/** A lot, with the number of its last command, and the number of changes of the leader before it was taken. */
type Taken<C extends Plain> = { readonly lot: Forwarded<C>; readonly number: number; readonly changes: number };

export class TakenLots<C extends Plain> {
  readonly #clock: Clock;
  readonly #verdictMs: number;
  /** By origin and number of each lot's last command. */
  readonly #taken = new Map<string, InFlight<Taken<C>>>();
  #changes = 0;
  #cancelAlarm: (() => void) | null = null;

  /** @param verdictMs for how long after a change of the leader a verdict is still awaited */
  constructor(clock: Clock, verdictMs: number) {
    this.#clock = clock;
    this.#verdictMs = verdictMs;
  }

  add(lot: Forwarded<C>): void {
    const last = lot.commands.at(-1);
    if (last === undefined) return;
    const { origin, number } = last;
    const lots = this.#taken.get(origin) ?? new InFlight<Taken<C>>();
    this.#taken.set(origin, lots);
    lots.set(number, { lot, number, changes: this.#changes });
  }

  /** Answers the lot that ends with this command, if there is one. */
  answer({ origin, number }: Addressed<C>, verdict: ForwardVerdict): void {
    this.#taken.get(origin)?.take(number)?.lot.answer(verdict);
  }

  /**
   * Some lots may never get a verdict now, and an unanswered question would count for ever towards the limit of its connection. But
   * others get one very soon: a leader that hands over refuses commands, and that refusal waits for the disk. Without it, the
   * sender could not repeat them, and its clients would wait for their timeout.
   */
  onLeaderChange(): void {
    this.#changes += 1;
    if (this.#taken.size === 0) return;
    this.#cancelAlarm ??= this.#clock.alarm(this.#clock.now() + this.#verdictMs, () => {
      this.#cancelAlarm = null;
      this.#forgetBefore(this.#changes, "leaderChanged");
    });
  }

  stop(): void {
    this.#cancelAlarm?.();
    this.#forgetBefore(Infinity, "stopped");
  }

  /** The commands may still be applied. */
  #forgetBefore(changes: number, fault: "leaderChanged" | "stopped"): void {
    for (const [origin, lots] of this.#taken) {
      for (const taken of lots.all()) {
        if (taken.changes < changes) lots.take(taken.number)?.lot.forget(new MemberError(fault));
      }
      if (lots.size === 0) this.#taken.delete(origin);
    }
  }
}
