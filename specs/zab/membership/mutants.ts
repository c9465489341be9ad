import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

const configuration = "../../../packages/core/src/zab/configuration.ts";
const follower = "../../../packages/core/src/zab/follower.ts";
const reconfiguration = "../../../packages/core/src/zab/reconfiguration.ts";
const paper = "Shraer, Reed, Malkhi and Junqueira 2012";

export default mutants([
  {
    id: "new-alone",
    about: "The new voters commit a change without a majority of the old ones, which then elect a leader of their own.",
    source: `${paper}: a change needs quorums of both configurations`,
    file: configuration,
    find: `isMajority(voters, nodes) && (oldVoters.length === 0 || isMajority(oldVoters, nodes))`,
    replace: `isMajority(voters, nodes)`,
    parameters: { scenario: "one-of-three", silences: 2, order: "fifo" },
    property: "leaderCompleteness",
  },
  {
    id: "old-alone",
    about: "The old voters need no majority of the new ones, and elect a leader after they were released.",
    source: `${paper}: a change needs quorums of both configurations`,
    file: configuration,
    find: `isMajority(voters, nodes) && (oldVoters.length === 0 || isMajority(oldVoters, nodes))`,
    replace: `isMajority(oldVoters.length === 0 ? voters : oldVoters, nodes)`,
    parameters: { scenario: "one-of-three", silences: 2, order: "fifo" },
    property: "leaderCompleteness",
  },
  {
    id: "observer-counted",
    about: "An observer's disk counts towards a majority of the voters.",
    source: "ZooKeeper's observers, which do not vote",
    file: configuration,
    find: `nodes.filter((node) => voters.includes(node)).length`,
    replace: `nodes.length`,
    parameters: { order: "fifo" },
    property: "committedIsDurable",
  },
  {
    id: "leader-stays",
    about: "A leader that has lost its vote does not let another node take over.",
    source: `${paper}: a leader that is not in the next configuration hands over`,
    file: reconfiguration,
    find: `next === undefined ? unchanged(state) : handOver(config, state, leader, next.node)`,
    replace: `next === undefined ? unchanged(state) : unchanged(state)`,
    parameters: { scenario: "replace-leader", order: "fifo" },
    property: "handedOver",
  },
  {
    id: "snapshot-without-members",
    about: "A follower stores a snapshot without its configuration.",
    source: "Ongaro and Ousterhout 2014, section 7",
    file: follower,
    find: `chunks, ...(configuration === undefined ? {} : { configuration }) }`,
    replace: `chunks }`,
    parameters: { compacted: 1, commands: 0, order: "fifo" },
    property: "snapshotsKeepMembers",
  },
  ...guardMutants,
]);
