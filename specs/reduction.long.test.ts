/**
 * Models that the gate reduces have the counts of their manifests in full too. Mutants of all specs: a reduced search finds them as
 * a full one does, by traces of the same lengths, also together with symmetry.
 */

import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { run } from "@quorate/checker";
import type { RunResult, Spec } from "@quorate/checker";
import { listSpecs } from "@quorate/checker/src/catalog/catalog.ts";
import { loadMutants, loadSpec } from "@quorate/checker/src/catalog/load.ts";
import { setting } from "@quorate/checker/src/catalog/settings.ts";
import type { Cluster } from "@quorate/checker/src/cluster/cluster.ts";
import { judge } from "@quorate/checker/src/expectation.ts";
import { doJob, jobTitle, modelJobs, withOnly } from "@quorate/checker/src/gate/jobs.ts";
import { compileModules } from "@quorate/checker/src/mutants/compile.ts";
import { Linker } from "@quorate/checker/src/mutants/linker.ts";
import { loadMutantSpec } from "@quorate/checker/src/mutants/load-mutant.ts";
import type { Mutant } from "@quorate/checker/src/mutants/mutant.ts";
import { reasonAgainstPruning } from "@quorate/checker/src/reductions/obstacles.ts";
import { systemOf } from "@quorate/checker/src/subject.ts";
import { AsymmetryError } from "@quorate/checker/src/symmetry/asymmetry-error.ts";
import { symmetryReduction } from "@quorate/checker/src/symmetry/index.ts";
import { compareWithFull, searchInFull } from "@quorate/checker/src/testing/reduced.ts";
import { expect, test } from "vitest";

/** Guards are many, and found soon. The few that need larger searches would take longer than all others together. */
const STATES_MAX_FOR_GUARDS = 20_000;

/** Mutants with more states in their full search are compared without symmetry only, to save time. */
const STATES_MAX_FOR_SYMMETRY = 50_000;

type Subject = ReturnType<Spec["build"]>;

/** A comparison, by the reductions that were still on at the end of the search. */
type Compared = "reduced with symmetry" | "totality, reduced" | "other";

/** Comparisons that some mutant of a spec must have had. Without these, a search might only be compared with itself. */
const NEEDED: { readonly [spec: string]: readonly Compared[] } = {
  "paxos/single-decree": ["reduced with symmetry"],
  "raft/crash-recovery": ["reduced with symmetry"],
  "raft/election": ["reduced with symmetry", "totality, reduced"],
  "raft/replication": ["reduced with symmetry", "totality, reduced"],
  "multi-paxos/slots": ["totality, reduced"],
  "raft/snapshot": ["totality, reduced"],
};

const all = listSpecs(fileURLToPath(new URL(".", import.meta.url)));
const specs = all.filter(({ mutantsFile }) => existsSync(mutantsFile));
const modules = await compileModules(specs.map(({ specFile }) => specFile));
if (modules === null) throw new Error("The specs can't be compiled one by one.");
const linker = new Linker(modules);

test("models that the gate reduces have the counts of their manifests in full", async () => {
  let compared = 0;
  for (const files of all) {
    for (const job of await modelJobs(files, true)) {
      if (job.type !== "model" || job.setting.expect?.reduced === undefined) continue;
      const { result } = await doJob(job, () => {});
      expect(judge(result, job.setting.expect), jobTitle(job)).toEqual({ exitCode: 0, differences: [] });
      compared++;
    }
  }
  expect(compared).toBeGreaterThan(0);
});

test.each(specs)("mutants of $name", async (files) => {
  const original = await loadSpec(files);
  const compared: Compared[] = [];
  for (const mutant of await loadMutants(files)) {
    const { parameters } = setting(original, null, files.name, mutant.parameters);
    const spec = withOnly(await loadMutantSpec(files, mutant, linker), mutant.property);
    const build = (): Subject => spec.build(parameters);
    try {
      compared.push(...(await comparisonsOf(build, mutant)));
    } catch (error) {
      throw new Error(`Mutant ${mutant.id} differs`, { cause: error });
    }
  }
  expect(compared.length).toBeGreaterThan(0);
  expect(compared).toEqual(expect.arrayContaining([...(NEEDED[files.name] ?? [])]));
});

/** The comparisons that were made. @throws Error if two searches disagree */
async function comparisonsOf(build: () => Subject, { property, kind }: Mutant): Promise<readonly Compared[]> {
  const subject = build();
  const { eventually, leadsTo, alwaysPossible, symmetry } = subject.options;
  const isAboutRuns = [eventually, leadsTo, alwaysPossible].some((claims) => Object.keys(claims ?? {}).length > 0);
  const mayThrow = property === "totality";
  const statesMax = kind === "guard" && !mayThrow ? STATES_MAX_FOR_GUARDS : Number.POSITIVE_INFINITY;
  if (subject.kind === "cluster" && !isAboutRuns && !mayThrow) return clusterComparisons(subject, statesMax, false);
  const full = await run(build());
  expect(found(await run(build(), { reduce: true }))).toEqual(found(full));
  // `run` searches the first 10,000 states in full. A mutant that throws before its first state has no search to reduce.
  if (subject.kind === "cluster" && !isAboutRuns && full.distinct > 0)
    return clusterComparisons(subject, statesMax, true);
  if (subject.kind === "model" && symmetry !== undefined && full.distinct <= STATES_MAX_FOR_SYMMETRY) {
    const both = await run(build(), { reduce: "all" });
    if (!(both.failure?.error instanceof AsymmetryError)) expect(found(both)).toEqual(found(full));
  }
  return ["other"];
}

/** Compares one full search with a reduced one, and with one that also uses symmetry. Both are reduced from their first state on. */
function clusterComparisons(subject: Cluster, statesMax: number, mayThrow: boolean): readonly Compared[] {
  // If dead messages stay, as on links that keep the order, a search without symmetry would be compared with itself.
  const isPruned = reasonAgainstPruning(systemOf(subject)) === null;
  const isSymmetric = exchangesNames(subject);
  if (!isPruned && !isSymmetric) return ["other"];
  const full = searchInFull(subject, statesMax);
  if (full === null) return [];
  const reduced = isPruned ? compareWithFull(subject, full, { withSymmetry: false, mayThrow }) : null;
  const triesSymmetry = full.distinct <= STATES_MAX_FOR_SYMMETRY && isSymmetric;
  // Null also if the edit treats some node differently, so that the declaration is refused.
  const both = triesSymmetry ? compareWithFull(subject, full, { withSymmetry: true, mayThrow }) : null;
  return [
    mayThrow && reduced?.isReduced === true ? "totality, reduced" : "other",
    ...(both !== null && both.on.includes("symmetry") && both.on.length > 1
      ? (["reduced with symmetry"] as const)
      : []),
  ];
}

function exchangesNames(subject: Cluster): boolean {
  return subject.options.symmetry !== undefined && symmetryReduction(subject, systemOf(subject))?.obstacle === null;
}

function found({ verdict, properties }: RunResult): object {
  return { verdict, properties: properties.map(({ name, verdict: of, trace }) => [name, of, trace?.length]) };
}
