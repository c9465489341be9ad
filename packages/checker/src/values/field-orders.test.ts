import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { runInParts } from "../testing/in-parts.ts";
import { waiters } from "../testing/waiters.ts";
import { faultAmong } from "../workers/compared-orders.ts";

const ON_ORDER = "action work is not pure: its result depends on the order of a record's fields";

const folder = mkdtempSync(join(tmpdir(), "quorate-orders-"));
afterAll(() => rmSync(folder, { recursive: true }));
const place = (name: string) => ({ file: join(folder, name), identity: {} });

/** Two branches, which make a record with these orders of fields at these depths. The first one then shows its first field. */
function branches(orders: readonly [string, string], depths: readonly [number, number]) {
  const variables = { branch: value(-1), clock: value(0), record: value<Record<string, true>>({}), shown: value("") };
  return model(variables, {
    deadlock: "allowed",
    actions: (action) => ({
      choose: action({ to: [0, 1] }, ({ branch }, { to }) => (branch < 0 ? { branch: to } : undefined)),
      make: action(({ branch, clock }) => {
        const [order, depth] = [orders[branch], depths[branch]];
        if (order === undefined || depth === undefined || clock > depth) return undefined;
        const record = Object.fromEntries(order.split("").map((name) => [name, true as const]));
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
