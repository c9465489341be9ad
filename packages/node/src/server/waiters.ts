import type { ProtocolView } from "../protocols/index.ts";
import type { Clock } from "../shell/clock.ts";
import { MemberError } from "./backend.ts";

/** A caller that waits for a condition, or for the failure of a leadership transfer. */
type Waiter = {
  readonly isDone: (view: ProtocolView) => boolean;
  readonly resolve: () => void;
  readonly reject: (error: MemberError) => void;
  readonly cancel: () => void;
  readonly isTransfer: boolean;
};

/** Operators' calls that are answered once the protocol has come to a certain state. */
export class Waiters {
  readonly #clock: Clock;
  readonly #view: () => ProtocolView;
  readonly #all = new Set<Waiter>();

  constructor(clock: Clock, view: () => ProtocolView) {
    this.#clock = clock;
    this.#view = view;
  }

  until(isDone: Waiter["isDone"], isTransfer: boolean, timeoutMs: number): Promise<void> {
    return new Promise((resolve, reject) => {
      if (isDone(this.#view())) {
        resolve();
        return;
      }
      const cancel = this.#clock.alarm(this.#clock.now() + timeoutMs, () => {
        this.#finish(waiter, new MemberError("timeout"));
      });
      const waiter: Waiter = { isDone, resolve, reject, cancel, isTransfer };
      this.#all.add(waiter);
    });
  }

  /** @throws MemberError (by rejection) `noLeader` if none is known in time */
  async untilLed(timeoutMs: number): Promise<void> {
    try {
      await this.until(({ leader }) => leader !== null, false, timeoutMs);
    } catch (error) {
      throw error instanceof MemberError && error.fault === "timeout" ? new MemberError("noLeader") : error;
    }
  }

  /** Answers those whose condition holds now. */
  answer(view: ProtocolView): void {
    for (const waiter of this.#all) if (waiter.isDone(view)) this.#finish(waiter, null);
  }

  fail(error: MemberError): void {
    for (const waiter of this.#all) this.#finish(waiter, error);
  }

  failTransfers(error: MemberError): void {
    for (const waiter of this.#all) if (waiter.isTransfer) this.#finish(waiter, error);
  }

  #finish(waiter: Waiter, error: MemberError | null): void {
    this.#all.delete(waiter);
    waiter.cancel();
    if (error === null) waiter.resolve();
    else waiter.reject(error);
  }
}
