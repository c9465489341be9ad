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
import { STRETCH_MAX } from "./failed-elections.ts";

/** What the transport knows about messages on their way. */
export type Lines = Pick<Peers, "arrived" | "receivingMs">;

export type SlowBallotsOptions<S extends Signature> = {
  readonly ballots: Ballots<S>;
  readonly lines: Lines;
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly clock: Pick<Clock, "now">;
  /** Leads to `onToldSlow` at the other members. */
  readonly tellSlow: () => void;
};

/**
 * The timer waits for so many election timeouts at most, since long messages that no ballot needs may follow one another for ever. Each
 * further wait may be twice as long.
 */
const WAIT_MAX = 60;

export class SlowBallots<S extends Signature> {
  readonly #options: SlowBallotsOptions<S>;
  readonly #underWay = new Set<{ readonly to: NodeId; readonly message: S["message"]; readonly at: number }>();
  readonly #heardAt = new Map<NodeId, number>();
  /** When a message that took a good part of an election timeout last arrived, or a member told of a slow one. */
  #slowAt = -Infinity;
  /** The first and the last time that the timer was due in its present wait. */
  #wait: { readonly from: number; readonly last: number } | null = null;
  /** How often the timer has fired on a slow line since the last progress: before any wait, and at the end of one. */
  #tries = 0;
  #fullWaits = 0;
  /** When this member last told the others. */
  #toldAt = -Infinity;

  constructor(options: SlowBallotsOptions<S>) {
    this.#options = options;
  }

  /** Calls `send`, unless the message is to be dropped. */
  pass(to: NodeId, message: S["message"], send: () => void): void {
    const { ballots, lines, clock, electionMs } = this.#options;
    if (!ballots.isRepeated(message) || sizeOf(message) < ballots.longBytes) return send();
    if ([...this.#underWay].some((sent) => sent.to === to && ballots.waitsFor(message, sent.message))) return;
    send();
    const sent = { to, message, at: clock.now() };
    this.#underWay.add(sent);
    void lines.arrived(to).then(() => {
      this.#underWay.delete(sent);
      if (clock.now() - sent.at >= electionMs / 2 && this.#isAlive(to)) this.#slowAt = clock.now();
    });
  }

  /** Called for each message of another member. */
  onHeard(from: NodeId): void {
    this.#heardAt.set(from, this.#options.clock.now());
  }

  /** Another member is getting a slow message. */
  onToldSlow(): void {
    this.#slowAt = this.#options.clock.now();
  }

  /** Called when something is chosen, or there is a new leader. */
  onProgress(): void {
    [this.#tries, this.#fullWaits, this.#wait] = [0, 0, null];
  }

  /** Called when a timer is due. Returns whether it should begin again instead of firing. */
  holds(timer: S["timer"]): boolean {
    const { ballots, clock, electionMs } = this.#options;
    const now = clock.now();
    this.#tellBystanders(now);
    if (timer !== ballots.timer) return false;
    const wait = this.#wait;
    this.#wait = null;
    if (!this.#isSlow(now)) return false;
    if (this.#tries < ballots.triesFirst) {
      this.#tries += 1;
      return false;
    }
    // No such timer runs this long, even if it is stretched, so the protocol has stopped it since.
    const from = wait !== null && now - wait.last < 3 * STRETCH_MAX * electionMs ? wait.from : now;
    if (now - from >= WAIT_MAX * 2 ** this.#fullWaits * electionMs) {
      this.#fullWaits += 1;
      return false;
    }
    this.#wait = { from, last: now };
    return true;
  }

  /** The others can't see that a long message is arriving here, and would begin the next ballot. They don't pass this on. */
  #tellBystanders(now: number): void {
    const { ballots, lines, heartbeatMs, electionMs, tellSlow } = this.#options;
    // A slow message only holds up a ballot if the timer has fired since the last progress.
    if (!ballots.hasBystanders || this.#tries === 0 || now - this.#toldAt < electionMs / 2) return;
    if (lines.receivingMs() < heartbeatMs) return;
    // This member waits as long as they do. A line that was backed up drops the next part at first.
    [this.#toldAt, this.#slowAt] = [now, now];
    tellSlow();
  }

  #isSlow(now: number): boolean {
    const { lines, heartbeatMs, electionMs } = this.#options;
    // The message that was dropped for the last one needs a moment to be repeated, and to look slow itself.
    if (now - this.#slowAt < 2 * electionMs || lines.receivingMs() >= heartbeatMs) return true;
    return [...this.#underWay].some(({ to, at }) => now - at >= heartbeatMs && this.#isAlive(to));
  }

  /** A member that is silent may be down, and its line shows that only after seconds. */
  #isAlive(member: NodeId): boolean {
    const { clock, electionMs } = this.#options;
    return clock.now() - (this.#heardAt.get(member) ?? -Infinity) < electionMs;
  }
}
