/** The events before the search. Each prefix leaves a node behind, or messages in flight that later events have overtaken. */

import type { PrefixStep } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { ViewstampedReplication } from "@quorate/core/viewstamped-replication";
import { allBut, among, ofType, sentBy } from "../../shared/message-filters.ts";
import { names } from "../shared/nodes.ts";
import { SNAPSHOT } from "../shared/properties.ts";

type Steps = readonly PrefixStep<ViewstampedReplication>[];

export type Prefix = {
  readonly nodes: number;
  /** So many of them are not in the first group. */
  readonly joining: number;
  /** The node that has to catch up. */
  readonly behind: string;
  /** Whether a node loses its disk in each crash. */
  readonly losesDisk: boolean;
  readonly steps: Steps;
};

const view1: Steps = [{ node: "n1", timeout: "silence" }, { deliver: "all" }];

const replacedPrimary: Steps = [
  // In view 1, only n1 and n3 get x.
  ...view1,
  broadcast("n1", "x"),
  { deliver: among("n1", "n3") },
  { lose: "all" },
  // n2 begins view 2 without x, and orders w. Its messages to n1 are late.
  { node: "n2", timeout: "silence" },
  { deliver: among("n2", "n4", "n5"), until: ofType("startView") },
  broadcast("n2", "w"),
  { lose: ({ to, message }) => to !== "n1" || message.type === "startViewChange" },
  // n3 commits x in view 3, compacts it, and ends the epoch.
  { node: "n4", timeout: "silence" },
  { deliver: among("n3", "n4", "n5") },
  compact("n3", 1),
  reconfigure("n3", ["n1", "n3", "n4"]),
  { deliver: among("n3", "n4", "n5") },
  { lose: sentBy("n3", "n4", "n5") },
  { stop: "n4" },
  { stop: "n5" },
  { node: "n3", timeout: "heartbeat" },
];

const replacedView: Steps = [
  // Only n1 has x of view 1, and only n2 has v and w of view 2.
  ...view1,
  broadcast("n1", "x"),
  { node: "n2", timeout: "silence" },
  { deliver: among("n2", "n3", "n4"), until: ofType("startView") },
  broadcast("n2", "v", "w"),
  { lose: "all" },
  // n2 and n4 call for view 3, and their messages to its primary n3 are late.
  { node: "n4", timeout: "silence" },
  { deliver: among("n2", "n4") },
  // n4 commits x in view 4, and ends the epoch.
  { node: "n4", timeout: "silence" },
  { deliver: among("n1", "n4", "n5") },
  reconfigure("n4", names(5)),
  { deliver: among("n1", "n4", "n5") },
  { lose: allBut("doViewChange") },
  { lose: sentBy("n1", "n5") },
  { stop: "n1" },
  { stop: "n5" },
  { node: "n4", timeout: "heartbeat" },
  { lose: ({ to }) => to === "n2" },
];

const lostDisk: Steps = [
  // n3 asks for the empty log before it hears that view 1 has begun. The answer is late.
  { node: "n1", timeout: "silence" },
  { deliver: among("n1", "n2") },
  { node: "n1", timeout: "heartbeat" },
  { deliver: ofType("commit") },
  { deliver: allBut("newState") },
  // n1 and n3 commit x, and n3 loses its disk.
  broadcast("n1", "x"),
  { deliver: ({ to, message }) => to !== "n2" && message.type !== "newState" },
  { lose: allBut("newState") },
  { restart: "n3" },
];

const twoLostDisks: Steps = [
  // n3 recovers. It asks for everything twice, and the second answers are late.
  ...view1,
  { restart: "n3" },
  { deliver: ofType("recovery") },
  { node: "n3", timeout: "heartbeat" },
  { deliver: "all", until: ofType("recovery") },
  { deliver: sentBy("n3") },
  { node: "n3", request: { type: "reportLoss", node: nodeId("n1") } },
  { deliver: allBut("recoveryResponse"), until: ofType("getState") },
  { deliver: sentBy("n3") },
  // n1 and n3 commit x, and n3 loses its next disk.
  broadcast("n1", "x"),
  { lose: ({ to }) => to === "n2" },
  { deliver: ofType("prepare") },
  { deliver: ofType("prepareOk") },
  { lose: ofType("commit") },
  { restart: "n3" },
];

/** The others commit x and remove n1, so n2 is the first in turn. It has missed all that, and lost its disk. */
const lostEpoch: Steps = [
  ...view1,
  broadcast("n1", "x"),
  reconfigure("n1", ["n2", "n3"]),
  { deliver: among("n1", "n3") },
  { lose: "all" },
  { node: "n3", timeout: "silence" },
  { lose: "all" },
  { restart: "n2" },
  { node: "n1", timeout: "heartbeat" },
];

const endedEpoch: Steps = [
  // n1 ends the epoch, which n2 and n3 don't learn, and commits x with n4.
  ...view1,
  reconfigure("n1", ["n1", "n4", "n5"]),
  { deliver: allBut("prepareOk") },
  { deliver: ({ to }) => to === "n1" || to === "n4" },
  broadcast("n1", "x"),
  { deliver: among("n1", "n4") },
  { lose: "all" },
  // n1 loses its disk. n2 and n3 answer it in another view of the old epoch, and then end that epoch too.
  { node: "n2", timeout: "silence" },
  { deliver: among("n2", "n3"), until: ofType("prepareOk") },
  { restart: "n1" },
  { deliver: allBut("prepareOk") },
  { deliver: among("n1", "n2", "n3", "n5") },
  // n5 goes on alone, until the next view is the one that n1 has led.
  { node: "n5", timeout: "silence" },
  { node: "n5", timeout: "silence" },
  { lose: "all" },
  { stop: "n2" },
  { stop: "n3" },
];

const twoRecoveries: Steps = [
  // n3 calls for view 2, and loses its disk. Its calls are late, and so is the answer of n4.
  ...view1,
  { node: "n3", timeout: "silence" },
  { lose: ({ to }) => to === "n1" || to === "n5" },
  { restart: "n3" },
  { deliver: ({ to, message }) => to === "n4" && message.type === "recovery" },
  // n4 loses its disk too, and with it the number of n3's disk.
  { restart: "n4" },
  { deliver: among("n1", "n2", "n4", "n5") },
  // n1 and n5 answer n3, and need it to commit x.
  { deliver: ({ to }) => to === "n1" || to === "n5" },
  broadcast("n1", "x"),
  { deliver: among("n1", "n5") },
  { lose: ({ to, message }) => message.type === "prepare" || (to === "n3" && message.type === "recovery") },
  { stop: "n5" },
];

/** n1 is asked for a second group before the first one is committed. Its messages to n3 are late. */
const twoChanges: Steps = [
  ...view1,
  broadcast("n1", "x"),
  reconfigure("n1", ["n3"]),
  reconfigure("n1", ["n1"]),
  { deliver: among("n1", "n2") },
];

/** n3 has missed x, y and what is `further`. It asks twice, and gets the chunks of two snapshots. */
function twoSnapshots(further: Steps): Steps {
  const asks: Steps = [{ node: "n1", timeout: "heartbeat" }, { deliver: allBut("newSnapshot") }];
  return [
    ...view1,
    broadcast("n1", "x", "y"),
    ...further,
    { deliver: among("n1", "n2") },
    { lose: "all" },
    compact("n1", 1),
    ...asks,
    compact("n1", 2),
    ...asks,
  ];
}

/** n1 commits x and a second operation with n3, which does not learn that. Only x is compacted. */
function acknowledged(second: Steps[number]): Steps {
  return [
    ...view1,
    broadcast("n1", "x"),
    second,
    { deliver: ({ to, message }) => to !== "n2" && message.type !== "prepareOk" },
    { deliver: ofType("prepareOk") },
    { lose: "all" },
    compact("n1", 1),
  ];
}

/** n1 begins view 4, and n3 hears of that only by a heartbeat. */
const view4: Steps = [
  { node: "n3", timeout: "silence" },
  { node: "n3", timeout: "silence" },
  { lose: "all" },
  { node: "n3", timeout: "silence" },
  { deliver: ofType("doViewChange") },
  { lose: "all" },
];

const sameGroup = reconfigure("n1", names(3));
const heartbeat: Steps = [{ node: "n1", timeout: "heartbeat" }, { lose: ({ to }) => to === "n2" }];

const askedTwice: Steps = [
  // n1 and n3 commit x in the next epoch. Only n1 knows that, and n2 has missed everything.
  ...view1,
  sameGroup,
  { deliver: among("n1", "n3") },
  broadcast("n1", "x"),
  { deliver: among("n1", "n3"), until: ofType("commit") },
  { lose: "all" },
  // n2 is the next primary, and asks n3 twice for the end of its epoch.
  { stop: "n1" },
  { node: "n3", timeout: "silence" },
  { deliver: ofType("doViewChange") },
  { node: "n2", request: { type: "reportLoss", node: nodeId("n3") } },
];

const usual = { nodes: 3, joining: 0, behind: "n3", losesDisk: false };

export const PREFIXES = {
  "replaced primary": { ...usual, nodes: 5, behind: "n1", steps: replacedPrimary },
  "replaced view": { ...usual, nodes: 5, steps: replacedView },
  "lost disk": { ...usual, losesDisk: true, steps: lostDisk },
  "lost disk and epoch": { ...usual, behind: "n2", losesDisk: true, steps: lostEpoch },
  "two lost disks": { ...usual, losesDisk: true, steps: twoLostDisks },
  "ended epoch": { nodes: 5, joining: 2, behind: "n5", losesDisk: true, steps: endedEpoch },
  "two recoveries": { ...usual, nodes: 5, losesDisk: true, steps: twoRecoveries },
  "two snapshots": { ...usual, steps: twoSnapshots([]) },
  "two snapshots and epoch": { ...usual, steps: twoSnapshots([sameGroup]) },
  "longer log": { ...usual, steps: [...acknowledged(broadcast("n1", "y")), ...view4, ...heartbeat] },
  "longer log and epoch": { ...usual, steps: [...acknowledged(sameGroup), ...heartbeat] },
  "two changes": { ...usual, steps: twoChanges },
  "asked twice": { ...usual, behind: "n2", steps: askedTwice },
} satisfies { readonly [name: string]: Prefix };

function broadcast(node: string, ...commands: readonly string[]): Steps[number] {
  return { node, request: { type: "broadcast", commands } };
}

function compact(node: string, index: number): Steps[number] {
  return { node, request: { type: "compact", index, chunks: SNAPSHOT } };
}

function reconfigure(node: string, group: readonly string[]): Steps[number] {
  return { node, request: { type: "reconfigure", nodes: group.map(nodeId) } };
}
