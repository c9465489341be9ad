/** The events before the search. After each prefix, n1 lacks the chosen command x. */

import type { PrefixStep } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { MultiPaxos } from "@quorate/core/multi-paxos";
import { among, sentBy } from "../../shared/message-filters.ts";
import { SNAPSHOT } from "../shared/properties.ts";

type Steps = readonly PrefixStep<MultiPaxos>[];

const replacedCandidate: Steps = [
  // At ballot 1, only n1 accepts v and w.
  { node: "n1", timeout: "election" },
  { deliver: "all" },
  { node: "n1", request: { type: "broadcast", commands: ["v", "w"] } },
  { lose: "all" },
  // At ballot 2, n2 gets the promise of n4. Its other messages are late.
  { node: "n2", timeout: "silence" },
  { node: "n2", timeout: "election" },
  { deliver: among("n2", "n4") },
  // At ballot 3, x is chosen, and the epoch ends.
  { node: "n3", timeout: "silence" },
  { node: "n3", timeout: "election" },
  { deliver: among("n3", "n4", "n5") },
  { node: "n3", request: { type: "broadcast", commands: ["x"] } },
  { node: "n3", request: { type: "reconfigure", nodes: ["n1", "n3", "n4"].map(nodeId), learners: [] } },
  { deliver: among("n3", "n4", "n5") },
  { lose: sentBy("n3", "n4", "n5") },
  { stop: "n4" },
  { stop: "n5" },
  { lose: ({ to }) => to === "n3" },
  { node: "n3", timeout: "heartbeat" },
];

const lateProposals: Steps = [
  // n2 and n3 choose x and y. The proposals to n1 are late.
  { node: "n2", timeout: "election" },
  { deliver: "all" },
  { node: "n2", request: { type: "broadcast", commands: ["x", "y"] } },
  { deliver: among("n2", "n3") },
  // n2 compacts x, and takes the proposals for lost.
  { node: "n2", request: { type: "compact", index: 1, chunks: SNAPSHOT } },
  { node: "n2", request: { type: "reportLoss", node: nodeId("n1") } },
];

export const PREFIXES = {
  "replaced candidate": { nodes: 5, steps: replacedCandidate },
  "late proposals": { nodes: 3, steps: lateProposals },
} satisfies { readonly [name: string]: { readonly nodes: number; readonly steps: Steps } };
