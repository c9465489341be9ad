import { expect, test } from "vitest";
import { run } from "../run.ts";
import { simulate } from "../simulation/simulate.ts";
import { functionOf, model, setOf, value } from "./model.ts";

const incomplete = model({ owner: functionOf(["a"], 0) }, { initial: () => [{} as never], actions: () => ({}) });
const refining = model(
  { n: value<number>(0) },
  { actions: () => ({}), refines: { abstract: { model: incomplete, as: () => ({ owner: { a: 0 } }) } } },
);

test.each([
  [incomplete, /^its initial states can't be read: .* Each must give owner:/],
  [refining, /^the initial states of the model that it refines can't be read: .* Each must give owner:/],
])("an initial state without a variable is an error that names the right model (%#)", async (subject, message) => {
  await expect(run(subject)).rejects.toThrow(message);
  await expect(simulate(subject, { runsMax: 1 })).rejects.toThrow(message);
});

/** Yields one list again and again, as most generators of permutations do. */
function* orders(): Generator<readonly number[]> {
  const order = [2, 1];
  yield order;
  order.reverse();
  yield order;
}

test("a generator's initial states count as they were when it yielded them", async () => {
  const subject = model(
    { order: value<readonly number[]>([]) },
    {
      *initial() {
        for (const order of orders()) yield { order };
      },
      actions: () => ({}),
      deadlock: "allowed",
      always: { isSorted: ({ order }) => order[0] === 1 },
    },
  );
  expect((await run(subject)).properties).toMatchObject([
    { verdict: "violated", trace: [{ state: { order: [2, 1] } }] },
  ]);
});

test.each(["add", "remove"])("so do the items that an action gets from a generator, to %s them", async (change) => {
  const subject = model(
    { seen: setOf(change === "add" ? [] : Array.from(orders(), (order) => [...order])) },
    {
      actions: (action) => ({ change: action(() => ({ seen: { [change]: orders() } })) }),
      always: { bothOrNone: ({ seen }) => seen.size !== 1 },
    },
  );
  expect(await run(subject)).toMatchObject({ verdict: "holds", distinct: 2 });
});

test("a generator's initial state still has to be plain", async () => {
  const subject = model(
    { record: value({}) },
    { initial: () => [{ record: { [Symbol.iterator]: 1 } }].values(), actions: () => ({}), deadlock: "allowed" },
  );
  expect((await run(subject)).failure?.error.message).toMatch(/symbol/i);
});

test("a cycle in a generator's initial state is named", async () => {
  const record: { self?: object } = {};
  record.self = record;
  const subject = model({ record: value({}) }, { initial: () => [{ record }].values(), actions: () => ({}) });
  expect((await run(subject)).failure?.error.message).toContain(".self is a cycle");
});

test("an item from a generator may contain a whole function of the state", async () => {
  const subject = model(
    { votes: functionOf(["a"], 0), seen: setOf<object>() },
    { actions: (action) => ({ note: action(({ votes }) => ({ seen: { add: [{ votes }].values() as never } })) }) },
  );
  expect(await run(subject)).toMatchObject({ verdict: "holds", distinct: 2 });
});

test("the types of the variables apply to initial states", async () => {
  const pc = value<"a" | "b">("a");
  // @ts-expect-error -- "c" is not a value of pc
  model({ pc }, { initial: () => [{ pc: "c" }], actions: () => ({}) });
  const subject = model(
    { pc },
    { initial: () => [{ pc: "a" }, { pc: "b" }], actions: () => ({}), deadlock: "allowed" },
  );
  expect((await run(subject)).distinct).toBe(2);
});
