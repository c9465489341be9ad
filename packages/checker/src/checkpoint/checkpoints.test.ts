import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeId } from "@quorate/core";
import * as fc from "fast-check";
import { afterAll, expect, test } from "vitest";
import type { Cluster } from "../cluster/cluster.ts";
import { Explorer } from "../engine/explorer.ts";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { run, SubjectError } from "../run.ts";
import type { RunResult } from "../run.ts";
import { systemOf } from "../subject.ts";
import { counting, countingCluster } from "../testing/counting.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { greeters } from "../testing/greeting.ts";
import { MISSPELT, misspeltCounter } from "../testing/misspelt.ts";
import { randomCluster } from "../testing/random-cluster.ts";
import { randomModel } from "../testing/random-model.ts";
import { Checkpoints } from "./checkpoints.ts";
import { readArrays, writeArrays } from "./file.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-checkpoint-"));
afterAll(() => rmSync(folder, { recursive: true }));

const identity = { sources: "these", seed: "0" };
let files = 0;
const place = () => ({ file: join(folder, `search-${files++}`), identity });

/** Explores with a new process's memory after every few states, and returns what the last of them has found. */
function inPieces(subject: Cluster | Model, states: number): Explorer {
  const at = place();
  for (let pieces = 0; ; pieces++) {
    const system = systemOf(subject);
    const explorer = new Explorer(system, {}, true);
    const checkpoints = new Checkpoints(at, system, explorer);
    explorer.advance(states);
    if (explorer.done) return explorer;
    expect(explorer.isBetweenStates).toBe(true);
    checkpoints.save();
    expect(pieces).toBeLessThan(1_000);
  }
}

function inOne(subject: Cluster | Model): Explorer {
  const explorer = new Explorer(systemOf(subject));
  while (!explorer.done) explorer.advance(100);
  return explorer;
}

const foundBy = ({
  distinct,
  generated,
  depth,
  ending,
  reached,
  quiescent,
  outOfBudget,
  outdegrees,
  actionCounts,
}: Explorer) => ({
  counts: [distinct, generated, depth, quiescent, outOfBudget, outdegrees],
  ending,
  reached,
  actions: actionCounts.filter(({ taken }) => taken > 0),
});

/** Whether both end, and find the same. Large ones are left out. */
function agrees(subject: Cluster | Model, states: number): boolean {
  const bounded = new Explorer(systemOf(subject), { statesMax: 300 });
  while (!bounded.done) bounded.advance(100);
  if (bounded.ending?.type === "limit") return false;
  expect(foundBy(inPieces(subject, states))).toEqual(foundBy(bounded));
  return true;
}

test("a resumed search still knows the states in which runs stop at a timer's budget", () => {
  const options = { timeouts: 2, faults: { crashStop: 1 }, quiescent: { counted: () => true } };
  const subject = greeters({ insists: true }, options);
  const { outOfBudget } = inOne(subject);
  expect(outOfBudget).toBeGreaterThan(0);
  expect(inPieces(subject, 2).outOfBudget).toBe(outOfBudget);
});

/** In one piece, the first levels are whole. */
const fewStates = fc.integer({ min: 8, max: 60 });

test("random models: a search in a new process after every few states finds the same", async () => {
  let compared = 0;
  const property = fc.property(randomModel, fewStates, ({ subject }, states) => {
    if (agrees(subject(), states)) compared++;
  });
  await assertUntilEnough(property, 100, (samples) => {
    expect(compared).toBeGreaterThan(10 * samples);
  });
});

test.each(["none", "fifo"] as const)("the same for random clusters, order: %s", async (order) => {
  let compared = 0;
  const network = { order, duplication: 1, loss: 0 } as const;
  const property = fc.property(randomCluster(network), fewStates, ({ subject }, states) => {
    if (agrees(subject(), states)) compared++;
  });
  await assertUntilEnough(property, 60, (samples) => {
    expect(compared).toBeGreaterThan(5 * samples);
  });
});

const IDLE = { protocol: counting, config: { peer: nodeId("a"), max: 0 } };
const TWO_OF_THREE_STOP = { nodes: { first: IDLE, a: IDLE, b: IDLE }, clients: {}, faults: { crashStop: 2 } };

test("a transition that sleeps is still tested by a refinement that has read more since", () => {
  const subject = countingCluster({
    ...TWO_OF_THREE_STOP,
    refines: {
      // It reads a only once another node has stopped. After b, a must not stop.
      order: {
        model: model(
          { n: value(0) },
          {
            actions: (action) => ({
              stop: action(({ n }) => (n === 0 ? [{ n: 1 }, { n: 2 }] : undefined)),
              end: action(() => [{ n: 3 }, { n: 4 }, { n: 5 }]),
            }),
          },
        ),
        as: (state) => {
          const isUp = (id: string): boolean => state.node(nodeId(id)).up;
          if (!isUp("first")) return { n: 3 + ["a", "b"].filter(isUp).length };
          if (isUp("b")) return { n: 0 };
          return { n: isUp("a") ? 1 : 2 };
        },
      },
    },
  });
  const { ending } = inOne(subject);
  expect(ending).toMatchObject({ type: "violated", kind: "refines" });
  for (const states of [1, 2, 100]) expect(inPieces(subject, states).ending).toEqual(ending);
});

test("a new process finds what a refinement reads in each waiting state, not only in the first one", () => {
  const subject = countingCluster({
    ...TWO_OF_THREE_STOP,
    refines: {
      // In the first state that waits, it reads neither a nor b. After a, b must not stop.
      order: {
        model: model(
          { n: value(0) },
          { actions: (action) => ({ count: action(({ n }) => [{ n: n + 1 }, { n: 0 }]) }) },
        ),
        as: (state) => {
          const isUp = (id: string): boolean => state.node(nodeId(id)).up;
          if (!isUp("first") || isUp("b")) return { n: 0 };
          return { n: isUp("a") ? 1 : 2 };
        },
      },
    },
  });
  const { ending } = inOne(subject);
  expect(ending).toMatchObject({ type: "violated", kind: "refines" });
  for (const states of [1, 2, 3, 100]) expect(inPieces(subject, states).ending).toEqual(ending);
});

test("a new process reads each waiting state, even if the first one depends on histories alone", () => {
  const subject = countingCluster({
    ...TWO_OF_THREE_STOP,
    observers: {
      firstLost: { initial: null, observe: (lost, { type, node }) => lost ?? (type === "crash" ? node : null) },
    },
    refines: {
      // It reads a only if b has stopped first, and then a must not stop.
      order: {
        model: model(
          { n: value(0) },
          { actions: (action) => ({ stop: action(({ n }) => (n === 0 ? [{ n: 1 }, { n: 2 }] : undefined)) }) },
        ),
        as: (state) => {
          if (state.history["firstLost"] !== "b") return { n: 0 };
          return { n: state.node(nodeId("a")).up ? 1 : 2 };
        },
      },
    },
  });
  const { ending } = inOne(subject);
  expect(ending).toMatchObject({ type: "violated", kind: "refines" });
  for (const states of [1, 2, 3, 100]) expect(inPieces(subject, states).ending).toEqual(ending);
});

const countsOf = ({ distinct, generated, depth, properties }: RunResult) => ({
  distinct,
  generated,
  depth,
  properties,
});

test("a run that a limit ended goes on from its checkpoint, which is removed at the end", async () => {
  const checkpoint = place();
  const subject = countingCluster({ sometimes: { isFull: ({ nodes }) => nodes.every(({ state }) => state !== null) } });
  const first = await run(subject, { depthMax: 3, checkpoint });
  expect(first.limit).toBe("max-depth");
  expect(existsSync(checkpoint.file)).toBe(true);
  const second = await run(subject, { checkpoint });
  expect(countsOf(second)).toEqual(countsOf(await run(subject)));
  expect(readdirSync(folder).filter((file) => join(folder, file).startsWith(checkpoint.file))).toEqual([]);
});

test("a checkpoint is saved where its links lead, and they stay when it is removed", async () => {
  const checkpoint = place();
  mkdirSync(join(folder, "volume/links"), { recursive: true });
  symlinkSync("volume/links", join(folder, "links"));
  symlinkSync("../new/saved", join(folder, "volume/links/next"));
  symlinkSync("links/next", checkpoint.file);
  const there = (): readonly unknown[] => [readlinkSync(checkpoint.file), readdirSync(join(folder, "volume/new"))];
  for (const depthMax of [2, 3]) {
    await run(countingCluster(), { depthMax, checkpoint });
    expect(there()).toEqual(["links/next", ["saved"]]);
  }
  expect(countsOf(await run(countingCluster(), { checkpoint }))).toEqual(countsOf(await run(countingCluster())));
  expect(there()).toEqual(["links/next", []]);
});

test("a link that leads to itself is not replaced by a checkpoint", async () => {
  const checkpoint = place();
  symlinkSync(checkpoint.file, checkpoint.file);
  await expect(run(countingCluster(), { checkpoint })).rejects.toThrow("the checkpoint can't be saved: ELOOP");
});

test("however little time it has, each run gets further than the one before", async () => {
  const checkpoint = place();
  const subject = countingCluster();
  const { distinct, generated } = await run(subject);
  const found: number[] = [];
  let last = await run(subject, { checkpoint, millisecondsMax: 0 });
  for (; last.limit !== null; last = await run(subject, { checkpoint, millisecondsMax: 0 })) {
    expect([last.limit, last.generated > (found.at(-1) ?? 0)]).toEqual(["time-limit", true]);
    found.push(last.generated);
  }
  expect(found.length).toBeGreaterThan(3);
  expect([last.distinct, last.generated]).toEqual([distinct, generated]);
});

test("a checkpoint of other sources is refused, and kept", async () => {
  const checkpoint = place();
  await run(countingCluster(), { depthMax: 2, checkpoint });
  const other = { ...checkpoint, identity: { ...identity, sources: "others" } };
  await expect(run(countingCluster(), { checkpoint: other })).rejects.toThrow(SubjectError);
  await expect(run(countingCluster(), { checkpoint: other })).rejects.toThrow(
    "is of a search that differs in its sources; delete it to begin again, or name another file",
  );
  expect(existsSync(checkpoint.file)).toBe(true);
});

test("a damaged checkpoint is refused, whichever byte is wrong", async () => {
  const checkpoint = place();
  await run(countingCluster(), { depthMax: 3, checkpoint });
  const { length } = readFileSync(checkpoint.file);
  for (let at = 0; at < length; at += Math.ceil(length / 50)) {
    const bytes = readFileSync(checkpoint.file);
    bytes[at] = (bytes[at] as number) ^ 1;
    const damaged = { ...checkpoint, file: `${checkpoint.file}-damaged` };
    writeFileSync(damaged.file, bytes);
    await expect(run(countingCluster(), { checkpoint: damaged }), `byte ${at}`).rejects.toThrow(SubjectError);
  }
});

test("a search goes on when the disk is full, and keeps the last checkpoint that it could save", () => {
  const at = place();
  const system = systemOf(countingCluster());
  const explorer = new Explorer(system, {}, true);
  const checkpoints = new Checkpoints(at, system, explorer);
  checkpoints.save();
  const saved = readFileSync(at.file);
  // The file is written here first, and a folder can't be opened for that.
  mkdirSync(`${at.file}.new`);
  while (checkpoints.failure === null) checkpoints.save();
  expect(checkpoints.failure).toContain("EISDIR");
  expect(readFileSync(at.file)).toEqual(saved);
  rmdirSync(`${at.file}.new`);
  while (checkpoints.failure !== null) checkpoints.save();
  expect(() => new Checkpoints(at, systemOf(countingCluster()), new Explorer(system, {}, true))).not.toThrow();
});

test("a checkpoint that can't be saved at all ends the run", async () => {
  const checkpoint = { ...place(), file: join(place().file, "search") };
  writeFileSync(join(checkpoint.file, ".."), "a file, not a folder");
  await expect(run(countingCluster(), { checkpoint })).rejects.toThrow("the checkpoint can't be saved");
});

test("a search that was saved after any state goes on on the disk to the same result", async () => {
  const grid = (): Model =>
    model(
      { x: value<number>(0), y: value<number>(0) },
      {
        actions: (action) => ({
          move: action({ axis: ["x", "y"] as const, by: [1, -1] }, (state, { axis, by }) => {
            const next = state[axis] + by;
            return next >= 0 && next < 5 ? { [axis]: next } : undefined;
          }),
        }),
        always: { outOfCorner: ({ x, y }) => x + y < 8 },
      },
    );
  const { distinct, generated, depth, properties } = await run(grid());
  for (let expanded = 1; expanded < 12; expanded++) {
    const [checkpoint, system] = [place(), systemOf(grid())];
    const explorer = new Explorer(system);
    explorer.advance(expanded);
    new Checkpoints(checkpoint, system, explorer).save();
    const continued = await run(grid(), { checkpoint, disk: { folder, statesInMemory: 10 } });
    expect(continued, `after ${expanded} states`).toMatchObject({ distinct, generated, depth, properties });
  }
});

test("a misspelt field that was noticed before the checkpoint is reported after it", async () => {
  const checkpoint = place();
  await run(misspeltCounter(), { checkpoint, depthMax: 3 });
  expect((await run(misspeltCounter(), { checkpoint })).missingFields).toEqual([MISSPELT]);
});

test("an optional durable field that only states before the checkpoint had is not reported after it", async () => {
  const protocol: typeof counting = {
    ...counting,
    step: (config, state, input) => {
      const step = counting.step(config, state, input);
      if (input.type !== "receive" || input.message.count !== 1) return step;
      const durable = { ...step.state.durable, seen: true };
      return { ...step, state: { ...step.state, durable } };
    },
  };
  const subject = (): Cluster =>
    countingCluster({
      protocol,
      always: { holds: ({ nodes }) => nodes.every(({ disk }) => Reflect.get(disk, "seen") !== false) },
    });
  const checkpoint = place();
  expect(await run(subject(), { checkpoint, depthMax: 4 })).toMatchObject({ limit: "max-depth" });
  expect(await run(subject(), { checkpoint })).toMatchObject({ verdict: "holds", missingFields: [] });
});

test("a continued search that fills the memory already goes on on the disk at once", async () => {
  const checkpoint = place();
  const system = systemOf(countingCluster());
  const explorer = new Explorer(system, {}, true);
  for (let level = 0; level < 3; level++) {
    explorer.resume(Number.POSITIVE_INFINITY);
    while (!explorer.isPaused) explorer.advance(100);
  }
  new Checkpoints(checkpoint, system, explorer).save();
  const missing = { folder: join(folder, "missing"), statesInMemory: 1 };
  await expect(run(countingCluster(), { checkpoint, disk: missing })).rejects.toThrow(`at depth ${explorer.depth}`);
  const { distinct, generated, depth } = await run(countingCluster());
  const continued = await run(countingCluster(), { checkpoint, disk: { folder, statesInMemory: 1 } });
  expect(continued).toMatchObject({ verdict: "holds", distinct, generated, depth });
});

test("a checkpoint that can't be removed does not cost the result", async () => {
  const checkpoint = place();
  const blocks = (): boolean => {
    mkdirSync(checkpoint.file, { recursive: true });
    return false;
  };
  const { verdict, fileFaults } = await run(countingCluster({ always: { blocks } }), { checkpoint });
  expect([verdict, fileFaults]).toEqual(["violated", [expect.stringContaining("can't be removed")]]);
});

test("a checkpoint of another version is refused", async () => {
  const checkpoint = place();
  await run(countingCluster(), { depthMax: 2, checkpoint });
  const { head, arrays } = readArrays(checkpoint.file, (saved) => saved as object);
  writeArrays(checkpoint.file, { ...head, format: "quorate-check checkpoint 1" }, arrays);
  await expect(run(countingCluster(), { checkpoint })).rejects.toThrow("is not a checkpoint of this version");
});

test("a search whose states are on the disk keeps its last checkpoint from before that", async () => {
  const checkpoint = place();
  await run(countingCluster(), { depthMax: 2, checkpoint });
  const saved = readFileSync(checkpoint.file);
  const onDisk = await run(countingCluster(), { depthMax: 4, checkpoint, disk: { folder, statesInMemory: 1 } });
  expect(onDisk).toMatchObject({ limit: "max-depth", notSaved: "a search on the disk is not saved" });
  expect(readFileSync(checkpoint.file).equals(saved)).toBe(true);
  expect(countsOf(await run(countingCluster(), { checkpoint }))).toEqual(countsOf(await run(countingCluster())));
});
