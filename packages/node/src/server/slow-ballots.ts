/**
 * Lets ballots of Paxos end on a line that needs more than an election timeout for one value. Promises and proposals contain whole values,
 * and timers repeat them. The copies would fill the line, and each ballot would be outbid before its values have arrived, for ever. So while
 * a long message is on its way, its copies are dropped and the timer for the next ballot waits.
 *
 * To the protocol, these are lost messages and a timer that fires late.
 */

import { sizeOf } from "@quorate/core";
import type { NodeId, Signature } from "@quorate/core";
import type { Peers } from "../peers/index.ts";
import type { Ballots } from "../protocols/runnable.ts";
import type { Clock } from "../shell/clock.ts";

/** What the transport knows about messages on their way. */
export type Lines = Pick<Peers, "arrived" | "receivingMs">;

export type SlowBallotsOptions<S extends Signature> = {
  readonly ballots: Ballots<S>;
  readonly lines: Lines;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly clock: Pick<Clock, "now">;
};

/** Shorter messages take no time worth waiting for. */
const LONG_BYTES = 64 * 1024;

/**
 * The timer waits for so many election timeouts at most, since long messages that no ballot needs may follow one another for ever. Each
 * further wait may be twice as long.
 */
const WAIT_MAX = 60;

/** After such a wait, other members may begin ballots for so many election timeouts. Their waits end at about the same time. */
const RIVALS_FREE = 10;

export class SlowBallots<S extends Signature> {
  readonly #options: SlowBallotsOptions<S>;
  readonly #underWay = new Set<{ readonly to: NodeId; readonly message: S["message"]; readonly at: number }>();
  readonly #heardAt = new Map<NodeId, number>();
  /** When a message that took a good part of an election timeout last arrived. */
  #slowArrivalAt = -Infinity;
  /** The first and the last time that the timer was due in its present wait. */
  #wait: { readonly from: number; readonly last: number } | null = null;
  /** How often the timer has fired on a slow line since the last progress: before any wait, and at the end of one. */
  #tries = 0;
  #fullWaits = 0;
  #rivalsFreeUntil = -Infinity;
  /** The receiver of the last long message since the last progress. */
  #lastReceiver: NodeId | null = null;

  constructor(options: SlowBallotsOptions<S>) {
    this.#options = options;
  }

  /** Calls `send`, unless the message is to be dropped. */
  pass(to: NodeId, message: S["message"], send: () => void): void {
    const { ballots, lines, clock, electionMs } = this.#options;
    if (ballots.helpsRival?.(message) === true && this.#holdsRival(to, clock.now())) return;
    if (!ballots.isRepeated(message) || sizeOf(message) < LONG_BYTES) return send();
    if ([...this.#underWay].some((sent) => sent.to === to && ballots.waitsFor(message, sent.message))) return;
    send();
    const sent = { to, message, at: clock.now() };
    this.#underWay.add(sent);
    this.#lastReceiver = to;
    void lines.arrived(to).then(() => {
      this.#underWay.delete(sent);
      if (clock.now() - sent.at >= electionMs / 2 && this.#isAlive(to)) this.#slowArrivalAt = clock.now();
    });
  }

  /** Called for each message of another member. */
  onHeard(from: NodeId): void {
    this.#heardAt.set(from, this.#options.clock.now());
  }

  /** Called when something is chosen, or there is a new leader. */
  onProgress(): void {
    [this.#tries, this.#fullWaits, this.#wait, this.#lastReceiver] = [0, 0, null, null];
  }

  /** Called when a timer is due. Returns whether it should begin again instead of firing. */
  holds(timer: S["timer"]): boolean {
    const { ballots, clock, electionMs } = this.#options;
    if (timer !== ballots.timer) return false;
    const now = clock.now();
    const wait = this.#wait;
    this.#wait = null;
    if (!this.#isSlow(now)) return false;
    if (this.#tries < ballots.triesFirst) {
      this.#tries += 1;
      return false;
    }
    // No such timer runs for three election timeouts, so the protocol has stopped it since.
    const from = wait !== null && now - wait.last < 3 * electionMs ? wait.from : now;
    if (now - from >= WAIT_MAX * 2 ** this.#fullWaits * electionMs) {
      this.#fullWaits += 1;
      this.#rivalsFreeUntil = now + RIVALS_FREE * electionMs;
      return false;
    }
    this.#wait = { from, last: now };
    return true;
  }

  /** Members that are at neither end of the long message don't know of it. Their timers fire, so its sender does not help them. */
  #holdsRival(rival: NodeId, now: number): boolean {
    const isThird = this.#lastReceiver !== null && rival !== this.#lastReceiver;
    return isThird && this.#wait !== null && now >= this.#rivalsFreeUntil && this.#isSlow(now);
  }

  #isSlow(now: number): boolean {
    const { lines, heartbeatMs, electionMs } = this.#options;
    // The message that was dropped for the last one needs a moment to be repeated, and to look slow itself.
    if (now - this.#slowArrivalAt < 2 * electionMs || lines.receivingMs() >= heartbeatMs) return true;
    return [...this.#underWay].some(({ to, at }) => now - at >= heartbeatMs && this.#isAlive(to));
  }

  /** A member that is silent may be down, and its line shows that only after seconds. */
  #isAlive(member: NodeId): boolean {
    const { clock, electionMs } = this.#options;
    return clock.now() - (this.#heardAt.get(member) ?? -Infinity) < electionMs;
  }
}
