import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createColors } from "picocolors";
import { expect, onTestFinished, test } from "vitest";
import { importing } from "../catalog/importing.ts";
import { cluster } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import { naiveCluster, naiveExplore } from "../naive/index.ts";
import { reportTrace } from "../report/text.ts";
import { run } from "../run.ts";
import { runSpec } from "../run-spec.ts";
import { spec } from "../spec.ts";
import { greeters } from "../testing/greeting.ts";
import { openConsole } from "../report/console.ts";
import { engineMaker, engineSupply } from "./fresh-engine.ts";
import type { Engine, Engines } from "./fresh-engine.ts";

const counter = model(
  { count: value(0) },
  {
    actions: (action) => ({ up: action(({ count }) => (count < 3 ? { count: count + 1 } : undefined)) }),
    always: { small: ({ count }) => count < 3 },
  },
);

test("each engine has its own functions", async () => {
  const make = await engineMaker();
  const engines = [make(), make()];
  expect(new Set([run, ...engines.map((engine) => engine.run)]).size).toBe(3);
});

test("each large run gets an unused engine, and all others share one", async () => {
  const supply = engineSupply(await engineMaker());
  const large = { generated: 20_000_000 };
  const engines = [supply(null), supply(large), supply(large), supply(null)];
  expect(new Set(engines.flatMap(({ cluster, model: ofModels }) => [cluster, ofModels])).size).toBe(3);
  expect(engines[3]).toEqual(engines[0]);
  expect(new Set(Object.values(supply(null))).size).toBe(1);
});

test("a fresh engine finds the same as any other", async () => {
  const fresh = (await engineMaker())();
  const [found, expected] = [await fresh.run(counter), await run(counter)];
  expect(found).toMatchObject({ verdict: "violated", distinct: 4, generated: 4, depth: 3 });
  expect({ ...found, seconds: 0 }).toEqual({ ...expected, seconds: 0 });
});

test("a fresh engine finds the same in clusters, with the counts of the naive explorer", async () => {
  const fresh = (await engineMaker())();
  const subjects = [greeters({}), greeters({}, { faults: { crashRecovery: 1 } }), greeters({ hears: false })];
  const verdicts: string[] = [];
  for (const subject of subjects) {
    const found = await fresh.run(subject);
    expect({ ...found, seconds: 0 }).toEqual({ ...(await run(subject)), seconds: 0 });
    verdicts.push(found.verdict);
    if (found.verdict !== "holds") continue;
    const { distinct, generated, depth } = naiveExplore(naiveCluster(subject));
    expect(found).toMatchObject({ distinct, generated, depth });
  }
  expect(verdicts).toEqual(["holds", "holds", "violated"]);
});

test("a spec that can't be explored gives the engine's own class of errors", async () => {
  const { run: runFresh, SubjectError } = (await engineMaker())();
  const nothing = model({ count: value(0) }, { actions: () => ({}), initial: () => [] });
  await expect(runFresh(nothing)).rejects.toBeInstanceOf(SubjectError);
});

test("the stack of an error in the spec leaves out the engine's calls", async () => {
  const throwing = model(
    { count: value(0) },
    {
      actions: (action) => ({
        up: action(({ count }) => {
          if (count === 1) throw new Error("one is too much");
          return { count: count + 1 };
        }),
      }),
    },
  );
  const reported: string[] = [];
  const lines = {
    ...openConsole(false),
    colors: createColors(false),
    report: (line: string) => void reported.push(line),
  };
  reportTrace(lines, await (await engineMaker())().run(throwing));
  expect(reported.join("\n")).toContain("one is too much");
  expect(reported.filter((line) => line.includes("engine.cjs"))).toEqual([]);
});

test("the command's engine comes from its compiled file", async () => {
  const { engine } = importing;
  const file = join(mkdtempSync(join(tmpdir(), "engine-")), "run.cjs");
  writeFileSync(file, `(function (require, module) { module.exports = { isCompiled: true }; })`);
  importing.engine = () => Promise.resolve(file);
  onTestFinished(() => {
    importing.engine = engine;
    rmSync(dirname(file), { recursive: true });
  });
  expect((await engineMaker())()).toEqual({ isCompiled: true });
});

test("a reduced search of a cluster runs on the engine for these, and finds the same there", async () => {
  const supplied = engineSupply(await engineMaker())(null);
  const used: string[] = [];
  const noting = (name: keyof Engines): Engine => {
    const engine = supplied[name] as Engine;
    const noted: Engine["run"] = (...given) => {
      used.push(name);
      return engine.run(...given);
    };
    return { SubjectError: engine.SubjectError, run: noted };
  };
  const engines = { cluster: noting("cluster"), model: noting("model"), reduced: noting("reduced") };
  const idle = { durable: null, volatile: null };
  const still = () => ({ state: idle, effects: [] });
  const protocol = { name: "idle", initial: () => null, start: still, step: still };
  const crashing = cluster({ nodes: { ada: { protocol, config: null } }, faults: { crashRecovery: 1 } });
  const distinct = async (subject: typeof crashing | typeof counter, reduce: boolean, given: Engines = engines) =>
    (await runSpec("", spec({ about: "A test.", build: () => subject }), {}, { reduce }, { engines: given })).distinct;

  expect([await distinct(crashing, false), await distinct(crashing, true), await distinct(counter, true)]).toEqual([
    3, 3, 4,
  ]);
  await distinct(crashing, true, { cluster: engines.cluster, model: engines.model });
  expect(used).toEqual(["cluster", "reduced", "model", "cluster"]);
});
