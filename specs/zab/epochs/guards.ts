/** Zab without single guards: `npx quorate-check mutants zab --guards`. */

import { guards } from "@quorate/checker";
import type { Mutant } from "@quorate/checker";

const commit = "../../../packages/core/src/zab/commit.ts";
const discovery = "../../../packages/core/src/zab/discovery.ts";
const follower = "../../../packages/core/src/zab/follower.ts";
const index = "../../../packages/core/src/zab/index.ts";
const reads = "../../../packages/core/src/zab/reads.ts";
const synchronisation = "../../../packages/core/src/zab/synchronisation.ts";
const paper = "Junqueira, Reed and Serafini 2011";

export const guardMutants: readonly Mutant[] = guards([
  {
    id: "counts-early",
    about: "A leader counts itself before its own disk has the new epoch.",
    source: `${paper}, step f.2.1`,
    file: commit,
    find: ` || durable.currentEpoch !== state.durable.currentEpoch`,
    replace: "",
    parameters: { silences: 2, compactions: 1, persistence: "asynchronous", order: "fifo" },
    property: "historyIsHeld",
  },
  {
    id: "first-answer-counts",
    about: "The first node that accepts the epoch is enough.",
    source: `${paper}, step l.1.2`,
    file: discovery,
    find: `  if (!isQuorum(configurationOf(config, state), counted)) {
    return { state: withRole(state, { ...role, acknowledged }), effects: [] };
  }
`,
    replace: "",
    parameters: { silences: 2 },
    property: "leaderCompleteness",
  },
  {
    id: "gap",
    about: "A follower appends transactions though it lacks those before.",
    source: `${paper}, step f.3.1`,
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
    about: "A follower takes its commit index from the last proposal, even if that is an old one.",
    source: `${paper}, step f.3.2`,
    file: follower,
    find: `committed > state.volatile.commitIndex ? commitTo(accepted, committed) : unchanged(accepted)`,
    replace: `commitTo(accepted, committed)`,
    parameters: { commands: 2 },
    property: "commitIndexMonotonic",
  },
  {
    id: "old-commit",
    about: "A follower goes back to an old COMMIT.",
    source: `${paper}, step f.3.2`,
    file: follower,
    find: `index > next.volatile.commitIndex ? commitTo(next, index) : unchanged(next)`,
    replace: `commitTo(next, index)`,
    parameters: { commands: 2 },
    property: "commitIndexMonotonic",
  },
  {
    id: "old-snapshot",
    about: "A follower goes back to an old snapshot.",
    source: "packages/core/src/zab/README.md, SNAP",
    file: follower,
    find: `  if (index <= commitIndex) {
    const accepted = acceptHistory(state, commitIndex, beginning);
    return acknowledge(config, accepted, from, message, agreedIndex(accepted));
  }
`,
    replace: "",
    parameters: { begin: "new", compactions: 1, commands: 2, clients: 1, duplications: 1 },
    property: "commitIndexMonotonic",
  },
  {
    id: "repeated-chunk",
    about: "A chunk that arrives twice counts as the next one.",
    source: "packages/core/src/zab/README.md, SNAP",
    file: follower,
    find: `  if (first !== chunkCount(earlier) && chunks.length > 0) return unchanged(state);\n`,
    replace: "",
    parameters: { begin: "new", compactions: 1, clients: 1, duplications: 1 },
    property: "snapshotsAreWhole",
  },
  {
    id: "never-installed",
    about: "A follower collects the chunks of a snapshot, and does not use it.",
    source: "packages/core/src/zab/README.md, SNAP",
    file: follower,
    find: `  if (next === count) return install(config, state, from, message, allChunks(received));\n`,
    replace: "",
    parameters: { begin: "new", compactions: 1, clients: 1, order: "fifo" },
    property: "restored",
  },
  {
    id: "later-epoch",
    about: "A node does not accept the epoch of a new leader.",
    source: `${paper}, step f.1.2`,
    file: index,
    find: `  if (message.epoch > state.durable.acceptedEpoch) {
    return andThen(enterEpoch(config, state, message.epoch), (next) =>
      message.epoch > next.durable.acceptedEpoch ? unchanged(next) : onReceive(config, next, from, message),
    );
  }
`,
    replace: "",
    parameters: { begin: "new", commands: 0 },
    property: "elected",
  },
  {
    id: "past-epoch",
    about: "A node follows the leader of an earlier epoch.",
    source: `${paper}, step f.1.2`,
    file: index,
    find: `  if (message.epoch < state.durable.acceptedEpoch) return onPastEpoch(config, state, from, message);\n`,
    replace: "",
    parameters: { silences: 2 },
    property: "agreesWithLeader",
  },
  {
    id: "unconfirmed-read",
    about: "A leader answers reads without asking whether it still leads.",
    source: "packages/core/src/zab/README.md, reads",
    file: reads,
    find: `  if (!isQuorum(configurationOf(config, state), [config.self, ...acknowledged])) return unchanged(state);\n`,
    replace: "",
    parameters: { silences: 2, reads: 1, order: "fifo" },
    property: "linearizableReads",
  },
  {
    id: "endless-round",
    about: "A leader confirms rounds without reads, one after the other.",
    source: "packages/core/src/zab/README.md, reads",
    file: reads,
    find: `waiting.length === 0 || `,
    replace: "",
    parameters: { nodes: 1, begin: "new" },
    property: "totality",
  },
  {
    id: "late-history",
    about: "A part of the history that arrives twice deletes the transactions after it, which are acknowledged.",
    source: `${paper}, step f.2.1`,
    file: synchronisation,
    find: `isSynchronised(state.durable) || `,
    replace: "",
    parameters: { begin: "new", duplications: 1 },
    property: "committedIsDurable",
  },
  {
    id: "snapshot-over-history",
    about: "A snapshot replaces a history that has its last transaction, and later ones that were acknowledged.",
    source: "Ongaro and Ousterhout 2014, Figure 13, step 6",
    file: follower,
    find: `  if (holds(state.durable, index, indexEpoch)) {
    return andThen(commitTo(acceptHistory(state, index, beginning), index), (next) =>
      acknowledge(config, next, from, message, agreedIndex(next)),
    );
  }
`,
    replace: "",
    parameters: { compactions: 1, reports: 1, clients: 1, commands: 2 },
    property: "committedIsDurable",
  },
]);
