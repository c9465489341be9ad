/**
 * The properties that only Raft has about several nodes, checked with every step of a node. Those of Figure 3 of the paper are in
 * `total-order/log-properties.ts`. Each throws an error that begins with its name.
 */

import { commonThrough, entryAt, firstIndex, lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { holds, termAt } from "../raft/log-terms.ts";
import { leaderOf } from "../raft/state.ts";
import type { Index, RaftConfig, RaftConfiguration, RaftDurable, RaftState, Term } from "../raft/types.ts";
import { encode } from "../plain/encoding.ts";
import { demand } from "./total-order/subject.ts";

/** The content of each node's disk at this moment. */
export type Disks = () => readonly { readonly id: NodeId; readonly disk: RaftDurable }[];

/** The run so far, and the properties that it must satisfy. */
export class RaftProperties {
  readonly #disks: Disks;
  /** The leader of each term, with its last known log. */
  readonly #led = new Map<Term, { readonly id: NodeId; readonly durable: RaftDurable }>();
  /** The committed configurations, by the index of their entries. */
  readonly #configurations = new Map<Index, RaftConfiguration>();
  /** The log with which each node has entered its term. */
  readonly #entered = new Map<NodeId, Pick<RaftDurable, "term" | "log">>();

  constructor(disks: Disks) {
    this.#disks = disks;
  }

  /** @throws Error */
  step(config: RaftConfig, before: RaftState, after: RaftState): void {
    progressGrows(before, after);
    configurationsLogged(before, after);
    const isLeader = after.volatile.role.type === "leader";
    if (isLeader) this.#led.set(after.durable.term, { id: config.self, durable: after.durable });
    const { term } = after.durable;
    if (term !== before.durable.term) this.#entered.set(config.self, { term, log: before.durable.log });
    this.#matchesHeld(before, after);
    this.#verifiedIsLeaders(after);
    this.#leaderKnown(config.self, after);
    commitsKnown(before, after);
    this.#searchedUpwards(before, after);
    for (const { index, configuration } of after.volatile.configurations) {
      if (index <= after.volatile.commitIndex) this.#configurations.set(index, configuration);
    }
    if (after.durable.snapshot !== before.durable.snapshot) this.#snapshotConfiguration(after.durable.snapshot);
  }

  /** A snapshot must contain the latest configuration up to its index, or none if no entry has changed the first one. */
  #snapshotConfiguration(snapshot: RaftDurable["snapshot"]): void {
    const indexes = [...this.#configurations.keys()].filter((index) => index <= (snapshot?.index ?? 0));
    const latest = this.#configurations.get(Math.max(...indexes)) ?? null;
    const isLatest = encode(snapshot?.configuration ?? null) === encode(latest);
    demand(isLatest, "snapshotConfiguration", `the snapshot of ${snapshot?.index ?? 0} has another configuration`);
  }

  /** A follower's disk contains the entries up to its leader's match index, unless the follower is in a later term. */
  #matchesHeld(before: RaftState, after: RaftState): void {
    const { durable } = after;
    const known = leaderOf(before)?.progress ?? [];
    for (const { node, match } of leaderOf(after)?.progress ?? []) {
      if (match <= (known.find((of) => of.node === node)?.match ?? 0) || match < durable.log.before) continue;
      const disk = this.#disks().find(({ id }) => id === node)?.disk;
      if (disk === undefined || disk.term !== durable.term || match < disk.log.before) continue;
      demand(holds(disk, match, termAt(durable, match)), "matchesHeld", `the disk of ${node} lacks ${match}`);
    }
  }

  /** A follower's log equals its leader's up to the index that the follower has verified. */
  #verifiedIsLeaders({ durable, volatile: { role } }: RaftState): void {
    const led = this.#led.get(durable.term)?.durable;
    if (role.type !== "follower" || led === undefined) return;
    const { verified } = role;
    if (verified < Math.max(1, durable.log.before, led.log.before)) return;
    const isLeaders = verified <= lastIndex(durable.log) && holds(led, verified, termAt(durable, verified));
    demand(isLeaders, "verifiedIsLeaders", `a follower takes ${verified} to be as the leader of its term has it`);
  }

  /** A leader that searches for where a follower's log ends to agree with its own never goes below that point. */
  #searchedUpwards(before: RaftState, after: RaftState): void {
    const { log, term } = after.durable;
    const known = leaderOf(before)?.progress ?? [];
    for (const progress of leaderOf(after)?.progress ?? []) {
      const earlier = known.find(({ node }) => node === progress.node);
      if (progress.type !== "probe" || earlier?.type !== "probe" || progress.next >= earlier.next) continue;
      // Not its present log, since the answer may be late.
      const entered = this.#entered.get(progress.node);
      if (entered?.term !== term) continue;
      const common = commonThrough(log, entered.log, (x, y) => x.term === y.term);
      const isEnough = common <= log.before || progress.next > common;
      demand(isEnough, "searchedUpwards", `${progress.node} has entries up to ${common}, and is sent ${progress.next}`);
    }
  }

  /** A follower only names another node that was elected in its term. */
  #leaderKnown(self: NodeId, { durable, volatile: { role } }: RaftState): void {
    if (role.type !== "follower" || role.leader === null) return;
    const leader = this.#led.get(durable.term)?.id ?? "none";
    demand(role.leader !== self, "leaderKnown", `${self} follows itself`);
    demand(role.leader === leader, "leaderKnown", `${role.leader} is named in term ${durable.term}, led by ${leader}`);
  }
}

/** The configurations that a node keeps beside its log must be those in the log, each at its index. The last one counts. */
export function configurationsLogged(before: RaftState | null, { durable, volatile }: RaftState): void {
  const { log } = durable;
  if (before !== null && before.durable.log === log && before.volatile.configurations === volatile.configurations)
    return;
  const places = volatile.configurations.map(({ index }) => index);
  for (const { index, configuration } of volatile.configurations) {
    const entry = index > log.before && index <= lastIndex(log) ? entryAt(log, index) : null;
    const isLogged = entry?.type === "configuration" && encode(entry.configuration) === encode(configuration);
    demand(isLogged, "configurationsLogged", `a node uses a configuration at ${index}, but its log has none there`);
  }
  // Earlier steps have checked the entries before.
  const known =
    before === null || log.before < before.durable.log.before
      ? 0
      : commonThrough(before.durable.log, log, (x, y) => x === y);
  for (let index = Math.max(known + 1, firstIndex(log)); index <= lastIndex(log); index++) {
    const isMissed = entryAt(log, index).type === "configuration" && !places.includes(index);
    demand(!isMissed, "configurationsLogged", `a node does not use the configuration at ${index}`);
  }
}

/** Match indexes and acknowledged rounds never decrease while a leader leads. */
function progressGrows(before: RaftState, after: RaftState): void {
  const [from, to] = [before.volatile.role, after.volatile.role];
  if (from.type !== "leader" || to.type !== "leader" || before.durable.term !== after.durable.term) return;
  for (const { node, match, round } of to.progress) {
    const known = from.progress.find((other) => other.node === node);
    if (known === undefined) continue;
    demand(match >= known.match, "monotonicity", `the match index of ${node} decreases`);
    demand(round >= known.round, "monotonicity", `the round acknowledged by ${node} decreases`);
  }
}

/** A follower commits all entries that it knows to be its leader's and committed there, and does not forget what it knows. */
function commitsKnown(before: RaftState, { durable, volatile }: RaftState): void {
  const [from, to] = [before.volatile.role, volatile.role];
  if (to.type !== "follower") return;
  const known = Math.min(to.verified, to.leaderCommit);
  demand(volatile.commitIndex >= known, "commitsKnown", `${known} is known to be committed, and not committed here`);
  const goesOn = from.type === "follower" && to.leader !== null && before.durable.term === durable.term;
  if (!goesOn || durable.snapshot !== before.durable.snapshot) return;
  const isKept = to.verified >= from.verified && to.leaderCommit >= from.leaderCommit;
  demand(
    isKept,
    "commitsKnown",
    `a follower forgets that ${from.verified} is its leader's, or ${from.leaderCommit} committed`,
  );
}
