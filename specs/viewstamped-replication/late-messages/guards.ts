/** Single guards that only a long run needs: `npx quorate-check mutants viewstamped-replication/late-messages --guards`. */

import { guards } from "@quorate/checker";
import type { Mutant } from "@quorate/checker";

const backup = "../../../packages/core/src/viewstamped-replication/backup.ts";
const behind = "../../../packages/core/src/viewstamped-replication/behind.ts";
const index = "../../../packages/core/src/viewstamped-replication/index.ts";
const newState = "../../../packages/core/src/viewstamped-replication/new-state.ts";
const reconfiguration = "../../../packages/core/src/viewstamped-replication/reconfiguration.ts";
const recovery = "../../../packages/core/src/viewstamped-replication/recovery.ts";

export const guardMutants: readonly Mutant[] = guards([
  {
    id: "short-view",
    about: "A node becomes normal in a replaced view that began without its committed operations.",
    source: "Liskov and Cowling 2012, section 7",
    file: backup,
    find: `  if (opNumber < state.volatile.commitNumber) return getState(config, state, from);\n`,
    replace: "",
    parameters: { prefix: "replaced primary" },
    property: "normalLogsAgree",
  },
  {
    id: "older-snapshot",
    about: "A late snapshot replaces a newer one.",
    source: "Liskov and Cowling 2012, section 5.2",
    file: newState,
    find: ` || index <= transfer.agreed`,
    replace: "",
    parameters: { prefix: "two snapshots" },
    property: "commitIndexMonotonic",
  },
  {
    id: "older-snapshot-of-epoch",
    about: "A late snapshot from the next epoch replaces a newer one.",
    source: "Liskov and Cowling 2012, section 7",
    file: behind,
    find: `index <= state.volatile.commitNumber || `,
    replace: "",
    parameters: { prefix: "two snapshots and epoch" },
    property: "commitIndexMonotonic",
  },
  {
    id: "any-chunk",
    about: "A node of an earlier epoch takes chunks in any order.",
    source: "Liskov and Cowling 2012, section 7",
    file: behind,
    find: `  if (chunk !== chunkCount(earlier)) return unchanged(state);\n`,
    replace: "",
    parameters: { prefix: "two snapshots and epoch" },
    property: "snapshotsAreWhole",
  },
  {
    id: "log-dropped",
    about: "A snapshot replaces a longer log, which the node has acknowledged.",
    source: "Liskov and Cowling 2012, section 5.2",
    file: newState,
    find: `  if (holds(state.durable, index, indexView)) return andThen(commitDurably(withTransfer(state, after), index), more);\n`,
    replace: "",
    parameters: { prefix: "longer log" },
    property: "committedIsDurable",
  },
  {
    id: "log-dropped-for-epoch",
    about: "A snapshot from the next epoch replaces a longer log, which the node has acknowledged.",
    source: "Liskov and Cowling 2012, section 7",
    file: behind,
    find: `  if (holds(state.durable, index, indexView)) {
    return andThen(
      leaveView(config, state),
      (next) => commitTo(next, index),
      (next) => goOn(config, next, behind.from, view),
    );
  }
`,
    replace: "",
    parameters: { prefix: "longer log and epoch" },
    property: "committedIsDurable",
  },
  {
    id: "second-change",
    about: "The old group orders a second change after the one that ends its epoch.",
    source: "Liskov and Cowling 2012, section 7",
    file: reconfiguration,
    find: `  if (reconfigurationIn(durable) !== null) return refuse(config, state, request, "reconfiguring");\n`,
    replace: "",
    parameters: { prefix: "two changes" },
    property: "electionSafety",
  },
  {
    id: "log-of-earlier-view",
    about: "A log of an earlier view ends a recovery.",
    source: "Liskov and Cowling 2012, section 4.3",
    file: index,
    find: `  if (message.view !== state.durable.view) return unchanged(state);\n`,
    replace: "",
    parameters: { prefix: "lost disk", silences: 1 },
    property: "leaderCompleteness",
  },
  {
    id: "earlier-recovery",
    about: "Answers to an earlier recovery count in the next one.",
    source: "Liskov and Cowling 2012, section 4.3",
    file: recovery,
    find: ` || message.disk !== diskOf(config, durable, config.self)`,
    replace: "",
    parameters: { prefix: "two lost disks", silences: 1 },
    property: "leaderCompleteness",
  },
  {
    id: "unrecovered-leaves",
    about: "A node that has not recovered changes the view when it gets operations from the next epoch.",
    source: "Liskov and Cowling 2012, section 4.3",
    file: behind,
    find: ` || role.type === "recovering"`,
    replace: "",
    parameters: { prefix: "lost disk and epoch" },
    property: "recoversFirst",
  },
  {
    id: "unrecovered-backup",
    about: "A node that has not recovered enters the next epoch as a backup.",
    source: "Liskov and Cowling 2012, section 4.3",
    file: reconfiguration,
    find: `  if (durable.isRecovering) return andThen(changeRole(own, next, RECOVERING), (again) => recover(own, again));\n`,
    replace: "",
    parameters: { prefix: "lost disk and epoch" },
    property: "recoversFirst",
  },
  {
    id: "unrecovered-joins",
    about: "A node that has not recovered joins a view change of the next epoch.",
    source: "Liskov and Cowling 2012, section 4.3",
    file: behind,
    find: `role.type !== "backup" || `,
    replace: "",
    parameters: { prefix: "lost disk and epoch" },
    property: "recoversFirst",
  },
  {
    id: "unrecovered-first",
    about: "A node that has not recovered calls for the first view of the next epoch.",
    source: "Liskov and Cowling 2012, section 4.3",
    file: reconfiguration,
    find: ` || durable.isRecovering`,
    replace: "",
    parameters: { prefix: "lost disk and epoch" },
    property: "recoversFirst",
  },
]);
