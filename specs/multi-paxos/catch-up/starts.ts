/** The states in which runs begin. In each, n2 lacks slots that n1 has. */

import { log, nodeId } from "@quorate/core";
import type { Durable, Entry, Members } from "@quorate/core/multi-paxos";
import { SNAPSHOT } from "../shared/properties.ts";
import { inNextEpoch, leads, longPhase, outside, restored } from "./properties.ts";
import type { Property } from "./properties.ts";

export type Start = {
  /** The disks of n1, n2 and so on; null for a node that joins. */
  readonly disks: readonly (Durable | null)[];
  /** The node with an election timer. */
  readonly candidate: string;
  /** The pairs of nodes without a link. */
  readonly cut: readonly (readonly [string, string])[];
  readonly sometimes: { readonly [name: string]: Property };
};

/** The commands that were broadcast before the run. */
export const EARLIER: readonly string[] = ["u", "v", "w"];

const command = (name: string, ballot = 1): Entry => ({ type: "command", ballot, command: name });
const members = (...nodes: readonly string[]): Members => ({ nodes: nodes.map(nodeId), learners: [] });

const [U, V, W] = [command("u"), command("v"), command("w")];
const HOLE: Entry = { type: "hole" };
const N3_LEAVES: Entry = { type: "configuration", ballot: 1, ...members("n1", "n2") };
/** The promise of a node that has just entered the second epoch. */
const NEXT_EPOCH = 2 ** 32;
const WITHOUT_N3: Start["cut"] = [
  ["n1", "n3"],
  ["n2", "n3"],
];

export const STARTS = {
  /** Only n3 knows that three slots are chosen, so n2 has to find them in the promise of n1. */
  "long promise": {
    disks: [disk([U, V, W]), disk([]), disk([U, V, W], 3)],
    candidate: "n2",
    cut: WITHOUT_N3,
    sometimes: { longPhase, leads },
  },
  /** The next leader has compacted the slot that n2 lacks. */
  follower: {
    disks: [compacted(disk([U], 1)), disk([]), disk([U], 1)],
    candidate: "n1",
    cut: WITHOUT_N3,
    sometimes: { restored },
  },
  /** Only n2 reaches a majority. It lacks the first slot, and has helped to choose the second. */
  candidate: {
    disks: [compacted(disk([U], 1)), disk([HOLE, V]), disk([U, V], 2), disk([U, V])],
    candidate: "n2",
    cut: [...WITHOUT_N3, ["n3", "n4"], ["n1", "n4"]],
    sometimes: { restored },
  },
  /** The same slots were followed by a change of the members, which n2 has missed too. */
  "late member": {
    disks: [{ ...disk([U, V, N3_LEAVES], 3), promised: NEXT_EPOCH }, disk([HOLE, V]), disk([U, HOLE, N3_LEAVES], 1)],
    candidate: "n2",
    cut: WITHOUT_N3,
    sometimes: { inNextEpoch },
  },
  /** The others have removed n2, which still has the proposals of its own ballot. */
  "removed member": {
    disks: [changedTo("n1", "n3"), { ...disk([command("u", 2), command("v", 2)]), promised: 2 }, changedTo("n1", "n3")],
    candidate: "n2",
    cut: WITHOUT_N3,
    sometimes: { outside },
  },
  /** The others have added n2, and can elect a leader without it. */
  "new member": {
    disks: [changedTo("n1", "n2", "n3"), null, changedTo("n1", "n2", "n3")],
    candidate: "n1",
    cut: [],
    sometimes: { inNextEpoch },
  },
} satisfies { readonly [name: string]: Start };

/** A disk after ballot 1, which n1 has led. */
function disk(entries: readonly Entry[], chosen = 0): Durable {
  return { promised: 1, chosen, log: log.append(log.emptyLog<Entry>(), entries), snapshot: null };
}

function compacted(durable: Durable): Durable {
  const { chosen: index } = durable;
  return { ...durable, log: log.dropThrough(durable.log, index), snapshot: { index, chunks: SNAPSHOT } };
}

/** A disk with a snapshot of the first slot, which has changed the members to `nodes`. */
function changedTo(...nodes: readonly string[]): Durable {
  const group = { epoch: 1, start: 1, ...members(...nodes) };
  return { promised: NEXT_EPOCH, chosen: 1, log: log.emptyLog(1), snapshot: { index: 1, chunks: SNAPSHOT, group } };
}
