import { expect, test } from "vitest";
import { Unapplied } from "./unapplied.ts";

/** Two lots, which end at the indexes 3 and 5. */
function twoLots(): Unapplied {
  const unapplied = new Unapplied();
  unapplied.add(100);
  unapplied.update({ done: 0, last: 3 });
  unapplied.add(20);
  unapplied.update({ done: 0, last: 5 });
  return unapplied;
}

test("a lot counts until its last entry is applied", () => {
  const unapplied = twoLots();
  const after = (done: number) => [unapplied.update({ done, last: 5 }), unapplied.bytes];
  expect([2, 3, 4, 5].map(after)).toEqual([
    [false, 120],
    [true, 20],
    [false, 20],
    [true, 0],
  ]);
});

test.each([
  ["another leader has removed them", { done: 2, last: 2 }],
  ["a snapshot has replaced them", { done: 9, last: 12 }],
])("lots no longer count if %s", (_, logged) => {
  const unapplied = twoLots();
  unapplied.update(logged);
  expect(unapplied.bytes).toBe(0);
});

test("a lot that waits before the log counts until it has been in both", () => {
  const unapplied = new Unapplied();
  unapplied.add(100);
  unapplied.update({ done: 7, last: 7 }, { done: 0, last: 2 });
  unapplied.update({ done: 8, last: 8 }, { done: 1, last: 2 });
  unapplied.update({ done: 8, last: 9 }, { done: 2, last: 2 });
  expect(unapplied.bytes).toBe(100);
  unapplied.update({ done: 9, last: 9 }, { done: 2, last: 2 });
  expect(unapplied.bytes).toBe(0);
});
