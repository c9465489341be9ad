import { fileURLToPath } from "node:url";
import * as checker from "@quorate/checker";
import { listSpecs } from "@quorate/checker/src/catalog/catalog.ts";
import { openConsole } from "@quorate/checker/src/cli/console.ts";
import { engineMaker, isWorthAnEngine } from "@quorate/checker/src/cli/fresh-engine.ts";
import { EXIT } from "@quorate/checker/src/cli/exit.ts";
import { gateCommand } from "@quorate/checker/src/cli/gate-command.ts";
import { doJob, isLarge, jobTitle, modelJobs } from "@quorate/checker/src/cli/jobs.ts";
import { listCommand } from "@quorate/checker/src/cli/list-command.ts";
import { doJobs } from "@quorate/checker/src/cli/pool.ts";
import { roomFor, runSpec } from "@quorate/checker/src/cli/run-spec.ts";
import { sidesOf } from "@quorate/checker/src/cluster/budgets.ts";
import { resultJson } from "@quorate/checker/src/report/json.ts";
import * as formerPath from "@quorate/checker/src/trace/nodes/index.ts";
import { callTwice, functionCalled } from "@quorate/checker/src/values/purity.ts";
import { mergeResults } from "@quorate/checker/src/workers/merge.ts";
import * as former from "@quorate/checker/trace";
import { TRACE_FORMAT } from "@quorate/core/trace";
import { expect, onTestFinished, test, vi } from "vitest";
import { SubjectError } from "../run.ts";
import * as fresh from "../workers/fresh-engine.ts";
import released from "./testing/released-names.json" with { type: "json" };

const SPECS = fileURLToPath(new URL("../cli/fixtures/specs", import.meta.url));

/** Parts of the first release's engine that today's has nothing like. */
const GONE = {
  "cluster/view.ts": ["ClusterViews"],
  "engine/reads.ts": ["NestedRead", "callClosure", "changedParts"],
  "engine/shared-set.ts": ["SharedSet"],
  "engine/views.ts": ["BagCollection", "SlotCollection", "newResults"],
};

test("every function, class and constant of the first release can be imported from its file", async () => {
  const missing = {};
  for (const [file, names] of Object.entries(released)) {
    const module = await import(/* @vite-ignore */ `@quorate/checker/src/${file}`).catch(() => ({}));
    const absent = names.split(" ").filter((name) => module[name] === undefined);
    if (absent.length > 0) Object.assign(missing, { [file]: absent });
  }
  expect(missing).toEqual(GONE);
});

test("the names that recordings had before still work", () => {
  expect(checker.traceSpec).toBe(checker.recordingSpec);
  expect(former).toMatchObject({ checkTraces: expect.any(Function), TraceError: expect.any(Function) });
  expect(formerPath.checkTraces).toBe(former.checkTraces);
  expect(TRACE_FORMAT).toBe(1);
});

test("files that programs of the first release import can still be imported by their former paths", () => {
  expect(engineMaker).toBe(fresh.engineMaker);
  expect(roomFor({ verdict: "holds", distinct: 1 })).toEqual({ statesExpected: 1 });
  expect(EXIT.safety).toBe(12);
});

test("programs of the first release choose the engine of a run", async () => {
  const engine = { run: vi.fn(checker.run), SubjectError };
  const subject = checker.model({ n: checker.value(0) }, { actions: () => ({}), deadlock: "allowed" });
  const spec = checker.spec({ about: "A state.", build: () => subject });
  expect(await runSpec("one", spec, {}, {}, { engine })).toMatchObject({ verdict: "holds", distinct: 1 });
  expect(engine.run).toHaveBeenCalledOnce();
  expect([isWorthAnEngine(null), isWorthAnEngine({ verdict: "holds", generated: 1e9 })]).toEqual([false, true]);
});

test("jobs run as in the first release: on a given engine, or all side by side", async () => {
  const jobs = (await Promise.all(listSpecs(SPECS).map((files) => modelJobs(files)))).flat();
  const [first] = jobs;
  if (first === undefined) throw new Error("The fixtures have no model.");
  const engine = { run: vi.fn(checker.run), SubjectError };
  const { result } = await doJob(first, () => {}, engine);
  expect(engine.run).toHaveBeenCalledOnce();
  expect([jobTitle(first), isLarge(first)]).toEqual([expect.stringMatching(/^locks/), false]);

  const onEnd = vi.fn();
  await doJobs(openConsole(false), jobs, new AbortController().signal, onEnd);
  expect(onEnd.mock.calls.map(([job]) => jobs.indexOf(job))).toEqual([...jobs.keys()]);
  expect(onEnd.mock.calls[0]?.[1]).toMatchObject({ result: { distinct: result.distinct } });
});

test("commands take the arguments of the first release", async () => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  expect(await listCommand({ specs: SPECS, json: true })).toBe(EXIT.ok);
  expect(write).toHaveBeenCalledWith(expect.stringContaining('{"spec":"locks'));
  // Some of these mutants survive.
  expect(await gateCommand(SPECS)).toBe(EXIT.expectation);
  expect(write).toHaveBeenCalledWith(expect.stringMatching(/^ok +locks/));
});

test("results are merged and printed with the arguments of the first release", async () => {
  const result = await checker.run(
    checker.model({ n: checker.value(0) }, { actions: () => ({}), always: { positive: (s) => s.n > 0 } }),
  );
  const merged = mergeResults([result], { bytes: 7, smallestGap: 4 });
  expect(merged).toMatchObject({ memory: { visitedBytes: 7 }, collisionProbability: { actual: 0.25 } });
  const { properties } = JSON.parse(resultJson("one", "small", {}, merged, new Map([["positive", "a.json"]])));
  expect(properties).toContainEqual(expect.objectContaining({ name: "positive", trace: "a.json" }));
});

test("small functions of the first release give the same results", () => {
  expect([sidesOf([]), sidesOf(["a", "b", "c"])]).toEqual([[], [["a"], ["a", "b"], ["a", "c"]]]);
  callTwice("one", [], () => 1);
  expect(functionCalled()).toBe("one");
});
