/** When a leader hands over without being asked, and to whom: before it stops, and when it is removed. */

import type { NodeId } from "@quorate/core";
import type { Follower, ProtocolView } from "../protocols/index.ts";
import type { Clock } from "../shell/clock.ts";
import type { Member, MemberId } from "../store/types.ts";
import { membershipOf } from "./reconfiguration.ts";
import type { Replication } from "./replication-types.ts";
import type { Waiters } from "./waiters.ts";

type Options = {
  readonly self: MemberId;
  readonly replication: () => Pick<Replication, "view" | "followers" | "transferLeadership">;
  readonly isConnected: (id: MemberId) => boolean;
  readonly isRemoved: (id: MemberId) => boolean;
  readonly waiters: Waiters;
  readonly clock: Clock;
  readonly electionMs: number;
  readonly onSetback: (what: string, error: unknown) => void;
};

export class Handover {
  readonly #options: Options;
  /** Until when this removed leader waits for its successor. Null before its only attempt. */
  #removalWaitsUntil: number | null = null;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Transfers leadership to the active voter with the longest log, if there is one, and preferably to one that is still listed. */
  async beforeStop(): Promise<void> {
    const { self, replication, isConnected, isRemoved, waiters, electionMs, onSetback } = this.#options;
    if (replication().view.leader !== self) return;
    const voters = this.#reachable(this.#otherVoters());
    const next = longestLog(voters.filter(({ node }) => !isRemoved(node))) ?? longestLog(voters);
    if (next === null || !replication().transferLeadership(next)) return;
    // If all members stop together, the successor does too.
    const isOver = ({ leader }: ProtocolView): boolean => (leader !== self && leader !== null) || !isConnected(next);
    try {
      await waiters.until(isOver, true, electionMs);
    } catch (error) {
      onSetback("Leadership was not handed over before stopping; the others will elect.", error);
    }
  }

  /**
   * A removed leader leaves the change of the configuration to a successor. If it made the change itself, the others could wait a
   * whole election timeout for a leader, and commands on their way to it would be lost. Returns false if it has to make the change
   * all the same, or is still among the `members`.
   */
  beforeRemoval(members: readonly Member[]): boolean {
    const { self, replication, clock, electionMs } = this.#options;
    if (members.some(({ id }) => id === self)) return false;
    if (this.#removalWaitsUntil === null) {
      const { voters } = membershipOf(members);
      const next = longestLog(this.#reachable(this.#otherVoters().filter(({ node }) => voters.includes(node))));
      const isAsked = next !== null && replication().transferLeadership(next);
      this.#removalWaitsUntil = clock.now() + (isAsked ? electionMs : 0);
    }
    return clock.now() < this.#removalWaitsUntil;
  }

  /**
   * New members refuse a leader that is not in the list, so they would never catch up. Only a listed voter takes over: removed ones
   * would pass leadership back and forth. This member stays a voter.
   */
  forNewMembers(): void {
    const { replication, isRemoved } = this.#options;
    const next = longestLog(this.#otherVoters().filter(({ node, isActive }) => isActive && !isRemoved(node)));
    if (next !== null) replication().transferLeadership(next);
  }

  /** Those of `followers` that could take over now. */
  #reachable(followers: readonly Follower[]): readonly Follower[] {
    // One that has just gone still counts as active.
    const connected = followers.filter(({ node }) => this.#options.isConnected(node));
    const active = connected.filter(({ isActive }) => isActive);
    // See `SECOND_LOOK`.
    return active.length > 0 ? active : connected;
  }

  #otherVoters(): readonly Follower[] {
    const replication = this.#options.replication();
    return (replication.followers() ?? []).filter(({ node }) => replication.view.voters.includes(node));
  }
}

function longestLog(followers: readonly Follower[]): NodeId | null {
  return followers.toSorted((a, b) => b.match - a.match)[0]?.node ?? null;
}
