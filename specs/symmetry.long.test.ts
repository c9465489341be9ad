/** Specs that declare a symmetry: a search reduced by it has the counts of the full one, which the manifests contain. */

import { readFileSync } from "node:fs";
import { run } from "@quorate/checker";
import type { RunResult, Spec } from "@quorate/checker";
import { expect, test } from "vitest";
import singleDecree from "./paxos/single-decree/spec.ts";
import crashRecovery from "./raft/crash-recovery/spec.ts";
import election from "./raft/election/spec.ts";
import replication from "./raft/replication/spec.ts";
import bcastByz from "./reference/bcast-byz/spec.ts";
import consensus from "./reference/consensus/spec.ts";
import referencePaxos from "./reference/paxos/spec.ts";
import transactionCommit from "./reference/transaction-commit/spec.ts";
import twoPhaseCommit from "./reference/two-phase-commit/spec.ts";
import withBackup from "./reference/two-phase-commit-with-backup/spec.ts";
import voting from "./reference/voting/spec.ts";

const SPECS: { readonly [name: string]: Spec } = {
  "paxos/single-decree": singleDecree,
  "raft/crash-recovery": crashRecovery,
  "raft/election": election,
  "raft/replication": replication,
  "reference/bcast-byz": bcastByz,
  "reference/consensus": consensus,
  "reference/paxos": referencePaxos,
  "reference/transaction-commit": transactionCommit,
  "reference/two-phase-commit": twoPhaseCommit,
  "reference/two-phase-commit-with-backup": withBackup,
  "reference/voting": voting,
};

/** Larger models take too long here. */
const STATES_MAX = 30_000;

/** Models in which names must really be exchanged. In some others, no two nodes are alike. */
const REDUCED: readonly string[] = [
  "raft/crash-recovery:one-leader",
  "raft/election:race",
  "raft/election:three-candidates",
  "raft/replication:member",
  "reference/bcast-byz:4-processes",
  "reference/consensus:3-values",
  "reference/paxos:tiny",
  "reference/transaction-commit:3-managers",
  "reference/two-phase-commit:3-managers",
  "reference/two-phase-commit-with-backup:3-managers",
  "reference/voting:3-ballots",
];

interface Manifest {
  readonly models: {
    readonly [name: string]: {
      readonly parameters: Parameters<Spec["build"]>[0];
      readonly expect?: { readonly verdict: string; readonly distinct?: number; readonly generated?: number };
    };
  };
}

const models = Object.entries(SPECS).flatMap(([name, spec]) => {
  const manifest = JSON.parse(readFileSync(new URL(`${name}/manifest.json`, import.meta.url), "utf8")) as Manifest;
  return Object.entries(manifest.models).flatMap(([model, { parameters, expect: due }]) =>
    due === undefined || (due.distinct ?? 0) > STATES_MAX ? [] : [{ name, model, spec, parameters, due }],
  );
});

test("each spec has a model that must be reduced, and all of these are run", () => {
  const named = models.filter(({ name, model }) => REDUCED.includes(`${name}:${model}`));
  expect(named).toHaveLength(REDUCED.length);
  // Paxos has its own test below.
  expect(new Set([...named.map(({ name }) => name), "paxos/single-decree"])).toEqual(new Set(Object.keys(SPECS)));
});

test.each(models)("$name:$model", async ({ name, model, spec, parameters, due }) => {
  const result = await run(built(spec, parameters), { reduce: "symmetry" });
  const { verdict, distinct, generated, depth } = result;
  expect(result.failure?.error.message).toBeUndefined();
  expect({ verdict, distinct, generated, depth }).toMatchObject(
    due.verdict === "holds" ? due : { verdict: due.verdict },
  );
  if (REDUCED.includes(`${name}:${model}`)) expectReduced(result);
});

// No small model of its manifest has two nodes that are alike.
test.each([
  { alike: "acceptors", learners: 0 },
  { alike: "learners", learners: 2 },
])("paxos/single-decree with one proposer and two $alike that are alike", async ({ learners }) => {
  const parameters = { proposers: 1, rounds: 1, learners };
  const { verdict, distinct, generated, depth } = await run(built(singleDecree, parameters));
  const result = await run(built(singleDecree, parameters), { reduce: "symmetry" });
  expect(result).toMatchObject({ verdict, distinct, generated, depth, failure: null });
  expectReduced(result);
});

function built(spec: Spec, parameters: Parameters<Spec["build"]>[0]): ReturnType<Spec["build"]> {
  const defaults = Object.fromEntries(Object.entries(spec.parameters).map(([key, one]) => [key, one.default]));
  return spec.build({ ...defaults, ...parameters });
}

function expectReduced({ reduction, outdegrees, distinct }: RunResult): void {
  expect(reduction).toMatchObject({ on: ["symmetry"], off: [] });
  // The counts are those of the full search, but only a state that was explored has an outdegree.
  const explored = outdegrees.reduce((sum, states) => sum + states, 0);
  expect(explored).toBeGreaterThan(0);
  expect(explored).toBeLessThan(distinct);
}
