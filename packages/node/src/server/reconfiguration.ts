/**
 * The membership. The store has the list of members, which clients see and change; the protocol has its configuration, which
 * determines the voters. The leader makes the configuration follow the list, whichever member changed the list and however
 * often leaders fail in between: it compares the two in each turn and requests the missing changes.
 */

import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import type { Follower, ProtocolView } from "../protocols/index.ts";
import { isSameSet } from "../same-set.ts";
import type { Member, MemberId } from "../store/types.ts";
import type { PeerStatus } from "../peers/index.ts";
import { connectedOf } from "./connected.ts";
import type { ChangeAnswer, MembershipChange } from "./member-words.ts";
import type { Replication } from "./replication-types.ts";
import type { MemberFault } from "./backend.ts";

export type Membership = { readonly voters: readonly NodeId[]; readonly learners: readonly NodeId[] };

export function membershipOf(members: readonly Member[]): Membership {
  const of = (isLearner: boolean): readonly NodeId[] =>
    members.filter((member) => member.isLearner === isLearner).map(({ id }) => nodeId(id));
  return { voters: of(false), learners: of(true) };
}

/**
 * If new voters would leave the cluster without a quorum, or don't answer as learners, they follow the leader without votes, and get
 * these later. Removals need not wait for that. Null if enough answer: the leader then only has to wait, as after an election.
 */
export function learningFirst(
  self: NodeId,
  view: ProtocolView,
  followers: readonly Follower[],
  members: readonly Member[],
): Membership | null {
  const listed = membershipOf(members).voters;
  const isAway = (node: NodeId): boolean => view.learners.includes(node) && !isActive(node, self, followers);
  if (isQuorumActive(listed, self, followers) && !listed.some(isAway)) return null;
  const staying = view.voters.filter((node) => listed.includes(node));
  const voters = isQuorumActive(staying, self, followers) ? staying : view.voters;
  return { voters, learners: members.map(({ id }) => nodeId(id)).filter((node) => !voters.includes(node)) };
}

/** Whether the protocol's configuration matches the list of members. */
export function isInStep(view: ProtocolView, members: readonly Member[]): boolean {
  const { voters, learners } = membershipOf(members);
  return view.isSettled && isSameSet(view.voters, voters) && isSameSet(view.learners, learners);
}

/** Whether a member is in the protocol's latest configuration. */
export function takesPart(id: MemberId, { voters, learners }: ProtocolView): boolean {
  return voters.includes(nodeId(id)) || learners.includes(nodeId(id));
}

/** Whether no voter would be left after a change. */
function isLastVoter(change: MembershipChange, { voters }: ProtocolView): boolean {
  return change.type === "remove" && voters.every((node) => node === change.id);
}

/**
 * When Raft's leader checks its quorum, all followers count as silent until they answer again. So it has to find them silent twice,
 * this share of an election timeout apart.
 */
export const SECOND_LOOK: number = 1 / 5;

/** The share of the log that a learner must have to become a voter, as in etcd. */
const READY_SHARE = 0.9;

/** Marks the followers that answer, both by the protocol, which notices a failure later, and by the transport. */
export function answering(followers: readonly Follower[], isConnected: (node: NodeId) => boolean): readonly Follower[] {
  return followers.map((follower) => ({ ...follower, isActive: follower.isActive && isConnected(follower.node) }));
}

/**
 * The leader's judgement on an operator's change, by the voters that the protocol will have. If checks are not strict, the quorum
 * may be lost, but not the last voter.
 */
export function verdictOn(
  change: MembershipChange,
  self: NodeId,
  replication: Pick<Replication, "view" | "followers" | "committedMembers">,
  peers: readonly Pick<PeerStatus, "peer" | "isConnected">[],
  isStrict: boolean,
): ChangeAnswer {
  const followers = replication.followers();
  if (followers === null) return { type: "notLeader" };
  const { view: present, committedMembers: members } = replication;
  // The list has a new learner before the protocol does, which has sent it nothing until then.
  if (change.type === "promote" && !takesPart(change.id, present) && members.some(({ id }) => id === change.id)) {
    return { type: "no", fault: "learnerNotReady" };
  }
  // It has no vote yet, so this only reverts its addition.
  if (change.type === "remove" && !present.voters.includes(nodeId(change.id))) return { type: "yes" };
  const view = members.length === 0 ? present : { ...present, voters: membershipOf(members).voters };
  if (isLastVoter(change, present) || isLastVoter(change, view)) return { type: "no", fault: "unhealthyCluster" };
  const connected = new Set(connectedOf(peers));
  // A member that has never run has no name. It only follows a listed leader, so it can't be the last voter.
  const nameless = new Set(members.flatMap(({ id, name }) => (name === "" ? [nodeId(id)] : [])));
  const started = view.voters.filter((node) => node === self || connected.has(node) || !nameless.has(node));
  if (isLastVoter(change, { ...view, voters: started })) return { type: "no", fault: "unhealthyCluster" };
  if (!isStrict && change.type !== "promote") return { type: "yes" };
  const fault = faultOf(
    change,
    self,
    view,
    answering(followers, (node) => connected.has(node)),
  );
  return fault === null ? { type: "yes" } : { type: "no", fault };
}

/**
 * Why a leader refuses a change, or null: without a quorum afterwards, the change could neither be committed nor undone. A
 * single member may always get a second one, or it could never grow.
 */
export function faultOf(
  change: MembershipChange,
  self: NodeId,
  view: ProtocolView,
  followers: readonly Follower[],
): MemberFault | null {
  const { voters } = view;
  switch (change.type) {
    case "addVoter":
      if (voters.length <= 1) return null;
      return isQuorumActive([...voters, null], self, followers) ? null : "unhealthyCluster";
    case "remove": {
      const id = nodeId(change.id);
      if (!voters.includes(id)) return null;
      const rest = voters.filter((node) => node !== id);
      return isQuorumActive(rest, self, followers) ? null : "unhealthyCluster";
    }
    case "promote": {
      const learner = followers.find(({ node }) => node === change.id);
      if (learner === undefined) return null;
      const isReady = learner.isActive && learner.match >= READY_SHARE * view.commitIndex;
      return isReady ? null : "learnerNotReady";
    }
  }
}

/** Whether a majority of these voters answer, as far as the leader `self` knows. Null stands for a new voter. */
function isQuorumActive(voters: readonly (NodeId | null)[], self: NodeId, followers: readonly Follower[]): boolean {
  return voters.filter((node) => isActive(node, self, followers)).length > voters.length / 2;
}

function isActive(node: NodeId | null, self: NodeId, followers: readonly Follower[]): boolean {
  return node === self || followers.some((follower) => follower.node === node && follower.isActive);
}
