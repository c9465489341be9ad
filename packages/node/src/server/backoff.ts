/**
 * Gives each ballot of Paxos more time than the last, until something is chosen. Promises and proposals contain whole values. If a line
 * needs more than an election timeout for them, each ballot would otherwise be given up for a later one, for ever.
 */

/** How many election timeouts are added for the first ballot, the second one, and so on. The last number is for all later ones. */
const ADDED: readonly number[] = [0, 0, 1, 3, 9, 27, 81];

type Times = { readonly electionMs: number; readonly heartbeatMs: number };

export class Backoff {
  readonly #times: Times;
  #ballot = 0;
  #chosen = 0;
  /** The ballots since something was last chosen, and when the last of them began. */
  #count = 0;
  #countedAt = -Infinity;
  /** A member that is cut off may begin one ballot after the other. That says nothing about the time that they need. */
  #hasHeard = false;

  constructor(times: Times) {
    this.#times = times;
  }

  /** Called for each message of another member. */
  onHeard(): void {
    this.#hasHeard = true;
  }

  /** The time to add to the timer for the next ballot. `ballot` is the highest so far, and `chosen` the index up to which all is chosen. */
  extraMs(now: number, ballot: number, chosen: number): number {
    const { electionMs, heartbeatMs } = this.#times;
    if (chosen !== this.#chosen) [this.#count, this.#countedAt] = [0, -Infinity];
    // The ballots of members that begin at the same moment count as one.
    if (ballot > this.#ballot && this.#hasHeard && now - this.#countedAt >= heartbeatMs) {
      [this.#count, this.#countedAt, this.#hasHeard] = [this.#count + 1, now, false];
    }
    [this.#ballot, this.#chosen] = [ballot, chosen];
    return electionMs * (ADDED[Math.min(this.#count, ADDED.length) - 1] ?? 0);
  }
}
