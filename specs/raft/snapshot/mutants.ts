import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

const compaction = "../../../packages/core/src/raft/compaction.ts";
const installSnapshot = "../../../packages/core/src/raft/install-snapshot.ts";
const progress = "../../../packages/core/src/raft/progress.ts";
const replication = "../../../packages/core/src/raft/replication.ts";
const sendSnapshot = "../../../packages/core/src/raft/send-snapshot.ts";
const terms = "../../../packages/core/src/raft/terms.ts";
const isOld = `  if (index <= commitIndex) return answer(config, state, from, message, { type: "matched", matchIndex: commitIndex });
`;
const isWithinLog = `  // If the log has the snapshot's last entry, it has all earlier ones, and keeps later ones: Figure 13, rule 6.
  if (holds(state.durable, index, term)) {
    return andThen(commitTo(state, index), (next) =>
      answer(config, next, from, message, { type: "matched", matchIndex: index }),
    );
  }
`;

export default mutants([
  {
    id: "19",
    about: "A snapshot that ends within the log removes the later entries, although they were acknowledged.",
    source: "hashicorp/raft#697; Ongaro and Ousterhout 2014, Figure 13, rule 6",
    file: installSnapshot,
    find: isWithinLog,
    replace: "",
    parameters: { earlier: "log", commands: 1, heartbeats: 1, compactThrough: 2, chunks: 1 },
    property: "committedIsDurable",
  },
  {
    id: "19-delivered",
    about: "A snapshot of commands that were delivered long ago is installed again.",
    source: "hashicorp/raft#697; Ongaro and Ousterhout 2014, section 7: a retransmission is an old snapshot",
    file: installSnapshot,
    find: isOld + isWithinLog,
    replace: "",
    parameters: { earlier: "snapshot", down: true, duplications: 1, chunks: 1 },
    property: "commitIndexMonotonic",
  },
  {
    id: "unrestored",
    about: "A snapshot is installed, but not passed to the state machine.",
    source: "Ongaro and Ousterhout 2014, Figure 13, rule 8",
    file: installSnapshot,
    find: `effects: [restore, ...readablesUpTo(state.volatile.reads, index)]`,
    replace: `effects: [...readablesUpTo(state.volatile.reads, index)]`,
    parameters: { earlier: "snapshot", down: true },
    property: "machinesAgree",
  },
  {
    id: "mixed-chunks",
    about: "A leader that compacts its log while it sends a snapshot continues with the chunks of the new one.",
    source: "Ongaro and Ousterhout 2014, Figure 13: chunks are of the snapshot that lastIncludedIndex names",
    file: sendSnapshot,
    find: `const data = snapshot.chunks[chunk];`,
    replace: `const data = (state.durable.snapshot ?? snapshot).chunks[chunk];`,
    parameters: { earlier: "snapshot", heartbeats: 1, compactThrough: 4 },
    property: "snapshotsWhole",
  },
  {
    id: "skipped-chunk",
    about: "A leader that may send several chunks at once skips the one that the follower needs.",
    source: "Ongaro and Ousterhout 2014, Figure 13: a follower takes chunks in their order",
    file: sendSnapshot,
    find: `const first = Math.max(chunk, progress.chunk + progress.ahead + 1);`,
    replace: `const first = Math.max(chunk, progress.chunk + progress.ahead + 1) + 1;`,
    parameters: { earlier: "snapshot", down: true, chunks: 3, inflight: 2 },
    property: "snapshotInstalled",
  },
  {
    id: "heartbeat-behind-log",
    about: "A heartbeat refers to entries that the leader has compacted.",
    source: "Ongaro and Ousterhout 2014, section 7",
    file: replication,
    find: `last < state.durable.log.before ? 0 : last`,
    replace: `last`,
    parameters: { order: "fifo", commands: 1, heartbeats: 1, compactThrough: 2 },
    property: "totality",
  },
  {
    id: "chunks-of-two-leaders",
    about: "A node combines chunks from two leaders, although they have divided their snapshots differently.",
    source: "Ongaro and Ousterhout 2014, Figure 13: a snapshot file is discarded with what another leader sends",
    file: terms,
    find: `: NEW_FOLLOWER;`,
    replace: `: { ...NEW_FOLLOWER, incoming: role.type === "follower" ? role.incoming : null };`,
    parameters: { earlier: "two-snapshots", candidates: 2, elections: 2, order: "fifo" },
    property: "snapshotsWhole",
  },
  {
    id: "probes-for-ever",
    about:
      "A leader repeats a probe for the last entry of its snapshot without end, since the follower has a different entry there.",
    source: "Ongaro and Ousterhout 2014, section 7: a follower that lacks what was discarded is sent the snapshot",
    file: progress,
    find: `return found > match && termAt(durable, found) > term ? found - 1 : found;`,
    replace: `return found;`,
    parameters: { earlier: "diverged", down: true, heartbeats: 1 },
    property: "snapshotInstalled",
  },
  {
    id: "nothing-after-snapshot",
    about: "A follower that has the whole snapshot never gets the later entries.",
    source: "Ongaro and Ousterhout 2014, section 7: the leader goes on with the log after the snapshot",
    file: progress,
    find: `match < known.snapshot.index ? known`,
    replace: `match <= known.snapshot.index ? known`,
    parameters: { earlier: "snapshot", commands: 1, order: "fifo" },
    property: "caughtUp",
  },
  {
    id: "early-snapshot-match",
    about: "A follower acknowledges a snapshot before it is on disk, and never gets it again after a crash.",
    source: "Ongaro and Ousterhout 2014, Figure 2: updated on stable storage before responding to RPCs",
    file: installSnapshot,
    find: `{ type: "installSnapshotReply", lastIncludedIndex, result })]`,
    replace: `{ type: "installSnapshotReply", lastIncludedIndex, result }, "now")]`,
    parameters: { earlier: "snapshot", down: true, persistence: "asynchronous" },
    property: "matchesAreHeld",
  },
  {
    id: "snapshot-of-present-term",
    about: "A snapshot of old entries has the current term, so its node's log counts as more up to date than it is.",
    source: "Ongaro and Ousterhout 2014, section 7: lastIncludedTerm is the term of the last entry replaced",
    file: compaction,
    find: `term: termAt(durable, index),`,
    replace: `term: durable.term,`,
    parameters: { earlier: "log", elections: 1, compactThrough: 2, chunks: 1 },
    property: "snapshotsHaveTerm",
  },
  {
    id: "two-snapshots-joined",
    about: "A follower adds the chunks of its leader's next snapshot to those of the one before.",
    source: "Ongaro and Ousterhout 2014, Figure 13, rule 2",
    file: installSnapshot,
    find: `role.incoming.index === index && role.incoming.term === term ? role.incoming : NO_CHUNKS`,
    replace: `role.incoming`,
    parameters: { earlier: "snapshot", compactThrough: 4, heartbeats: 1, member: true, ticks: 2, order: "fifo" },
    property: "snapshotsWhole",
  },
  {
    id: "snapshot-goes-back",
    about: "A late snapshot replaces a newer one.",
    source: "Ongaro and Ousterhout 2014, Figure 13, rule 5",
    file: installSnapshot,
    find: `if (index <= commitIndex) return`,
    replace: `if (index === commitIndex) return`,
    parameters: { earlier: "snapshot", duplications: 1, chunks: 1, compactThrough: 4 },
    property: "snapshotIndexMonotonic",
  },
  ...guardMutants,
]);
