import { expect, test } from "vitest";
import { lastRemovals, NOTHING_HELD } from "./difference.ts";
import { entryKey } from "./record.ts";

test.each([
  [3, 3],
  [20_001, 20_000],
])("of %i obsolete entries, closing removes the oldest %i", (obsolete, removed) => {
  const operations = lastRemovals({ ...NOTHING_HELD, left: { from: 11, through: 10 + obsolete } });
  expect(operations).toHaveLength(removed);
  expect([operations[0], operations.at(-1)]).toEqual(
    [11, 10 + removed].map((at) => ({ type: "remove", key: entryKey(at) })),
  );
});
