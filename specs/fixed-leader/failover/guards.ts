/** The fixed leader without single guards: `npx quorate-check mutants fixed-leader --guards`. */

import { guards } from "@quorate/checker";
import type { Mutant } from "@quorate/checker";

const appointment = "../../../packages/core/src/fixed-leader/appointment.ts";
const commit = "../../../packages/core/src/fixed-leader/commit.ts";
const failover = "../../../packages/core/src/fixed-leader/failover.ts";
const follower = "../../../packages/core/src/fixed-leader/follower.ts";
const handover = "../../../packages/core/src/fixed-leader/handover.ts";
const index = "../../../packages/core/src/fixed-leader/index.ts";
const reads = "../../../packages/core/src/fixed-leader/reads.ts";

export const guardMutants: readonly Mutant[] = guards([
  {
    id: "heir-behind",
    about: "A leader hands its role over to a node that lacks entries.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: handover,
    find: `  if (match < lastIndex(state.durable.log)) return unchanged(state);\n`,
    replace: "",
    parameters: { handovers: 1 },
    property: "leaderCompleteness",
  },
  {
    id: "two-appoint",
    about: "A node promises one epoch to two others, which both appoint a leader.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: failover,
    find: `  if (durable.appointer !== null && durable.appointer !== from) return unchanged(state);\n`,
    replace: "",
    parameters: { failovers: 2, commands: 0 },
    property: "appointsOnce",
  },
  {
    id: "counts-itself-out",
    about: "A node that is to lead itself sends itself a message instead.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: failover,
    find: `  if (leader === config.self) return prepareToLead(config, state, durable.epoch);\n`,
    replace: "",
    parameters: { nodes: 2, failovers: 1 },
    property: "othersCommit",
  },
  {
    id: "never-resumes",
    about: "A restarted leader does not lead again.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: appointment,
    find: `  if (durable.leader === config.self) {
    const epoch = epochAfterHandover(durable.epoch);
    return epoch === null ? unchanged(state) : prepareToLead(config, state, epoch);
  }
`,
    replace: "",
    parameters: { crashes: 1 },
    property: "ledAgain",
  },
  {
    id: "appoints-silently",
    about: "A node that restarts during a failover does not tell the new leader that it leads.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: appointment,
    find: `|| durable.leader === null`,
    replace: "",
    parameters: { failovers: 1, crashes: 1 },
    property: "timersRun",
  },
  {
    id: "appointed-again",
    about: "A message that arrives twice makes a leader begin its epoch again.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: appointment,
    find: `  if (!isHandover && !isFailover) return unchanged(state);\n`,
    replace: "",
    parameters: { nodes: 2, handovers: 1, duplications: 1, commands: 0, persistence: "asynchronous" },
    property: "leadsOnce",
  },
  {
    id: "announced-forever",
    about: "A leader announces what is committed after each answer, and each announcement is answered.",
    source: "packages/core/src/fixed-leader/README.md, the order",
    file: commit,
    find: `  if (index <= state.volatile.commitIndex) return unchanged(state);\n`,
    replace: "",
    parameters: { nodes: 2, commands: 0, announcements: "delivered", claim: "progress", order: "fifo" },
    property: "allDelivered",
  },
  {
    id: "old-ping",
    about: "A follower takes its commit index from the last ping, even if that is an old one.",
    source: "packages/core/src/leader-log/README.md, slow lines",
    file: follower,
    find: `known > state.volatile.commitIndex ? commitTo(state, known) : unchanged(state)`,
    replace: `commitTo(state, known)`,
    parameters: { commands: 2, reads: 1, pings: "on" },
    property: "commitIndexMonotonic",
  },
  {
    id: "follower-goes-back",
    about: "A follower takes its commit index from the last message, even if that is an old one.",
    source: "packages/core/src/fixed-leader/README.md, the order",
    file: follower,
    find: `committed > state.volatile.commitIndex ? commitTo(state, committed) : unchanged(state)`,
    replace: `commitTo(state, committed)`,
    parameters: { commands: 2 },
    property: "commitIndexMonotonic",
  },
  {
    id: "gap",
    about: "A follower appends entries though it lacks those before.",
    source: "packages/core/src/fixed-leader/README.md, the order",
    file: follower,
    find: `  if (!holds(durable, after, afterEpoch)) {
    const last = Math.min(after, lastIndex(durable.log));
    const index = lastWithEpochAtMost(durable, volatile.commitIndex, last, afterEpoch);
    return answer(config, state, from, message, { type: "behind", after, index, indexEpoch: epochAt(durable, index) });
  }
`,
    replace: "",
    parameters: { commands: 2 },
    property: "logMatching",
  },
  {
    id: "past-epoch",
    about: "A node follows a leader of an earlier epoch.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: index,
    find: `  if (message.epoch < epoch) return onPastEpoch(config, state, from, message);\n`,
    replace: "",
    parameters: { failovers: 1 },
    property: "termMonotonic",
  },
  {
    id: "same-epoch",
    about: "Each message begins the epoch again.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: index,
    find: `  if (message.epoch === epoch) return onMessage(config, state, from, message);\n`,
    replace: "",
    parameters: {},
    property: "allCommitted",
  },
  {
    id: "leads-too-soon",
    about: "A node leads before its disk has the epoch.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: index,
    find: `isAppointed(config, durable, state.durable.epoch) ? lead(config, state) : unchanged(state)`,
    replace: `lead(config, state)`,
    parameters: {
      nodes: 2,
      handovers: 1,
      compactions: 1,
      announcements: "delivered",
      order: "fifo",
      persistence: "asynchronous",
    },
    property: "leadsOnce",
  },
  {
    id: "read-too-soon",
    about: "A new leader answers reads before it knows what is committed.",
    source: "etcd-io/etcd#7331",
    file: reads,
    find: `  if (commitIndex < leader.beginning) return unchanged(state);\n`,
    replace: "",
    parameters: { failovers: 1, reads: 1, order: "fifo" },
    property: "linearizableReads",
  },
  {
    id: "unconfirmed-read",
    about: "A leader answers reads without asking whether it still leads.",
    source: "Ongaro 2014, section 6.4",
    file: reads,
    find: `  if (acknowledged < majorityOf(config)) return unchanged(state);\n`,
    replace: "",
    parameters: { failovers: 1, reads: 1, order: "fifo" },
    property: "linearizableReads",
  },
  {
    id: "endless-round",
    about: "A leader confirms rounds without reads, one after the other.",
    source: "Ongaro 2014, section 6.4",
    file: reads,
    find: `waiting.length === 0 || `,
    replace: "",
    parameters: { nodes: 1 },
    property: "totality",
  },
  {
    id: "counted-twice",
    about: "The answer of one node counts twice.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: failover,
    find: `  if (role.fenced.some((known) => known.node === node)) return unchanged(state);\n`,
    replace: "",
    parameters: { nodes: 5, failovers: 1, commands: 0, duplications: 1, order: "fifo" },
    property: "leaderCompleteness",
  },
  {
    id: "first-answer-counts",
    about: "The first answer to a fence is enough.",
    source: "packages/core/src/fixed-leader/README.md, the change of leaders",
    file: failover,
    find: `  if (fenced.length < majorityOf(config)) return { state: withRole(state, { ...role, fenced }), effects: [] };\n`,
    replace: "",
    parameters: { failovers: 1 },
    property: "leaderCompleteness",
  },
  {
    id: "older-entry",
    about: "A leader commits an entry of an earlier leader alone, which may still be replaced.",
    source: "Ongaro and Ousterhout 2014, Figure 8",
    file: commit,
    find: `  if (index < leader.beginning) return unchanged(state);\n`,
    replace: "",
    parameters: { earlier: "figure-8", failovers: 2, commands: 0, batch: 1, order: "fifo" },
    property: "leaderCompleteness",
  },
  {
    id: "old-snapshot",
    about: "A follower goes back to an old snapshot.",
    source: "packages/core/src/fixed-leader/README.md, the order",
    file: follower,
    find: `  if (index <= state.volatile.commitIndex) {
    return answer(config, state, from, message, { type: "agreed", index: agreedIndex(state) });
  }
`,
    replace: "",
    parameters: { compactions: 1, commands: 2, duplications: 1, announcements: "delivered" },
    property: "commitIndexMonotonic",
  },
  {
    id: "repeated-chunk",
    about: "A chunk that arrives twice counts as the next one.",
    source: "packages/core/src/fixed-leader/README.md, the order",
    file: follower,
    find: `  if (first !== chunkCount(earlier) && chunks.length > 0) return unchanged(state);\n`,
    replace: "",
    parameters: { compactions: 1, commands: 2, duplications: 1 },
    property: "snapshotsAreWhole",
  },
  {
    id: "never-installed",
    about: "A follower collects the chunks of a snapshot, and does not use it.",
    source: "packages/core/src/fixed-leader/README.md, the order",
    file: follower,
    find: `  if (next === count) return install(config, state, from, message, allChunks(received));\n`,
    replace: "",
    parameters: { compactions: 1, commands: 2, order: "fifo" },
    property: "restored",
  },
  {
    id: "snapshot-over-log",
    about: "A snapshot replaces a log that has its last entry, and later ones that were acknowledged.",
    source: "Ongaro and Ousterhout 2014, Figure 13, step 6",
    file: follower,
    find: `  if (holds(state.durable, index, indexEpoch)) {
    return andThen(commitTo(state, index), (next) =>
      answer(config, next, from, message, { type: "agreed", index: agreedIndex(next) }),
    );
  }
`,
    replace: "",
    parameters: { commands: 2, compactions: 1, reports: 1 },
    property: "committedIsDurable",
  },
]);
