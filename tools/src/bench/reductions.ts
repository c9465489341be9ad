/** Measures what all reductions together save. */

import { cpuUsage, resourceUsage, stderr } from "node:process";
import { run } from "@quorate/checker";
import type { Cluster } from "@quorate/checker";
import type { Explorer } from "@quorate/checker/src/engine/explorer.ts";
import { Reduction } from "@quorate/checker/src/reductions/reduction.ts";
import { systemOf } from "@quorate/checker/src/subject.ts";
import { symmetryReduction } from "@quorate/checker/src/symmetry/index.ts";
import { count, print, row } from "./print.ts";
import { modelOf } from "./search-of.ts";

const MODELS = [
  "raft/election:three-candidates",
  "raft/crash-recovery:synchronous",
  "paxos/single-decree:crash",
  "raft/crash-recovery:two-commands",
  "raft/replication:three-candidates",
];
const LARGEST = "raft/crash-recovery:three-terms-two-commands";

/** The search in full ends after so many states. `quorate-check run` explores small models in full, which is faster. */
const FULL_FIRST = 100;
/** So many states are expanded at a time. */
const SLICE = 500;
const PROGRESS_MILLISECONDS = 10_000;

/** @returns whether all models hold, as their manifests say */
export async function benchReductions(): Promise<boolean> {
  print(
    "\nReductions: the states of a model by its manifest, those found with dead messages, shortcuts and symmetry, and the",
  );
  print("expanded ones among them; seconds of processor time\n");
  print(row(["states", "found", "factor", "expanded", "seconds"]));
  let isRight = true;
  for (const word of MODELS) {
    const { subject, expect } = await modelOf(word);
    const before = cpuUsage();
    const { distinct, expanded, holds } = exploreReduced(subject() as Cluster);
    const seconds = (cpuUsage(before).user / 1e6).toFixed(2);
    const states = expect?.distinct;
    const factor = states === undefined ? "?" : (states / distinct).toFixed(0);
    print(
      `${row([states === undefined ? "?" : count(states), count(distinct), factor, count(expanded), seconds])}  ${word}`,
    );
    isRight &&= holds;
  }
  return isRight;
}

function exploreReduced(subject: Cluster): {
  readonly distinct: number;
  readonly expanded: number;
  readonly holds: boolean;
} {
  const system = systemOf(subject);
  const reduction = new Reduction(system, {}, symmetryReduction(subject, system), false, FULL_FIRST);
  let explorer: Explorer = reduction.begin();
  while (!explorer.done) {
    explorer.advance(SLICE);
    explorer = reduction.follow(explorer);
  }
  const { ending, reached } = reduction.findings(explorer);
  const holds = ending === null && system.sometimes.every(({ name }) => reached.has(name));
  return { distinct: explorer.distinct, expanded: explorer.distinct - reduction.coveredStates, holds };
}

/** Explores a model that is too large for a full search, and prints its progress. @returns whether it holds */
export async function benchLargest(): Promise<boolean> {
  print(`\nToo large for a full search: ${LARGEST}, with --reduce --symmetry\n`);
  const { subject } = await modelOf(LARGEST);
  let last = performance.now();
  const result = await run(subject(), { reduce: "all" }, ({ distinct, queued, depth, seconds }) => {
    if (performance.now() - last < PROGRESS_MILLISECONDS) return;
    last = performance.now();
    stderr.write(`${count(distinct)} found, ${count(queued)} queued, depth ${depth}, ${seconds.toFixed(0)} s\n`);
  });
  print(row(["found", "transitions", "depth", "seconds", "peak MiB", "verdict"]));
  const { distinct, generated, depth, seconds, verdict } = result;
  const peak = count(Math.round(resourceUsage().maxRSS / 1024));
  print(row([count(distinct), count(generated), String(depth), seconds.toFixed(0), peak, verdict]));
  return verdict === "holds";
}
