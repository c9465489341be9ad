/** The commands of other members that wait here until they go to the protocol. */

import { sizeOf } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { LONG_REQUEST_BYTES } from "../memory.ts";
import type { Clock } from "../shell/clock.ts";
import { fitting } from "./lots.ts";
import type { Size } from "./lots.ts";
import { OVERDUE_SHARE } from "./overload.ts";
import type { Forwarded } from "./taken-lots.ts";

/** The reason of an overloaded leader's refusal. Sending the commands again and again would only add to its work. */
export const OVERLOADED = "overloaded";

/** The reason if a leader has no memory for the long commands of a lot. The short ones can be sent again without them. */
export const TOO_LONG = "tooLong";

export type ForwardedLotsOptions<C extends Plain> = {
  readonly clock: Clock;
  readonly timeoutMs: number;
  /** The approximate size of commands sent to the leader at once, so that a message does not become too long. */
  readonly lotBytes: number;
  /** While so much of them waits, lots of long commands are refused. By default any size may wait. */
  readonly waitingBytesMax?: () => number;
  /** Asked at the last moment before a command goes to the protocol here. By default all may. */
  readonly mayLog?: (command: C) => boolean;
  /** Also asked then: whether the command would hold up all others, with the store as it is now. By default none would. */
  readonly isTooMuchWork?: (command: C) => boolean;
  /** The size that unapplied commands before it may have at that moment. By default any. */
  readonly bytesAheadMax?: (command: C) => number;
};

type Waiting<C extends Plain> = Size & { readonly lot: Forwarded<C>; readonly arrivedAt: number };

export class ForwardedLots<C extends Plain> {
  readonly #options: ForwardedLotsOptions<C>;
  readonly #waiting: Waiting<C>[] = [];

  constructor(options: ForwardedLotsOptions<C>) {
    this.#options = options;
  }

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** The size that unapplied commands before the next lot may have. */
  get aheadMax(): number {
    return this.#waiting[0]?.aheadMax ?? Infinity;
  }

  add(lot: Forwarded<C>): void {
    const { clock, bytesAheadMax } = this.#options;
    let [bytes, aheadMax] = [0, Infinity];
    for (const addressed of lot.commands) {
      aheadMax = Math.min(aheadMax, (bytesAheadMax?.(addressed.command) ?? Infinity) - bytes);
      bytes += sizeOf(addressed);
    }
    if (this.#isTooLong(lot, bytes)) return lot.answer({ type: "refused", reason: TOO_LONG });
    // A sender of an earlier version may have put too much before a command, and a lot can't be divided.
    const size = { bytes, count: lot.commands.length, aheadMax: Math.max(0, aheadMax) };
    this.#waiting.push({ lot, arrivedAt: clock.now(), ...size });
  }

  #isTooLong({ commands }: Forwarded<C>, lotBytes: number): boolean {
    if (lotBytes < commands.length * LONG_REQUEST_BYTES) return false;
    const waitingBytes = this.#waiting.reduce((sum, { bytes }) => sum + bytes, 0);
    if (waitingBytes < (this.#options.waitingBytesMax?.() ?? Infinity)) return false;
    // Otherwise its sender would find nothing to leave out.
    return commands.some(({ command }) => sizeOf(command) >= LONG_REQUEST_BYTES);
  }

  /** The first lots that fit behind `ahead` unapplied bytes, and their size. */
  take(ahead: number): { readonly lots: readonly Forwarded<C>[]; readonly bytes: number } {
    const count = fitting(this.#waiting, (size) => size, this.#options.lotBytes, ahead);
    const taken = this.#waiting.splice(0, count);
    return {
      lots: taken.flatMap(({ lot }) => this.#pass(lot)),
      bytes: taken.reduce((sum, { bytes }) => sum + bytes, 0),
    };
  }

  refuseAll(reason: string): void {
    for (const { lot } of this.#waiting.splice(0)) lot.answer({ type: "refused", reason });
  }

  /** If the disk is slow, lots wait here and not in the log. Their senders give them up, and send more. */
  refuseOverdue(): void {
    const { clock, timeoutMs } = this.#options;
    const recent = this.#waiting.findIndex(({ arrivedAt }) => clock.now() - arrivedAt < timeoutMs * OVERDUE_SHARE);
    const overdue = this.#waiting.splice(0, recent === -1 ? Infinity : recent);
    for (const { lot } of overdue) lot.answer({ type: "refused", reason: OVERLOADED });
  }

  /** A verdict is for a whole lot. So a command that is left out times out at its sender, and does not hold up the others. */
  #pass({ commands: all, answer, forget }: Forwarded<C>): readonly Forwarded<C>[] {
    const { mayLog, isTooMuchWork } = this.#options;
    if (isTooMuchWork !== undefined && all.some(({ command }) => isTooMuchWork(command))) {
      answer({ type: "refused", reason: OVERLOADED });
      return [];
    }
    const commands = all.filter(({ command }) => mayLog?.(command) ?? true);
    if (commands.length > 0) return [{ commands, answer, forget }];
    answer({ type: "refused", reason: "notAllowed" });
    return [];
  }
}
