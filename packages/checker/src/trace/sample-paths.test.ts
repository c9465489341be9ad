import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { Explorer } from "../engine/explorer.ts";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { randomModel } from "../testing/random-model.ts";
import { areAlike, hasPaths, samplePathsOf } from "./sample-paths.ts";

/** Words of up to eight letters. The state has a word's number in a table, which each call of this function begins again. */
function numberedWords(onWord: (word: string) => void = () => {}) {
  const words = [""];
  const idOf = (word: string): number => (words.includes(word) ? words.indexOf(word) : words.push(word) - 1);
  return model(
    { id: value<number>(0) },
    {
      actions: (action) => ({
        add: action({ letter: ["a", "b"] }, ({ id }, { letter }) => {
          const word = words[id] ?? "";
          onWord(word);
          return word.length < 8 ? { id: idOf(word + letter) } : undefined;
        }),
      }),
      always: { isMixed: ({ id }) => words[id] !== "bbbbbbbb" },
      deadlock: "allowed",
    },
  );
}

function checkpointPlace() {
  const folder = mkdtempSync(join(tmpdir(), "quorate-paths-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return { file: join(folder, "search"), identity: {} };
}

test("a checkpoint is refused by a copy of the spec that numbers values in another way, and stays for one that does not", async () => {
  const [checkpoint, subject] = [checkpointPlace(), numberedWords()];
  expect(await run(subject, { checkpoint, depthMax: 7 })).toMatchObject({ limit: "max-depth" });
  await expect(run(numberedWords(), { checkpoint })).rejects.toThrow(
    /can't be continued: the same steps now lead to other states .* such as one of ids/,
  );
  expect(await run(subject, { checkpoint })).toMatchObject({ verdict: "violated" });
});

test("so is one of only three levels", async () => {
  const checkpoint = checkpointPlace();
  await run(numberedWords(), { checkpoint, depthMax: 3 });
  await expect(run(numberedWords(), { checkpoint })).rejects.toThrow("can't be continued");
});

test("paths expand no state beyond the levels, or beyond the constraint", () => {
  const expanded = (levels: number, constraint: () => boolean): readonly number[] => {
    const lengths = new Set<number>();
    const subject = numberedWords((word) => lengths.add(word.length));
    const bounded = { ...subject, options: { ...subject.options, constraint } };
    samplePathsOf(systemOf(bounded), levels, 1_000);
    return [...lengths];
  };
  expect(expanded(0, () => true)).toEqual([]);
  expect(expanded(3, () => true)).toEqual([0, 1, 2]);
  expect(expanded(3, () => false)).toEqual([]);
});

test("paths differ from each other, and are few beside the search", () => {
  const within = (distinct: number) => samplePathsOf(systemOf(numberedWords()), 9, distinct);
  expect([60, 1_000, 1e9].map((distinct) => within(distinct).length)).toEqual([3, 5, 30]);
  expect(new Set(within(1e9).map(String)).size).toBeGreaterThan(20);
});

test("a path of a deep search has at most 300 states", () => {
  const counter = model(
    { n: value<number>(0) },
    { actions: (action) => ({ count: action(({ n }) => ({ n: n + 1 })) }) },
  );
  expect(samplePathsOf(systemOf(counter), 5_000, 5_000).map(({ length }) => length)).toEqual([300]);
});

test("copies of a pure spec agree, whatever each has computed before", async () => {
  const subjects = fc.oneof(randomModel, randomCluster({ order: "none", loss: 1, duplication: 0 }));
  const agree = fc.property(subjects, ({ subject }) => {
    const system = systemOf(subject());
    const explorer = new Explorer(system);
    explorer.advance(20);
    return hasPaths(systemOf(subject()), samplePathsOf(system, 6, 400));
  });
  await fc.assert(agree, { numRuns: 20 });
});

test("paths between the states of a search change nothing that it finds", async () => {
  const orders = fc.constantFrom("none" as const, "fifo" as const);
  const subjects = fc.oneof(
    randomModel,
    orders.chain((order) => randomCluster({ order, loss: 1, duplication: 0 })),
  );
  const same = fc.property(subjects, ({ subject }) => {
    const [plain, sampled] = [false, true].map((samples) => {
      const system = systemOf(subject());
      const explorer = new Explorer(system, {}, true);
      while (!explorer.done && explorer.distinct < 200) {
        explorer.advance(7);
        if (samples && !explorer.done) samplePathsOf(system, explorer.depth - 1, 200);
        if (explorer.isPaused) explorer.resume(Number.POSITIVE_INFINITY);
      }
      const { ending, distinct, generated, depth, quiescent } = explorer;
      return {
        distinct,
        generated,
        depth,
        quiescent,
        ending: ending?.type,
        latest: ending === null && explorer.latest,
      };
    });
    expect(sampled).toEqual(plain);
  });
  await fc.assert(same, { numRuns: 40 });
});

test("samples are compared as far as both go", () => {
  expect(areAlike([[1, 2], [3]], [[1]])).toBe(true);
  expect(areAlike([[1]], [[1, 2], [3]])).toBe(true);
  expect(areAlike([[1], [3, 4]], [[1], [3, 5]])).toBe(false);
});
