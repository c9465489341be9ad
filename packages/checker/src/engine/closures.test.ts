/** Ways in which a JavaScript closure can depend on more than its item. Each of them once hid a broken property. */

import { expect, test } from "vitest";
import { model, setOf, value } from "../model/model.ts";
import type { Model, ModelState } from "../model/model.ts";
import { naiveExplore } from "../naive/explore.ts";
import { naiveModel } from "../naive/model.ts";
import { run } from "../run.ts";
import { ON_ORDER } from "../values/purity.ts";

type View = ModelState<{ x: ReturnType<typeof value<number>>; s: ReturnType<typeof setOf<number>> }>;

/** Counts to 5 and keeps every number in a set; checks the property `holds` in each state. */
function counting(holds: (state: View) => boolean): Model {
  return model(
    { x: value<number>(0), s: setOf<number>() },
    {
      actions: (action) => ({
        count: action(({ x }) => (x < 5 ? { x: x + 1, s: { add: [x + 1] } } : undefined)),
      }),
      always: { holds },
      deadlock: "allowed",
    },
  );
}

const broken: { readonly [name: string]: (state: View) => boolean } = {
  "a closure that takes notes": ({ s }) => {
    let largest = 0;
    s.every((item) => {
      largest = Math.max(largest, item);
      return true;
    });
    return largest < 3;
  },
  "a captured variable that changes after the read": ({ s }) => {
    let limit = 2;
    const exceeds = s.some((item) => item > limit);
    limit = 99;
    return !exceeds;
  },
  "a captured variable that changes from read to read": ({ s }) => {
    let previous = 3;
    for (const step of [0, 1]) {
      const limit = (): number => previous + step;
      if (s.some((item) => item > limit())) return false;
      previous += 10;
    }
    return true;
  },
  "a read of the state inside a closure that catches its refusal": (state) =>
    !state.s.some((item) => {
      try {
        return item > 2 && state.x > 3;
      } catch {
        return false;
      }
    }),
  "a property that catches the refusal of a read inside a closure": (state) => {
    try {
      return !state.s.some((item) => item > 2 && state.x > 3);
    } catch {
      return true;
    }
  },
};

test.each(Object.entries(broken))("%s does not hide that a property breaks", async (_name, holds) => {
  const found = await run(counting(holds));
  const naive = naiveExplore(naiveModel(counting(holds)));
  expect(naive.violated).toBe("holds");
  expect(found.verdict).toBe("violated");
  expect(found.properties[0]?.trace).toHaveLength(naive.violatedAt ?? 0);
});

test("a predicate may capture each field of a record in turn", async () => {
  const voting = model(
    { hasVoted: value({ ann: false, bob: false }), votes: setOf<string>() },
    {
      actions: (action) => ({
        vote: action({ voter: ["ann", "bob"] }, ({ hasVoted }, { voter }) => ({
          hasVoted: { ...hasVoted, [voter]: true },
          votes: { add: [voter] },
        })),
      }),
      always: {
        agree: ({ hasVoted, votes }) =>
          Object.entries(hasVoted).every(([voter, has]) => votes.some((vote) => vote === voter) === has),
      },
    },
  );
  const found = await run(voting);
  expect(found.failure?.error.message).toBeUndefined();
  expect(found.verdict).toBe("holds");
});

test("a property may rely on what such a predicate finds", async () => {
  const voting = model(
    { hasVoted: value({ ann: false, bob: false }), votes: setOf<{ voter: string; term: number }>() },
    {
      actions: (action) => ({
        vote: action({ voter: ["ann", "bob"] }, ({ hasVoted }, { voter }) => ({
          hasVoted: { ...hasVoted, [voter]: true },
          votes: { add: [{ voter, term: 1 }] },
        })),
      }),
      always: {
        agree: ({ hasVoted, votes }) =>
          Object.entries(hasVoted).every(([voter, has]) => {
            const found = votes.find((vote) => vote.voter === voter);
            return has ? (found as { term: number }).term === 1 : found === undefined;
          }),
      },
    },
  );
  const found = await run(voting);
  expect(found.failure?.error.message).toBeUndefined();
  expect(found.verdict).toBe("holds");
});

test("a predicate that captures the first field of a record does not hide that the order of fields matters", async () => {
  const queue = model(
    { waiting: value<{ readonly [name: string]: boolean }>({}), banned: setOf(["bob"]) },
    {
      actions: (action) => ({
        join: action({ name: ["ann", "bob"] }, ({ waiting }, { name }) => ({ waiting: { ...waiting, [name]: true } })),
      }),
      always: {
        firstOfTwoIsAllowed: ({ waiting, banned }) => {
          const [first, second] = Object.keys(waiting);
          return second === undefined || !banned.some((name) => name === first);
        },
      },
    },
  );
  expect((await run(queue)).failure?.error.message).toContain(ON_ORDER);
});

test("a predicate that compares records by identity still only gives a warning", async () => {
  const found = await run(
    model(
      { last: value({ term: 1, index: 1 }), log: setOf([{ term: 1, index: 1 }]) },
      {
        actions: (action) => ({ wait: action(() => ({})) }),
        always: { isLogged: ({ last, log }) => log.some((entry) => entry === last) },
      },
    ),
  );
  expect(found.verdict).toBe("holds");
});
