import { expect, test } from "vitest";
import { run } from "../run.ts";
import { isEqual } from "../values/equal.ts";
import { model, setOf } from "./model.ts";

test.each<[string, unknown, string]>([
  ["a text for a list", { add: "xy" }, 'it returned add: "xy" for votes, which is a set and needs a list of items'],
  ["an item for a list", { remove: { n: 1 } }, 'it returned remove: {"n":1} for votes, which is a set'],
])("a set rejects %s", async (_, change, message) => {
  const subject = model(
    { votes: setOf<string>() },
    { actions: (action) => ({ vote: action(() => ({ votes: change as { readonly add: readonly string[] } })) }) },
  );
  expect((await run(subject)).failure?.error.message).toContain(message);
});

test("a text is not a set's initial value", async () => {
  const subject = model({ votes: setOf("xy" as unknown as readonly string[]) }, { actions: () => ({}) });
  await expect(run(subject)).rejects.toThrow("votes has a text as its initial value instead of a list of items");
});

test("adding an item that is there, or removing one that is not, leads to no other state", async () => {
  const subject = model(
    { votes: setOf<string>() },
    {
      actions: (action) => ({
        add: action({ vote: ["a", "b"] }, (_, { vote }) => ({ votes: { add: [vote] } })),
        remove: action({ vote: ["a", "b"] }, (_, { vote }) => ({ votes: { remove: [vote] } })),
      }),
    },
  );
  expect(await run(subject, { statesMax: 100 })).toMatchObject({ verdict: "holds", distinct: 4, generated: 17 });
});

test.each([
  [[9, 10], 1],
  [[10, 9], 0],
  [[9, 11], 0],
  [[9, 9], 0],
  [[9, 10, 11], 0],
])("isEqual of the set of 9 and 10 and the list %j gives %i warnings", async (list, count) => {
  const subject = model(
    { done: setOf([9, 10]) },
    {
      actions: () => ({}),
      deadlock: "allowed",
      sometimes: { left: (s) => !isEqual(s.done, list), right: (s) => !isEqual(list, s.done) },
    },
  );
  const { missingFields = [] } = await run(subject);
  for (const name of ["left", "right"]) {
    const start = `${name} compares the set done with a list of its items in another order`;
    expect(missingFields.filter((warning) => warning.includes(start))).toHaveLength(count);
  }
});
