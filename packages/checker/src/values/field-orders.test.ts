import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { afterAll, expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { runInParts } from "../testing/in-parts.ts";
import { waiters } from "../testing/waiters.ts";
import { faultAmong } from "../workers/compared-orders.ts";
import { FieldOrders } from "./field-orders.ts";

const ON_ORDER = "action work is not pure: its result depends on the order of a record's fields";

const folder = mkdtempSync(join(tmpdir(), "quorate-orders-"));
afterAll(() => rmSync(folder, { recursive: true }));
const place = (name: string) => ({ file: join(folder, name), identity: {} });

/** Two branches, which make a record with these orders of fields at these depths. The first one then shows its first field. */
function branches(orders: readonly Iterable<string>[], depths: readonly [number, number]) {
  const variables = { branch: value(-1), clock: value(0), record: value<Record<string, true>>({}), shown: value("") };
  return model(variables, {
    deadlock: "allowed",
    actions: (action) => ({
      choose: action({ to: [0, 1] }, ({ branch }, { to }) => (branch < 0 ? { branch: to } : undefined)),
      make: action(({ branch, clock }) => {
        const [order, depth] = [orders[branch], depths[branch]];
        if (order === undefined || depth === undefined || clock > depth) return undefined;
        const record = Object.fromEntries([...order].map((name) => [name, true as const]));
        return clock < depth ? { clock: clock + 1 } : { clock: clock + 1, record };
      }),
      work: action((s) => (s.branch === 0 ? { shown: Object.keys(s.record)[0] ?? "" } : undefined)),
    }),
  });
}

test.each([0, 63, 100, 300])("a dependence on the order is found after %i other steps of its action", async (steps) => {
  expect((await run(waiters(steps, 0))).failure?.error.message).toContain(ON_ORDER);
});

test("a random choice is found in a branch that first runs deep in the search", async () => {
  let calls = 0;
  const late = model(
    { clock: value(0), backoff: value(0) },
    {
      actions: (action) => ({
        step: action(({ clock }) => (clock < 100 ? { clock: clock + 1 } : { backoff: calls++ })),
      }),
    },
  );
  expect((await run(late, { statesMax: 101 + 1 })).failure?.error.message).toContain("action step is not pure");
});

test("it is also found if another way of the action comes after it", async () => {
  let calls = 0;
  const late = model(
    { clock: value(0), backoff: value(0) },
    {
      actions: (action) => ({
        step: action(({ clock }) => [...(clock < 100 ? [] : [{ backoff: calls++ }]), { clock: clock + 1 }]),
      }),
    },
  );
  expect((await run(late, { statesMax: 101 + 1 })).failure?.error.message).toContain("action step is not pure");
});

type Names = Readonly<Record<string, number>>;
interface Collector extends Signature {
  readonly durable: null;
  readonly volatile: { readonly got: Names; readonly others: readonly Names[]; readonly isSame: boolean };
}

/** Ada notes two requests in their order of arrival, and then compares two of her records as texts. */
function collector(others: readonly Names[], compared: (got: Names, others: readonly Names[]) => readonly unknown[]) {
  const protocol: Protocol<Collector> = {
    name: "collector",
    initial: () => null,
    start: () => ({ state: { durable: null, volatile: { got: {}, others, isSame: false } }, effects: [] }),
    step(_, { durable, volatile }, input) {
      const got = input.type === "request" ? { ...volatile.got, [input.request.type]: 1 } : volatile.got;
      const [one, other] = compared(volatile.got, volatile.others).map((record) => JSON.stringify(record));
      return { state: { durable, volatile: { ...volatile, got, isSame: one === other } }, effects: [] };
    },
  };
  const to = [nodeId("ada")];
  const clients = { one: { to, requests: [{ type: "a" }, { type: "a" }] }, other: { to, requests: [{ type: "b" }] } };
  return cluster({ nodes: { ada: { protocol, config: null } }, clients });
}

test.each([1, 2, 3, 4])("a step fails if it compares records as texts whose order varies, %i apart", async (length) => {
  const others = Array.from({ length }, () => ({ a: 1, b: 1 }));
  const { failure } = await run(collector(others, (got, all) => [got, all.at(-1)]));
  expect(failure?.error.message).toContain("its result depends on the order of a record's fields");
});

type Tree = { readonly a: Tree; readonly b: Tree } | null;

function treesOf(depth: number): readonly Tree[] {
  const lower = depth === 0 ? [] : treesOf(depth - 1);
  return [null, ...lower.flatMap((a) => lower.map((b) => ({ a, b })))];
}

function reversalsIn(tree: Tree): readonly boolean[] {
  return tree === null ? [] : [Object.keys(tree)[0] === "b", ...reversalsIn(tree.a), ...reversalsIn(tree.b)];
}

test("of any two records, some copy reverses only one, however they are nested", () => {
  const orders = new FieldOrders();
  orders.noteVariety([{ a: 1, b: 1 }]);
  for (const tree of treesOf(4)) {
    const copies = orders.unevenCopiesOf(tree).map(reversalsIn);
    const patterns = reversalsIn(tree).map((_, record) => copies.map((copy) => copy[record]).join());
    expect(patterns, JSON.stringify(tree)).toEqual([...new Set(patterns)]);
  }
});

test("any two records have the same order in one copy and different ones in another, whatever their own are", () => {
  const orders = new FieldOrders();
  orders.noteVariety([{ a: 1, b: 1, c: 1 }]);
  const records = ["abc", "acb", "bac", "bca", "cab", "cba"].map((order) =>
    Object.fromEntries(order.split("").map((name) => [name, 1])),
  );
  for (const pair of records.flatMap((one) => records.map((other) => [one, other]))) {
    const areSame = orders.unevenCopiesOf(pair).map(([one, other]) => JSON.stringify(one) === JSON.stringify(other));
    expect(areSame, JSON.stringify(pair)).toEqual([true, false]);
  }
});

test("a step may compare records as texts if only the order of other records varies", async () => {
  const entry = { term: 1, index: 1 };
  expect((await run(collector([entry, entry], (_, others) => others))).verdict).toBe("holds");
});

test.each([
  ["several orders before a checkpoint, and the dependence after it", waiters(0, 5)],
  ["the dependence before a checkpoint, and another order after it", branches(["ab", "ba"], [0, 8])],
])("%s end the search", async (name, subject) => {
  const checkpoint = place(name);
  expect((await run(subject, { checkpoint, depthMax: 5 })).limit).toBe("max-depth");
  expect((await run(subject, { checkpoint })).failure?.error.message).toContain(ON_ORDER);
});

test("several searches fail as one does, although each has met a single order", async () => {
  const subject = branches(["ab", "ba"], [3, 3]);
  expect((await run(subject)).failure?.error.message).toContain(ON_ORDER);
  const { verdict, failure } = await runInParts(subject, 2, 2);
  expect([verdict, failure?.isAmongThreads]).toEqual(["failed", true]);
  expect(failure?.error.message).toContain(ON_ORDER);
});

test("names with commas don't make two orders look alike", async () => {
  const subject = branches(
    ["a,b a b", "a b a,b"].map((names) => names.split(" ")),
    [3, 3],
  );
  expect((await runInParts(subject, 2, 2)).verdict).toBe("failed");
});

test("several searches fail if one has met the dependence, and another one both orders", () => {
  const orders = new Int32Array(0);
  const dependent = { functionName: "work", what: "it depends", input: "" };
  const fault = faultAmong([
    { isVarying: false, dependent, orders },
    { isVarying: true, dependent: null, orders },
  ]);
  expect(fault?.message).toBe("work is not pure: it depends");
});

test("a dependence on an order that never varies is harmless, in several searches and after a checkpoint", async () => {
  const subject = branches(["ab", "ab"], [0, 8]);
  expect((await runInParts(subject, 2, 2)).verdict).toBe("holds");
  const checkpoint = place("harmless");
  await run(subject, { checkpoint, depthMax: 5 });
  expect((await run(subject, { checkpoint })).verdict).toBe("holds");
});

test("an input gets copies once its kind of record is found in another order, though it got none before", () => {
  const orders = new FieldOrders();
  const inputs = [
    { a: 1, b: 1 },
    { a: 2, b: 2 },
  ];
  orders.noteVariety([{ x: 1, y: 1 }]);
  expect(orders.unevenCopiesOf(inputs)).toHaveLength(0);
  orders.noteVariety([{ a: 1, b: 1 }]);
  expect(orders.unevenCopiesOf(inputs)).toHaveLength(2);
});
