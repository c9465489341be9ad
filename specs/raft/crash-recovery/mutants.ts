import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

const append = "../../../packages/core/src/raft/append-entries.ts";
const persisted = "../../../packages/core/src/raft/persisted.ts";
const replication = "../../../packages/core/src/raft/replication.ts";
const start = "../../../packages/core/src/raft/index.ts";

export default mutants([
  {
    id: "20",
    about:
      "When an earlier write completes, the leader considers its whole log to be on disk, including newer entries.",
    source: "Ongaro 2014, section 10.2.1; etcd-io/raft, testdata/async_storage_writes_append_aba_race.txt",
    file: persisted,
    find: `const persisted = Math.max(role.persisted, lastIndex(durable.log));`,
    replace: `const persisted = Math.max(role.persisted, lastIndex(state.durable.log));`,
    parameters: { nodes: 1, candidates: 1, elections: 1, crashes: 0, persistence: "asynchronous" },
    property: "committedIsDurable",
  },
  {
    id: "21",
    about: "A leader counts itself when it appends an entry, before that is on its own disk.",
    source: "Ongaro 2014, section 10.2.1; etcd-io/etcd#14370",
    file: replication,
    find: `if (added.length === 0) return sendEntries(config, { ...state, durable: appended });`,
    replace: `if (added.length === 0)
      return sendEntries(config, withRole({ ...state, durable: appended }, { ...leaderOf(state), persisted: lastIndex(appended.log) }));`,
    parameters: { nodes: 1, candidates: 1, elections: 1, crashes: 0, persistence: "asynchronous" },
    property: "committedIsDurable",
  },
  {
    id: "21-replaced",
    about: "The same, until a committed entry is lost in a crash, and another one is committed at its index.",
    source: "Ongaro 2014, section 10.2.1; etcd-io/etcd#14370",
    file: replication,
    find: `if (added.length === 0) return sendEntries(config, { ...state, durable: appended });`,
    replace: `if (added.length === 0)
      return sendEntries(config, withRole({ ...state, durable: appended }, { ...leaderOf(state), persisted: lastIndex(appended.log) }));`,
    parameters: { nodes: 1, candidates: 1, persistence: "asynchronous" },
    property: "stateMachineSafety",
  },
  {
    id: "25",
    about: "A restarted leader leads the same term again, without the entries that were not on disk yet.",
    source: "KAFKA-10527",
    file: start,
    find: `role: NEW_FOLLOWER,`,
    replace: `role:
        durable.votedFor === config.self && lastIndex(log) >= firstIndex(log) && slice(log, lastIndex(log), lastIndex(log))[0].term === durable.term
          ? {
              type: "leader", persisted: lastIndex(log), round: 0, reads: { waiting: [], confirming: null }, lease: null, ticks: 0, transfer: null,
              progress: config.bootstrap.voters.filter((node) => node !== config.self).map((node) => ({
                node, match: 0, round: 0, isActive: true, type: "probe", next: lastIndex(log) + 1, sent: null, unansweredHeartbeats: 0,
              })),
            }
          : NEW_FOLLOWER,`,
    parameters: {
      nodes: 2,
      candidates: 1,
      elections: 1,
      commands: 2,
      announcements: "lost",
      persistence: "asynchronous",
    },
    property: "logMatching",
  },
  {
    id: "early-match",
    about: "A follower acknowledges entries before they are on disk, so a crash can lose them.",
    source: "Ongaro and Ousterhout 2014, Figure 2: updated on stable storage before responding to RPCs",
    file: append,
    find: `send(config, state, to, { type: "appendEntriesReply", round, result })]`,
    replace: `send(config, state, to, { type: "appendEntriesReply", round, result }, "now")]`,
    parameters: { order: "fifo", candidates: 1, elections: 1, commands: 0, crashes: 0, persistence: "asynchronous" },
    property: "committedIsDurable",
  },
  {
    id: "forgotten-entry",
    about: "A restart loses the last entry of the log, as if its file had been truncated.",
    source: "Ongaro and Ousterhout 2014, Figure 2, persistent state",
    file: start,
    find: `return { state: { durable, volatile }, effects };`,
    replace: `return { state: { durable: { ...durable, log: { ...log, entries: log.entries.slice(0, -1) } }, volatile }, effects };`,
    parameters: { order: "fifo", commands: 0, announcements: "lost" },
    property: "leaderCompleteness",
  },
  ...guardMutants,
]);
