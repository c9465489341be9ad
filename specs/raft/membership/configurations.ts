/** The valid configurations, their quorums, and the entries on the quorums' disks. */

import { isEqual, projection } from "@quorate/checker";
import type { NodeView } from "@quorate/checker";
import { isJoint, isQuorum, isRaftQuorum, leaderOf, majorities } from "@quorate/core";
import type { Index, NodeId, Quorums, Raft, RaftConfiguration } from "@quorate/core";
import type { CommitHistory } from "../shared/commitments.ts";
import { durableOf, entriesOf } from "../shared/logs.ts";
import { holdersOfCommitted } from "../shared/properties.ts";
import type { WithCommitments, WithRaftNodes } from "../shared/properties.ts";

/** A configuration with the index of its entry. The first configuration, which is in no log, has the index 0. */
export type PlacedConfiguration = { readonly index: Index; readonly configuration: RaftConfiguration };

/** The configuration with these voters and learners that is not joint, in the form that Raft writes. */
export function settledConfiguration(voters: readonly NodeId[], learners: readonly NodeId[] = []): RaftConfiguration {
  return { voters: [...voters].sort(), outgoing: [], learners: [...learners].sort(), learnersNext: [] };
}

const logged = projection(configurationsOf);
const snapshot = projection((node: NodeView<Raft>) => durableOf(node).snapshot);
const keepsLogged = projection(
  (node: NodeView<Raft>) => node.state === null || isEqual(node.state.volatile.configurations, configurationsOf(node)),
);

/** The configurations in a node's log. The node uses the last one. */
function configurationsOf(node: NodeView<Raft>): readonly PlacedConfiguration[] {
  return entriesOf(durableOf(node).log).flatMap(({ index, entry }) => {
    return entry.type === "configuration" ? [{ index, configuration: entry.configuration }] : [];
  });
}

/**
 * Configuration safety: consider the last committed configuration and all later ones in a node's log. Each quorum of one
 * intersects each quorum of every other, since any of them may still be used until it is committed.
 *
 * @param first the configuration at the beginning of logs
 */
export function quorumsIntersect(first: RaftConfiguration): (s: WithCommitments & WithRaftNodes) => boolean {
  return ({ history, nodes }) => {
    const committed = committedConfigurations(history.committed);
    return nodes.map(logged).every((configurations) => {
      const placed = [{ index: 0, configuration: first }, ...configurations];
      const last = placed.findLastIndex((one) => one.index === 0 || committed.some((other) => isEqual(one, other)));
      const acting = placed.slice(last).map(({ configuration }) => configuration);
      return acting.every((one, at) => acting.slice(at + 1).every((other) => alwaysMeet(one, other)));
    });
  };
}

/**
 * The configurations that a running node keeps outside of its log are those in its log, with the right indexes. The node uses
 * the last one, and the indexes show which are committed.
 */
export function configurationsAreLogged({ nodes }: WithRaftNodes): boolean {
  return nodes.map(keepsLogged).every((keeps) => keeps);
}

/** A snapshot contains the latest configuration up to its index, or none if no entry had changed the first one. */
export function snapshotsHaveConfiguration({ history, nodes }: WithCommitments & WithRaftNodes): boolean {
  const committed = committedConfigurations(history.committed);
  return nodes.map(snapshot).every((taken) => {
    if (taken === null) return true;
    const latest = committed.filter(({ index }) => index <= taken.index).at(-1);
    return isEqual(taken.configuration, latest?.configuration ?? null);
  });
}

export function committedConfigurations(committed: CommitHistory): readonly PlacedConfiguration[] {
  return committed.flatMap(({ index, entry }) => {
    return entry.type === "configuration" ? [{ index, configuration: entry.configuration }] : [];
  });
}

/** Whether all quorums of the two configurations intersect, by the protocol's own definition of a quorum. */
function alwaysMeet(one: RaftConfiguration, other: RaftConfiguration): boolean {
  const nodes = [...new Set([...one.voters, ...one.outgoing, ...other.voters, ...other.outgoing])];
  return subsetsOf(nodes).every((set) => {
    const rest = nodes.filter((node) => !set.includes(node));
    return !isRaftQuorum(one, set) || !isRaftQuorum(other, rest);
  });
}

function subsetsOf(nodes: readonly NodeId[]): readonly (readonly NodeId[])[] {
  return nodes.reduce<readonly (readonly NodeId[])[]>(
    (sets, node) => [...sets, ...sets.map((set) => [...set, node])],
    [[]],
  );
}

/**
 * Each committed entry is on the disks of a quorum: of the last committed configuration, or of a later one in any log. This
 * uses a separate definition of a majority, not the protocol's own.
 */
export function committedIsDurable(first: RaftConfiguration): (s: WithCommitments & WithRaftNodes) => boolean {
  return (s) => {
    const holders = holdersOfCommitted(s);
    if (holders.length === 0) return true;
    const last = committedConfigurations(s.history.committed).at(-1) ?? { index: 0, configuration: first };
    const later = s.nodes
      .map(logged)
      .flat()
      .filter(({ index }) => index > last.index);
    return holders.every((nodes) => [last, ...later].some(({ configuration }) => isHeldByQuorum(configuration, nodes)));
  };
}

/**
 * A leader only accepts a change while a quorum of the requested voters follows its log and answers. Otherwise the change might
 * never be committed. A single voter can add a second one that does not run yet.
 */
export function changesAreAnswered(
  first: RaftConfiguration,
): (before: NodeView<Raft>, after: NodeView<Raft>) => boolean {
  return (before, after) => {
    const leader = before.state === null ? null : leaderOf(before.state);
    if (before.state === null || after.state === null || leader === null) return true;
    const { durable, volatile } = before.state;
    const current = volatile.configurations.at(-1)?.configuration ?? durable.snapshot?.configuration ?? first;
    const next = after.state.volatile.configurations.at(volatile.configurations.length)?.configuration;
    if (next === undefined || isJoint(current)) return true;
    if (current.voters.length === 1 && next.voters.length === 2) return true;
    const answering = leader.progress.filter(({ type, isActive }) => type === "replicate" && isActive);
    return isHeldByQuorum(next, [before.id, ...answering.map(({ node }) => node)]);
  };
}

function isHeldByQuorum({ voters, outgoing }: RaftConfiguration, holders: readonly NodeId[]): boolean {
  return [voters, ...(outgoing.length === 0 ? [] : [outgoing])].every((members) => {
    const majority: Quorums = majorities(members).phase2;
    return isQuorum(
      majority,
      holders.filter((node) => members.includes(node)),
    );
  });
}
