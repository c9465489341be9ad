/** A member that does not lead, with a replication and a leader that the test controls. */

import { nodeId } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { FakeClock } from "../../shell/fake-clock.ts";
import { after } from "../../store/testing/run.ts";
import { Member } from "../member.ts";
import type { MemberOptions } from "../member-options.ts";
import type { ReplicationListener } from "../replication-listener.ts";
import type { Replication } from "../replication-types.ts";

export const leader: NodeId = nodeId("00000000000000b2");
export const founded: Replication["store"] = after({
  type: "membersInit",
  members: [{ id: leader, name: "m2", peerUrls: [], clientUrls: [], isLearner: false }],
});

type Forward = Parameters<MemberOptions["replicate"]>[1];

/** A follower that asks its leader by `ask`. */
export function follower(
  ask: () => Promise<Plain>,
  change: Partial<Pick<Replication, "propose" | "linearize" | "store" | "followers" | "hasFixedMembers">> &
    Partial<
      Pick<Replication, "view" | "transferLeadership" | "onToldSlowBallot" | "awaitsVerdictOf" | "repeatedAnswerTo"> &
        Pick<MemberOptions["peers"], "status">
    > &
    Partial<Pick<MemberOptions, "memoryFullMs" | "onFailure" | "clock">> &
    Partial<Pick<MemberOptions["events"], "onSetback">> = {},
): { readonly member: Member; readonly forward: Forward; readonly listener: ReplicationListener | null } {
  let forward: Forward = () => Promise.reject(new Error("There is no replication."));
  let listener: ReplicationListener | null = null;
  const replication: Replication = {
    begin: () => undefined,
    ready: Promise.resolve(),
    propose: change.propose ?? (() => Promise.reject(new Error("Nothing is proposed here."))),
    linearize: change.linearize ?? (() => Promise.resolve()),
    takeForwarded: () => null,
    repeatedAnswerTo: change.repeatedAnswerTo ?? (() => null),
    awaitsVerdictOf: change.awaitsVerdictOf ?? (() => false),
    receive: () => true,
    transferLeadership: change.transferLeadership ?? (() => false),
    failover: () => false,
    hasFixedMembers: change.hasFixedMembers ?? false,
    hasUncommittedChange: false,
    hasNoLearners: false,
    shortenFirstWait: () => undefined,
    reportLoss: () => undefined,
    onToldSlowBallot: change.onToldSlowBallot ?? (() => undefined),
    changeMembership: () => false,
    keepsAcknowledged: true,
    acknowledgedBy: () => null,
    followers: change.followers ?? (() => null),
    store: change.store ?? founded,
    applied: 0,
    appliedThrough: 0,
    committedMembers: [],
    swept: () => Promise.resolve(),
    stored: () => Promise.reject(new Error("Nothing is stored here.")),
    loggedAddresses: new Map(),
    view: change.view ?? {
      leader,
      term: 1,
      commitIndex: 0,
      lastIndex: 0,
      voters: [leader],
      learners: [],
      isSettled: true,
    },
    pending: 0,
    isHung: false,
    stop: () => undefined,
    cutBeforeStop: () => Promise.resolve(),
    saveAtStop: () => Promise.resolve(),
  };
  const member = new Member({
    identity: {
      version: 1,
      protocol: "raft",
      clusterId: "00000000000000c1",
      memberId: "00000000000000a1",
      bootstrap: [],
      members: [],
    },
    name: "m1",
    clientUrls: () => [],
    token: "token",
    version: "0.0.0",
    peers: {
      ask,
      hadFeature: () => true,
      setPeer: () => undefined,
      removePeer: () => undefined,
      status: change.status ?? (() => []),
    },
    replicate: (hears, way) => {
      listener = hears;
      forward = way;
      return replication;
    },
    requestTimeoutMs: 1_000,
    electionMs: 100,
    quotaBytes: 2 ** 31,
    memoryFullMs: change.memoryFullMs ?? (() => 0),
    strictReconfiguration: true,
    autoCompaction: null,
    diskSize: () => 0,
    isAdmitted: () => true,
    isUnmarked: () => false,
    onFounded: () => undefined,
    clock: change.clock ?? new FakeClock(),
    spans: null,
    events: {
      onLeader: () => undefined,
      onApplied: () => undefined,
      onProposal: () => undefined,
      onSlowApply: () => undefined,
      onReadFailed: () => undefined,
      onFlush: () => undefined,
      onStretch: () => undefined,
      onPause: () => undefined,
      onHung: () => undefined,
      onStrange: () => undefined,
      onSetback: change.onSetback ?? (() => undefined),
    },
    onFailure: change.onFailure ?? (() => undefined),
  });
  return { member, forward, listener };
}
