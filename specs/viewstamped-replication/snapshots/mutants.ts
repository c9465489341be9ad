import { mutants } from "@quorate/checker";

const index = "../../../packages/core/src/viewstamped-replication/index.ts";
const newState = "../../../packages/core/src/viewstamped-replication/new-state.ts";
const reads = "../../../packages/core/src/viewstamped-replication/reads.ts";

export default mutants([
  {
    id: "not-restored",
    about: "A restarted node delivers its log without the snapshot before it.",
    source: "Liskov and Cowling 2012, section 5.1",
    file: index,
    find: `if (snapshot !== null) {`,
    replace: `if (false) {`,
    parameters: {},
    property: "totalOrder",
  },
  {
    id: "snapshot-is-all",
    about: "The next primary begins its view after the snapshot, without the operations that follow it.",
    source: "Liskov and Cowling 2012, section 5.3",
    file: newState,
    find: `snapshot), more);`,
    replace: `snapshot), (next) => finish(config, next, index));`,
    parameters: {},
    property: "leaderCompleteness",
  },
  {
    id: "any-viewstamp",
    about: "A node commits its own log in place of a snapshot, although its operation there is of another view.",
    source: "Liskov and Cowling 2012, section 5.2",
    file: newState,
    find: `holds(state.durable, index, indexView)`,
    replace: `holds(state.durable, index, state.durable.lastNormal)`,
    parameters: {},
    property: "stateMachineSafety",
  },
  {
    id: "own-log-is-all",
    about: "The next primary asks for nothing more if its own log has the snapshot's last operation.",
    source: "Liskov and Cowling 2012, section 5.3",
    file: newState,
    find: `index), more);`,
    replace: `index), (next) => finish(config, next, index));`,
    parameters: { disk: "short" },
    property: "leaderCompleteness",
  },
  {
    id: "early-read",
    about: "A backup answers a read before it has delivered everything up to its index.",
    source: "Ongaro 2014, section 6.4",
    file: reads,
    find: `if (index <= commitNumber) return`,
    replace: `return`,
    parameters: { late: "n2", compacted: 2, chunks: 2, reads: 1 },
    property: "readsSeeEarlier",
  },
  {
    id: "recovers-without-snapshot",
    about: "A node that has lost its disk ignores snapshots.",
    source: "Liskov and Cowling 2012, section 5.1",
    file: index,
    find: `message.type === "newSnapshot" ? onNewSnapshot(config, state, from, message) : unchanged(state)`,
    replace: `unchanged(state)`,
    parameters: { late: "n2", disk: "lost", order: "fifo" },
    property: "caughtUp",
  },
  {
    id: "chunk-again",
    about: "A node that has asked again after a reported loss takes the repeated chunk for the next one.",
    source: "packages/core/src/viewstamped-replication/messages.ts, NewSnapshot",
    file: newState,
    find: `if (chunk !== chunkCount(earlier))`,
    replace: `if (chunk > chunkCount(earlier))`,
    parameters: { reports: 1, order: "fifo" },
    property: "snapshotsAreWhole",
  },
]);
