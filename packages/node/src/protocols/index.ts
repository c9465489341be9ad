/** The protocols that a node can run, all together. A member loads only its own: see `load.ts`. */

import type { Signature } from "@quorate/core";
import { fixedLeaderRunnable } from "./fixed-leader.ts";
import { multiPaxosRunnable } from "./multi-paxos.ts";
import { paxosRoundsRunnable } from "./paxos-rounds.ts";
import { raftRunnable } from "./raft.ts";
import { anyOf } from "./runnable.ts";
import type { AnyRunnable, Runnable } from "./runnable.ts";
import { viewstampedReplicationRunnable } from "./viewstamped-replication.ts";
import { zabRunnable } from "./zab.ts";

export { protocolNames } from "./load.ts";
export type { Follower, ProtocolSetup, ProtocolView, Refusal, Runnable, Unlogged, Waiting } from "./runnable.ts";

function any<S extends Signature>(runnable: Runnable<S>): readonly [string, AnyRunnable] {
  return [runnable.name, anyOf(runnable)];
}

/** By their names for `--protocol`. */
export const protocols: ReadonlyMap<string, AnyRunnable> = new Map([
  any(raftRunnable),
  any(multiPaxosRunnable),
  any(viewstampedReplicationRunnable),
  any(zabRunnable),
  any(fixedLeaderRunnable),
  any(paxosRoundsRunnable),
]);

/** The actions that a protocol offers to operators, and those that it needs from them. */
export type ProtocolAbilities = {
  /** Whether members can be added and removed. */
  readonly changesMembers: boolean;
  /** Whether a new member can follow the leader before it gets a vote. */
  readonly hasLearners: boolean;
  /** Whether leadership can be moved to another member. */
  readonly movesLeadership: boolean;
  /** Whether the members replace a lost leader. Otherwise an operator has to. */
  readonly replacesLeader: boolean;
};

/** @throws RangeError if there is no such protocol */
export function abilitiesOf(protocol: string): ProtocolAbilities {
  const runnable = protocols.get(protocol);
  if (runnable === undefined) throw new RangeError(`There is no protocol ${protocol}.`);
  return runnable(({ changeMembership, hasNoLearners, transferLeadership, failover }) => ({
    changesMembers: changeMembership !== null,
    hasLearners: changeMembership !== null && hasNoLearners !== true,
    movesLeadership: transferLeadership !== null,
    replacesLeader: failover === null,
  }));
}
