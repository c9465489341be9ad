import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import { search } from "../explore/search.ts";
import { spec } from "../spec.ts";
import { Walk } from "../explore/walk.ts";
import { pileText } from "../report/pile.ts";
import { run } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import { systemOf } from "../subject.ts";
import { Workplace } from "../testing/workplace.ts";
import { replay } from "../trace/replay.ts";
import { cluster } from "./cluster.ts";
import type { ClusterOptions, NodeView } from "./cluster.ts";

interface Asking extends Signature {
  readonly config: { readonly asks: boolean };
  readonly durable: boolean;
  readonly volatile: null;
  readonly message: { readonly type: "set" | "ack" };
  readonly timer: "again";
}

const send = (to: string, type: "set" | "ack") =>
  ({ type: "send", to: nodeId(to), message: { type }, after: "durable" }) as const;

/** Ada asks once. Bob writes a flag once, and answers each copy of the question. */
const asking: Protocol<Asking> = {
  name: "asking",
  initial: () => false,
  start: ({ asks }, durable) => ({ state: { durable, volatile: null }, effects: asks ? [send("bob", "set")] : [] }),
  step: (_, state, input) =>
    input.type === "receive" && input.message.type === "set"
      ? { state: { ...state, durable: true }, effects: [send("ada", "ack")] }
      : { state, effects: [] },
};

const nodesWith = (bob: Protocol<Asking>) => ({
  ada: { protocol: asking, config: { asks: true } },
  bob: { protocol: bob, config: { asks: false } },
});

type Options = Partial<ClusterOptions<Asking, Record<string, never>>>;

const pair = (options: Options) =>
  cluster<Asking, Record<string, never>>({
    nodes: nodesWith(asking),
    network: { duplication: "unlimited" },
    persistence: "asynchronous",
    ...options,
  });

test("without the bound the search has no end, and the report names the bound", async () => {
  const { limit, pile } = await run(pair({}), { statesMax: 30 });
  expect(limit).toBe("max-states");
  expect(pile && pileText(pile)).toMatch(
    /^Equal writes or effects wait for the disk of bob, such as \d+ times send ack -> ada, .* unwrittenMax\.$/,
  );
});

test.each([
  // The start, one state for each number of waiting answers, and the end. The write counts too.
  [1, 1],
  [2, 3],
  [4, 5],
])("with a bound of %i there are %i states, and the report tells of the constraint", async (unwrittenMax, distinct) => {
  expect(await run(pair({ unwrittenMax }))).toMatchObject({ verdict: "holds", distinct, isConstrained: true });
});

test("the search of explore names the bound", async () => {
  const names = new Set<unknown>();
  const bounded = spec({ about: "A pair.", build: () => pair({ unwrittenMax: 2 }) });
  const limits = { statesMax: 100, millisecondsMax: Infinity };
  await search({ title: "pair", spec: bounded, parameters: {} }, limits, (view) => names.add(view.constraintName));
  expect([...names].at(-1)).toContain("unwrittenMax");
});

test("the spec's own constraint applies too", async () => {
  expect((await run(pair({ unwrittenMax: 4, constraint: (s) => !s.node("bob").disk }))).distinct).toBe(4);
});

test("a step that only adds a waiting answer is still no change of its node", async () => {
  const changes = (a: NodeView<Asking>, b: NodeView<Asking>) =>
    a.state?.durable !== b.state?.durable || a.disk !== b.disk;
  expect((await run(pair({ unwrittenMax: 4, nodeSteps: { changes } }))).verdict).toBe("holds");
});

test("messages are forged although the queue would have no end without the bound", async () => {
  const again = { type: "setTimer", timer: "again" } as const;
  const writing: Protocol<Asking> = {
    ...asking,
    start: (_, durable) => ({ state: { durable, volatile: null }, effects: [again] }),
    step: (_, state, { type }) =>
      type === "timeout" ? { state: { ...state, durable: !state.durable }, effects: [again] } : { state, effects: [] },
  };
  const subject = pair({ nodes: nodesWith(writing), unwrittenMax: 4, faults: { byzantine: ["ada"] } });
  expect((await run(subject)).verdict).toBe("holds");
});

test("a bound that no start keeps is an error that names it", async () => {
  const start: typeof asking.start = () => ({
    state: { durable: true, volatile: null },
    effects: [send("ada", "ack")],
  });
  const options = { nodes: nodesWith({ ...asking, start }), unwrittenMax: 1 };
  await expect(run(pair(options))).rejects.toThrow("its bound unwrittenMax excludes every initial state");
  await expect(simulate(pair(options), { runsMax: 1 })).rejects.toThrow("its bound unwrittenMax excludes");
  await expect(run(pair({ ...options, constraint: () => true }))).rejects.toThrow("its constraint or unwrittenMax");
});

test("a walk and a replay name the bound that ends them", async () => {
  const always: Options["always"] = { unwritten: (s) => !s.node("bob").disk };
  const [written] = (await run(pair({ always }))).properties;
  const system = systemOf(pair({ always, unwrittenMax: 1 }));
  expect(replay(system, written?.trace ?? [], { property: "unwritten", kind: "always" })).toMatchObject({
    reason: "the bound unwrittenMax now excludes state 2.",
  });
  const walk = new Walk(system, true);
  const steps = walk.place({ steps: [], at: null }).next.map(({ id }) => id);
  expect(walk.place({ steps, at: null }).obstacle).toContain("The bound unwrittenMax excludes this state");
});

test("the report names the bound that has cut the search", async () => {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  workplace.write(
    "writing.ts",
    `import { cluster, spec } from "@quorate/checker";
     const writes = (durable) => ({ state: { durable, volatile: null }, effects: [{ type: "setTimer", timer: "again" }] });
     const protocol = { name: "writing", initial: () => 0, start: () => writes(0), step: (_, s) => writes(1 - s.durable) };
     const options = { persistence: "asynchronous", unwrittenMax: 3, always: { any: () => true } };
     export default spec({ about: "writing", build: () => cluster({ nodes: { ann: { protocol, config: null } }, ...options }) });`,
  );
  const { stdout } = await workplace.check("run", "writing.ts");
  expect(stdout).toContain("The bound unwrittenMax kept states from being explored");
});

test("a pile is of writes too, and none is told of once they are bounded", async () => {
  const step: typeof asking.step = (_, state, { type }) => ({
    state: type === "receive" ? { ...state, durable: !state.durable } : state,
    effects: [],
  });
  const nodes = nodesWith({ ...asking, step });
  const pileWith = async (options = {}) => (await run(pair({ nodes, ...options }), { statesMax: 300 })).pile;
  expect([(await pileWith())?.waitsAt, await pileWith({ unwrittenMax: 1_000 })]).toEqual(["bob", undefined]);
});

test("a disk that takes no time needs no bound", async () => {
  const result = await run(pair({ unwrittenMax: 1, persistence: "synchronous" }));
  expect(result).toMatchObject({ distinct: 2, isConstrained: false });
});

test.each([0, 1.5, "2"])("%j is refused", (max) => {
  expect(() => pair({ unwrittenMax: max as number })).toThrow(/unwrittenMax.*an integer from 1 on/);
});
