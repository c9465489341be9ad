import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import type { SpecFiles } from "../catalog/catalog.ts";
import { EXIT } from "../exit.ts";
import { model, value } from "../model/model.ts";
import type { Mutant } from "../mutants/mutant.ts";
import { run, SubjectError } from "../run.ts";
import type { RunLimits, RunResult } from "../run.ts";
import { spec } from "../spec.ts";
import type { ParameterValues } from "../spec.ts";
import { briefly, catchOf, countsOf, doJob, withOnly } from "./jobs.ts";

const folder = join(dirname(fileURLToPath(import.meta.url)), "../cli/fixtures");

const files: SpecFiles = {
  name: "counter",
  specFile: join(folder, "counter.ts"),
  manifestFile: join(folder, "counter.manifest.json"),
  mutantsFile: join(folder, "mutants.ts"),
};

const TOO_FAR: Mutant = {
  id: "too-far",
  about: "It counts one too far.",
  source: "made up",
  file: "counter.ts",
  find: "counter < max ?",
  replace: "counter <= max ?",
  parameters: {},
  property: "isSmall",
};

/** Lets the counter count one too far, and returns whether `isSmall` breaks as soon without that edit. */
async function breaksUnedited(parameters: ParameterValues): Promise<boolean> {
  const mutant = { ...TOO_FAR, parameters };
  const job = await doJob({ type: "mutant", files, mutant }, () => {});
  expect(job.result.verdict).toBe("violated");
  return job.breaksUnedited;
}

test("the size of a reduced model is that of its reduced search", () => {
  const reduced = { distinct: 20, generated: 30, depth: 4 };
  const counts = { verdict: "holds", distinct: 2_000, generated: 3_000, depth: 4, reduced } as const;
  const job = { type: "model", files, setting: { model: "wide", parameters: {}, expect: counts } } as const;
  expect([true, false].map((reduce) => countsOf({ ...job, reduce })?.generated)).toEqual([30, 3_000]);
});

test("a mutant is valid if its property holds without the edit", async () => {
  expect(await breaksUnedited({ max: 3, small: 4 })).toBe(false);
});

test("a mutant is not valid if its property breaks without the edit too", async () => {
  expect(await breaksUnedited({ max: 3, small: 2 })).toBe(true);
});

/** The searches of a mutant's job. `first` is added to the result of the mutant's own one, and `later` to the limits of the others. */
async function searchesOf(
  mutant: Partial<Mutant>,
  first: Partial<RunResult> = {},
  later: RunLimits = {},
): Promise<readonly string[]> {
  const searches: string[] = [];
  const noting: typeof run = async (subject, limits) => {
    const { isBrief, checksPurity, depthMax } = limits ?? {};
    expect(isBrief).toBe(true);
    searches.push(`${checksPurity === false ? "quick" : "usual"}${depthMax === undefined ? "" : ` to ${depthMax}`}`);
    if (searches.length > 1) return await run(subject, { ...limits, ...later });
    return { ...(await run(subject, limits)), ...first };
  };
  const engine = { run: noting, SubjectError };
  const job = briefly({ type: "mutant", files, mutant: { ...TOO_FAR, ...mutant } });
  await doJob(job, () => {}, { cluster: engine, model: engine });
  return searches;
}

test("the spec is searched quickly without the edit, and as usual if that finds anything", async () => {
  const parameters = { max: 3, small: 4 };
  expect(await searchesOf({ parameters })).toEqual(["usual", "quick to 4"]);
  expect(await searchesOf({ parameters: { small: 2 } })).toEqual(["usual", "quick to 2", "usual to 2"]);
  // The quick search does not report this observer as unread.
  expect(await searchesOf({ parameters }, { unreadHistories: ["x"] })).toEqual(["usual", "quick to 4", "usual to 4"]);
});

test("a mutant does not count if a limit ends the search without its edit early", async () => {
  await expect(searchesOf({ parameters: { max: 3, small: 4 } }, {}, { statesMax: 2 })).rejects.toMatchObject({
    exitCode: EXIT.incomplete,
    message: expect.stringContaining("the search without its edit was stopped (max-states)"),
  });
});

test("a mutant has not survived if a limit ends its own search early", async () => {
  const stopped = { verdict: "incomplete", limit: "memory", fullHeap: "The heap is full." } as const;
  await expect(searchesOf({ parameters: { max: 3, small: 9 } }, stopped)).rejects.toMatchObject({
    exitCode: EXIT.incomplete,
    message: expect.stringMatching(/is not caught, but its search was stopped \(memory\).* The heap is full\./),
  });
});

test("a search without a limit on depth, or for a step that throws, is never a quick one", async () => {
  const stuck = { replace: "counter < 0 ?", property: "atGoal", parameters: { goal: 1 } };
  expect(await searchesOf(stuck)).toEqual(["usual", "usual"]);
  const throwing = { replace: 'JSON.parse("{") ?', property: "totality" };
  expect(await searchesOf(throwing)).toEqual(["usual", "usual to 1"]);
});

test("a search for deadlocks alone accepts the ends that a quiescent property describes", async () => {
  const ending = (quiescent: { readonly [name: string]: () => boolean }) =>
    spec({
      about: "It ends at once.",
      parameters: {},
      build: () => model({ n: value<number>(0) }, { actions: () => ({}), quiescent }),
    });
  const verdictOf = async (whole: ReturnType<typeof ending>) =>
    (await run(withOnly(whole, "deadlock").build({}))).verdict;
  expect([await verdictOf(ending({})), await verdictOf(ending({ done: () => false }))]).toEqual(["violated", "holds"]);
});

test.each(["ends", "deadlock"])(
  "a mutant of deadlock is not caught because the quiescent property %s is unreached",
  async (name) => {
    const endless = spec({
      about: "It never ends.",
      build: () =>
        model(
          { n: value<number>(0) },
          { actions: (action) => ({ flip: action(({ n }) => ({ n: 1 - n })) }), quiescent: { [name]: () => true } },
        ),
    });
    const result = await run(withOnly(endless, "deadlock").build({}));
    expect(catchOf({ ...TOO_FAR, property: "deadlock" }, result)).toBeNull();
  },
);
