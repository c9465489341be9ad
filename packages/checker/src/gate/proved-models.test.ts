import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import type { RunLimits } from "../run.ts";
import type { Job } from "./jobs.ts";
import { isProved, ProvedModels } from "./proved-models.ts";
import type { ProvedModel } from "./proved-models.ts";

const files = { name: "count", specFile: "/count/spec.ts", manifestFile: "", mutantsFile: "" };
const expected: Job = { type: "model", files, setting: { model: "a", parameters: {}, expect: null }, reduce: false };
const mutant = { id: "1", about: "", source: "", file: "", find: "", replace: "", parameters: {}, property: "small" };

const counter = model(
  { count: value(0) },
  {
    actions: (action) => ({ up: action(({ count }) => (count < 3 ? { count: count + 1 } : undefined)) }),
    always: { small: ({ count }) => count < 4 },
    deadlock: "allowed",
    sometimes: { full: ({ count }) => count === 3, never: ({ count }) => count > 3 },
  },
);

/** What the mutants of the same spec are told after a model's run. */
async function provedBy(limits: RunLimits): Promise<readonly ProvedModel[]> {
  const proved = new ProvedModels();
  const result = await run(counter, limits);
  proved.add(expected, { parameters: { max: 3, order: "fifo" }, result, breaksUnedited: false });
  expect(proved.of({ type: "mutant", files: { ...files, specFile: "/other/spec.ts" }, mutant })).toEqual([]);
  return proved.of({ type: "mutant", files, mutant });
}

test("a model proves the properties that hold, for its own parameters", async () => {
  const proved = await provedBy({});
  expect(isProved(proved, { order: "fifo", max: 3 }, "small")).toBe(true);
  expect(isProved(proved, { order: "fifo", max: 3 }, "full")).toBe(true);
  expect(isProved(proved, { order: "fifo", max: 3 }, "never")).toBe(false);
  expect(isProved(proved, { order: "fifo", max: 4 }, "small")).toBe(false);
});

test("a search that was cut short proves nothing", async () => {
  expect(await provedBy({ statesMax: 3 })).toEqual([]);
});

test("a name is not proved if another property of that name fails", async () => {
  const proved = new ProvedModels();
  const twice = { ...counter, options: { ...counter.options, sometimes: { small: () => false } } };
  proved.add(expected, { parameters: {}, result: await run(twice), breaksUnedited: false });
  expect(isProved(proved.of({ type: "mutant", files, mutant }), {}, "small")).toBe(false);
});

test("a property of whole runs that is violated is not proved, although all states were seen", async () => {
  const proved = new ProvedModels();
  const options = { ...counter.options, fairness: "weak", eventually: { ends: () => false } } as const;
  proved.add(expected, { parameters: {}, result: await run({ ...counter, options }), breaksUnedited: false });
  const models = proved.of({ type: "mutant", files, mutant });
  expect([isProved(models, {}, "small"), isProved(models, {}, "ends")]).toEqual([true, false]);
});
