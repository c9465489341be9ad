/** Mutants of specs that declare a symmetry: a search reduced by it finds them as a full one does, or refuses the symmetry. */

import { fileURLToPath } from "node:url";
import { run } from "@quorate/checker";
import type { RunResult } from "@quorate/checker";
import { select } from "@quorate/checker/src/catalog/catalog.ts";
import { loadMutants, loadSpec } from "@quorate/checker/src/catalog/load.ts";
import { setting } from "@quorate/checker/src/catalog/settings.ts";
import { withOnly } from "@quorate/checker/src/gate/jobs.ts";
import { compileModules } from "@quorate/checker/src/mutants/compile.ts";
import { Linker } from "@quorate/checker/src/mutants/linker.ts";
import { loadMutantSpec } from "@quorate/checker/src/mutants/load-mutant.ts";
import { expect, test } from "vitest";

const SPECS = ["raft/election", "raft/crash-recovery", "raft/replication", "paxos/single-decree"];
/** Larger searches take too long here. */
const STATES_MAX = 20_000;

const found = ({ verdict, properties }: RunResult): object => ({
  verdict,
  broken: properties.flatMap(({ name, verdict: of, trace }) => (of === "violated" ? [[name, trace?.length]] : [])),
});

test.each(SPECS)("mutants of %s", async (name) => {
  const [selection] = select(name, () => fileURLToPath(new URL("../../../specs", import.meta.url)));
  if (selection === undefined) throw new Error(`The spec ${name} was not found.`);
  const { files } = selection;
  const original = await loadSpec(files);
  const modules = await compileModules([files.specFile]);
  const linker = modules === null ? null : new Linker(modules);
  let compared = 0;
  for (const mutant of await loadMutants(files)) {
    const { parameters } = setting(original, null, name, mutant.parameters);
    const spec = withOnly(await loadMutantSpec(files, mutant, linker), mutant.property);
    const full = await run(spec.build(parameters), { statesMax: STATES_MAX });
    if (full.limit !== null) continue;
    const reduced = await run(spec.build(parameters), { reduce: "symmetry" });
    // Some bugs are that a node treats one name differently.
    if (reduced.failure?.error.name === "AsymmetryError") continue;
    expect(found(reduced), `mutant ${mutant.id}`).toEqual(found(full));
    compared++;
  }
  expect(compared).toBeGreaterThan(0);
});
