/** Short runs of the harness for its tests. */

import { protocolNames } from "@quorate/node";
import { needsOf, seekBugs } from "../bugs.ts";
import { CLIENT_NAMES } from "../clients/index.ts";
import type { ClientName } from "../clients/index.ts";
import type { Judge } from "../judges.ts";
import { MACHINE } from "../options.ts";
import { PLANTS } from "../plants.ts";
import type { PlantName } from "../plants.ts";
import type { Report } from "../report.ts";
import { run } from "../run.ts";
import type { RunOptions } from "../run.ts";
import { FAULT_NAMES } from "../schedule.ts";
import type { Fault, FaultName } from "../schedule.ts";

/** Printed if a test fails: `npm run faults -- --seed N` repeats the schedule. */
export const seed: number = Date.now() % 1_000_000;

const OPTIONS: Omit<RunOptions, "note"> = {
  seed,
  size: 3,
  protocol: protocolNames[0] ?? "",
  seconds: 8,
  isWhole: true,
  clients: 6,
  keys: 4,
  load: CLIENT_NAMES,
  faults: [],
  script: [],
  snapshotCount: 200,
  memory: "usual",
  plants: [],
};

/** Faults that need a Debian package. If QUORATE_TEST_PACKAGES is "required", as in `.ci/run`, they fail without it. */
const REQUIRED: readonly FaultName[] =
  process.env["QUORATE_TEST_PACKAGES"] === "required" ? ["clock", "power", "slowDisk"] : [];

/** The faults that this machine allows. Each of the others is reported once. */
export const possible: readonly FaultName[] = FAULT_NAMES.filter((name) => {
  const complaint = MACHINE[name]?.() ?? null;
  if (complaint === null || REQUIRED.includes(name)) return true;
  console.warn(`Tests with the fault ${name} are skipped: ${complaint}`);
  return false;
});

export function runShortly(faults: readonly FaultName[]): Promise<Report> {
  return noted((options) => run({ ...options, faults }));
}

/** A run with a protocol, in which these faults happen one after the other. */
export function runProtocol(protocol: string, script: readonly Fault[], load: readonly ClientName[]): Promise<Report> {
  const faults = FAULT_NAMES.filter((name) => script.some(({ type }) => type === name));
  return noted((options) => run({ ...options, protocol, faults, script, load, clients: 3 }));
}

export function areFindable(names: readonly PlantName[]): boolean {
  return needsOf(names.map((name) => PLANTS[name])).every((fault) => possible.includes(fault));
}

/** Resolves with the checks that should have found one of these bugs, and did not; and with what happened, for a failed test. */
export function seekAll(
  names: readonly PlantName[],
): Promise<{ readonly missing: readonly Judge[]; readonly story: string }> {
  const plants = names.map((name) => PLANTS[name]);
  return noted(async (options, story) => ({ missing: await seekBugs(plants, options), story: story() }));
}

/** Tells what happened before an error. */
async function noted<T>(act: (options: RunOptions, story: () => string) => Promise<T>): Promise<T> {
  const notes: string[] = [`seed ${seed}`];
  const story = (): string => notes.join("\n");
  try {
    return await act({ ...OPTIONS, note: (what) => notes.push(what) }, story);
  } catch (error) {
    throw new Error(story(), { cause: error });
  }
}
