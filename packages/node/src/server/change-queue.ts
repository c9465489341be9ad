/**
 * Allows one addition or removal at a time. The leader judges a change by the list of members, so it must not allow a second one
 * before the first is in that list: each alone might keep a quorum, but both together none.
 */

import type { Clock } from "../shell/clock.ts";
import type { StoreCommand } from "../store/types.ts";
import type { ChangeAnswer, MembershipChange } from "./member-words.ts";

/**
 * The command of an allowed change comes within `requestTimeoutMs`, or never. A change waits for the previous one for half of
 * that time.
 */
export type ChangeQueueOptions = { readonly clock: Clock; readonly requestTimeoutMs: number };

export class ChangeQueue {
  readonly #options: ChangeQueueOptions;
  /** The last allowed change, until its command is applied. */
  #allowed: { readonly change: MembershipChange; readonly cancel: () => void } | null = null;
  readonly #waiting = new Set<() => void>();

  constructor(options: ChangeQueueOptions) {
    this.#options = options;
  }

  /** The result of `judge` for `change`, once the previous one is in the list. */
  async ask(change: MembershipChange, judge: () => ChangeAnswer): Promise<ChangeAnswer> {
    const { clock, requestTimeoutMs } = this.#options;
    const until = clock.now() + requestTimeoutMs / 2;
    while (this.#allowed !== null) {
      if (clock.now() >= until) return { type: "no", fault: "memberChanging" };
      await this.#next(until);
    }
    const answer = judge();
    if (answer.type !== "yes") return answer;
    this.#allowed = { change, cancel: clock.alarm(clock.now() + requestTimeoutMs, () => this.clear()) };
    return answer;
  }

  /** Called for each command, also if the store has refused it. */
  onApplied(command: StoreCommand): void {
    if (this.#allowed !== null && carriesOut(command, this.#allowed.change)) this.clear();
  }

  /** Ends the current change: it is in the list, or this member does not lead any more. */
  clear(): void {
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
