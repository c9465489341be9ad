/**
 * Allows one addition or removal at a time. The leader judges a change by the list of members, so it must not allow a second one
 * before the first is in that list: each alone might keep a quorum, but both together none.
 *
 * It also waits a while for the protocol to follow, since that may bring a new leader, which would not know of a change that this one
 * has allowed. It does not wait for ever, or a change that the protocol can't carry out could not be reverted.
 */

import { isSame } from "@quorate/core/plain";
import type { Clock } from "../shell/clock.ts";
import type { MemberId, StoreCommand } from "../store/types.ts";
import type { ChangeAnswer, MembershipChange } from "./member-words.ts";

/**
 * The command of an allowed change is awaited for `requestTimeoutMs`. A change waits for the previous one for half of
 * that time.
 */
export type ChangeQueueOptions = {
  readonly clock: Clock;
  readonly requestTimeoutMs: number;
  readonly term: () => number;
};

/** `term` is that of the verdict. `usedFor` is the member whose command has gone to the log with this permission. */
type Allowed = {
  readonly change: MembershipChange;
  readonly term: number;
  readonly usedFor: MemberId | null;
  readonly isApplied: boolean;
};

export class ChangeQueue {
  readonly #options: ChangeQueueOptions;
  /** The last allowed change. It stays if the term ends, since its command may still come. */
  #allowed: (Allowed & { readonly cancel: () => void }) | null = null;
  readonly #waiting = new Set<() => void>();

  constructor(options: ChangeQueueOptions) {
    this.#options = options;
  }

  /** The result of `judge` for `change`, once the previous one is over. */
  async ask(change: MembershipChange, judge: () => ChangeAnswer): Promise<ChangeAnswer> {
    const { clock, requestTimeoutMs } = this.#options;
    const until = clock.now() + requestTimeoutMs / 2;
    while (this.#allowed !== null) {
      if (clock.now() >= until) return { type: "no", fault: "memberChanging" };
      await this.#next(until);
    }
    const answer = judge();
    if (answer.type === "yes") this.#allow(change, null);
    return answer;
  }

  /**
   * Whether the command that adds or removes `id` may go to the log now. A permission is good for one member, and only in its term. A
   * command without one is late, and other changes may have passed it, so `judge` decides again.
   */
  mayLog(change: MembershipChange, id: MemberId, judge: () => ChangeAnswer): boolean {
    const allowed = this.#allowed;
    const isAwaited = allowed !== null && !allowed.isApplied;
    if (isAwaited && allowed.term === this.#options.term()) {
      if (!isSame(allowed.change, change) || (allowed.usedFor ?? id) !== id) return false;
      this.#allowed = { ...allowed, usedFor: id };
      return true;
    }
    // A caller that asks again must not wait for its own permission of an earlier term.
    if (isAwaited) this.#release();
    if (judge().type !== "yes") return false;
    this.#allow(change, id);
    return true;
  }

  /** Called for each command, also if the store has refused it. */
  onApplied(command: StoreCommand): void {
    const allowed = this.#allowed;
    if (allowed === null || allowed.isApplied || !carriesOut(command, allowed.change)) return;
    this.#hold({ ...allowed, isApplied: true }, this.#options.requestTimeoutMs / 4);
  }

  /** Called after each turn. `isInStep` tells whether the protocol's configuration matches the list of members. */
  onTurn(isInStep: () => boolean): void {
    if (this.#allowed?.isApplied === true && isInStep()) this.#release();
  }

  #allow(change: MembershipChange, usedFor: MemberId | null): void {
    const { term, requestTimeoutMs } = this.#options;
    this.#hold({ change, term: term(), usedFor, isApplied: false }, requestTimeoutMs);
  }

  #hold(allowed: Allowed, ms: number): void {
    const { clock } = this.#options;
    this.#allowed?.cancel();
    this.#allowed = { ...allowed, cancel: clock.alarm(clock.now() + ms, () => this.#release()) };
  }

  #release(): void {
    this.#allowed?.cancel();
    this.#allowed = null;
    for (const wake of this.#waiting) wake();
  }

  #next(until: number): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        this.#waiting.delete(wake);
        cancel();
        resolve();
      };
      const cancel = this.#options.clock.alarm(until, wake);
      this.#waiting.add(wake);
    });
  }
}

function carriesOut(command: StoreCommand, change: MembershipChange): boolean {
  if (change.type === "addVoter") return command.type === "memberAdd" && !command.member.isLearner;
  return command.type === "memberRemove" && command.id === change.id;
}
