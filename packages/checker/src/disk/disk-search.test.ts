import { mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import type { Cluster } from "../cluster/cluster.ts";
import { Explorer } from "../engine/explorer.ts";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { run, SubjectError } from "../run.ts";
import { systemOf } from "../subject.ts";
import { countingCluster } from "../testing/counting.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { randomModel } from "../testing/random-model.ts";
import { DiskSearch } from "./disk-search.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-disk-"));
afterAll(() => rmSync(folder, { recursive: true }));

const foundBy = (explorer: Explorer) => ({
  counts: [explorer.distinct, explorer.generated, explorer.depth, explorer.quiescent, explorer.queued],
  outdegrees: explorer.outdegrees.filter((states) => states > 0),
  ending: explorer.ending,
  reached: explorer.reached,
  actions: explorer.actionCounts.filter(({ taken }) => taken > 0),
});

/** Explores with so little memory that nearly all states are on the disk; null if the search is too large. */
function agrees(subject: Cluster | Model, statesInMemory: number): boolean {
  const explorer = new Explorer(systemOf(subject), { statesMax: 400 });
  while (!explorer.done) explorer.advance(100);
  if (explorer.ending?.type === "limit") return false;
  const onDisk = new Explorer(systemOf(subject), {}, true);
  const disk = new DiskSearch(onDisk, { folder, statesInMemory });
  while (!onDisk.done) {
    onDisk.advance(100);
    if (onDisk.isPaused) disk.pass();
  }
  disk.end();
  expect(foundBy(onDisk)).toEqual(foundBy(explorer));
  return explorer.distinct > 2 * statesInMemory;
}

const fewStates = fc.integer({ min: 1, max: 30 });

test("random models: a search on the disk finds the same as one in memory", async () => {
  let compared = 0;
  const property = fc.property(randomModel, fewStates, ({ subject }, states) => {
    if (agrees(subject(), states)) compared++;
  });
  await assertUntilEnough(property, 150, (samples) => {
    expect(compared).toBeGreaterThan(5 * samples);
  });
});

test.each(["none", "fifo"] as const)("the same for random clusters, order: %s", async (order) => {
  let compared = 0;
  const network = { order, duplication: 0, loss: 1 } as const;
  const property = fc.property(randomCluster(network), fewStates, ({ subject }, states) => {
    if (agrees(subject(), states)) compared++;
  });
  await assertUntilEnough(property, 80, (samples) => {
    expect(compared).toBeGreaterThan(2 * samples);
  });
});

test("a run leaves no files, and stops at its limit of states", async () => {
  const disk = { folder, statesInMemory: 3 };
  const inMemory = await run(countingCluster());
  const result = await run(countingCluster(), { disk });
  expect([result.verdict, result.distinct, result.generated]).toEqual(["holds", inMemory.distinct, inMemory.generated]);
  expect((await run(countingCluster(), { disk, statesMax: 4 })).limit).toBe("max-states");
  expect(readdirSync(folder)).toEqual([]);
});

test("a disk that fails ends the run with the reason, and not with an internal error", async () => {
  const disk = { folder: join(folder, "missing"), statesInMemory: 3 };
  await expect(run(countingCluster(), { disk })).rejects.toThrow(SubjectError);
  await expect(run(countingCluster(), { disk })).rejects.toThrow(
    /^the disk failed: ENOENT.*; no violation was found before that, at depth 2$/,
  );
});

/** 300 numbers, and after each of them 300 others. @param constraint is called for each state */
const pairs = (constraint: () => boolean): Model => {
  const numbers = Array.from({ length: 300 }, (_, index) => index + 1);
  return model(
    { first: value(0), second: value(0) },
    {
      actions: (action) => ({
        choose: action({ number: numbers }, ({ first, second }, { number }) => {
          if (first === 0) return { first: number };
          return second === 0 ? { second: number } : undefined;
        }),
      }),
      deadlock: "allowed",
      constraint,
    },
  );
};

test("the state that was expanded last can be shown at any time, as reports of progress do", () => {
  const explorer = new Explorer(systemOf(pairs(() => true)), {}, true);
  const disk = new DiskSearch(explorer, { folder, statesInMemory: 5_000 });
  // The last level finds nothing new, and takes long.
  while (explorer.distinct < 80_000) {
    explorer.advance(100);
    if (!explorer.isPaused) continue;
    const { latest } = explorer;
    disk.pass();
    expect(explorer.latest).toEqual(latest);
  }
  disk.end();
});

test.runIf(process.platform === "linux").each([
  ["found", "states.new"],
  ["waiting", "frontier-8"],
])("a disk that is full of %s states is a limit, and the counts are right", async (_, file) => {
  /** As soon as the search has a folder, this file in it leads to a full disk. */
  const fill = (): boolean => {
    const [own] = readdirSync(folder);
    if (own !== undefined && !readdirSync(join(folder, own)).includes(file)) {
      symlinkSync("/dev/full", join(folder, own, file));
    }
    return true;
  };
  const result = await run(pairs(fill), { disk: { folder, statesInMemory: 20_000 } });
  expect([result.verdict, result.limit]).toEqual(["incomplete", "disk"]);
  expect(result.notStored).toContain("ENOSPC");
  const { distinct, generated, depth, queued } = await run(
    pairs(() => true),
    { statesMax: result.distinct },
  );
  expect(result).toMatchObject({ distinct, generated, depth, queued });
  expect(readdirSync(folder)).toEqual([]);
});

test("a disk that takes nothing at all is a limit too", async () => {
  const file = join(folder, "file");
  writeFileSync(file, "");
  const result = await run(countingCluster(), { disk: { folder: file, statesInMemory: 3 } });
  rmSync(file);
  expect([result.limit, result.notStored?.slice(0, 7)]).toEqual(["disk", "ENOTDIR"]);
  expect(result.distinct).toBeGreaterThanOrEqual(3);
});

test("a run that ends with an error leaves no files either", async () => {
  const disk = { folder, statesInMemory: 1 };
  const constraint = (): boolean => {
    if (readdirSync(folder).length > 0) throw new RangeError("enough");
    return true;
  };
  const result = await run(countingCluster({ constraint }), { disk }).catch((error: unknown) => error);
  expect(String(result instanceof Error ? result : (result as { failure: unknown }).failure)).not.toBe("null");
  expect(readdirSync(folder)).toEqual([]);
});

test("a violation is reported also if the files are gone before the last count", async () => {
  const isSmall = ({ n }: { readonly n: number }): boolean => {
    if (n < 9) return true;
    for (const own of readdirSync(folder)) rmSync(join(folder, own), { recursive: true });
    return false;
  };
  const counter = model(
    { n: value<number>(0) },
    { actions: (action) => ({ count: action(({ n }) => ({ n: n + 1 })) }), always: { isSmall } },
  );
  const { verdict, properties, fileFaults } = await run(counter, { disk: { folder, statesInMemory: 3 } });
  expect([verdict, properties[0]?.trace?.length]).toEqual(["violated", 10]);
  expect(fileFaults).toEqual([expect.stringContaining("The counts may be wrong, since the disk failed: ENOENT")]);
});
