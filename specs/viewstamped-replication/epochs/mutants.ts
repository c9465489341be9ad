import { mutants } from "@quorate/checker";

const behind = "../../../packages/core/src/viewstamped-replication/behind.ts";
const reconfiguration = "../../../packages/core/src/viewstamped-replication/reconfiguration.ts";
const requests = "../../../packages/core/src/viewstamped-replication/requests.ts";

export default mutants([
  {
    id: "open-epoch",
    about: "The old group orders commands after the operation that ends its epoch.",
    source: "Liskov and Cowling 2012, section 7.1: the primary stops accepting client requests",
    file: requests,
    find: `  if (reconfigurationIn(durable) !== null) return refuse(config, state, request, "reconfiguring");\n`,
    replace: "",
    parameters: { first: 3, next: "n3", commands: 2, order: "fifo" },
    property: "stateMachineSafety",
  },
  {
    id: "early-epoch",
    about: "A node enters the next epoch before the old group has committed the change.",
    source: "Liskov and Cowling 2012, section 7.1, step 3",
    file: reconfiguration,
    find: `const { commitNumber: start } = volatile;`,
    replace: `const start = lastIndex(durable.log);`,
    parameters: { order: "fifo" },
    property: "epochsBeginWhole",
  },
  {
    id: "ends-too-soon",
    about: "Replaced nodes end before the new group has the state, and that never begins.",
    source: "Liskov and Cowling 2012, section 7.1: replicas that are replaced wait for enough of the new group",
    file: reconfiguration,
    find: `andThen(changeRole(own, next, outside(nodes, [])), (left) => announceEpoch(own, left))`,
    replace: `changeRole(own, next, outside(nodes, []))`,
    parameters: { next: "n3", order: "fifo" },
    property: "nextEpochLed",
  },
  {
    id: "chunk-again",
    about: "A node of an earlier epoch takes a repeated chunk for the next one.",
    source: "packages/core/src/viewstamped-replication/README.md",
    file: behind,
    find: `if (chunk !== chunkCount(earlier))`,
    replace: `if (chunk > chunkCount(earlier))`,
    parameters: { first: 1, next: "n3", compacted: 1, heartbeats: 1, reports: 1, order: "fifo", joins: true },
    property: "snapshotsAreWhole",
  },
  {
    id: "epoch-ends-recovery",
    about: "A node that has lost its disk becomes a backup when it enters an epoch, and never recovers.",
    source: "Liskov and Cowling 2012, section 4.3",
    file: reconfiguration,
    find: `if (durable.isRecovering) return andThen(`,
    replace: `if (false) return andThen(`,
    parameters: { commands: 0, disks: "lost", order: "fifo", joins: true },
    property: "joined",
  },
  {
    id: "half-of-group",
    about: "Half of a group counts as its majority.",
    source: "Liskov and Cowling 2012, section 2.2",
    file: "../../../packages/core/src/viewstamped-replication/config.ts",
    find: `Math.floor(nodes.length / 2) + 1`,
    replace: `Math.ceil(nodes.length / 2)`,
    parameters: { order: "fifo" },
    property: "committedIsDurable",
  },
]);
