import { describe, expect, test } from "vitest";
import { Hasher } from "../values/hash.ts";
import { emptyCursor } from "./system.ts";
import { lateList } from "./named.ts";
import { SlotRead } from "./reads.ts";
import { Tuples } from "./tuples.ts";
import { Recorder } from "./recorder.ts";
import { Tracked } from "./tracked.ts";
import { bagList } from "./views.ts";

interface View {
  readonly slot: (index: number) => number;
  /** Two slots. */
  readonly slots: readonly number[];
  readonly bag: readonly number[];
}

/** A function over states that are rows of numbers: `slots` of them, and a bag. */
function over<R>(call: (view: View) => R): {
  tracked: Tracked<R>;
  at: (words: readonly number[]) => R;
  calls: () => number;
} {
  const cursor = emptyCursor();
  const recorder = new Recorder(new Hasher());
  const context = { recorder, cursor, readsWhole: (): boolean => tracked.readsWhole };
  const tuples = new Tuples();
  const slot = (index: number): number => recorder.take(new SlotRead(cursor, index));
  const view: View = {
    slot,
    get slots() {
      return lateList({ name: "slots", read: () => [slot(0), slot(1)] });
    },
    get bag() {
      const bag = { name: "bag", at: 2, tuples, belongs: () => true, value: (id: number) => id, encoding: String };
      return bagList(context, bag);
    },
  };
  let calls = 0;
  const tracked: Tracked<R> = new Tracked(
    "f",
    recorder,
    () => {
      calls++;
      return call(view);
    },
    (result) => result,
  );
  const at = (words: readonly number[]): R => {
    Object.assign(cursor, { words: Int32Array.from(words), at: 0, length: words.length });
    return tracked.evaluate();
  };
  return { tracked, at, calls: () => calls };
}

describe("a function is called twice for each new combination of reads, and once more to check the cache", () => {
  test("of slots", () => {
    const { at, calls } = over(({ slot }) => slot(0) * 10);
    expect([at([1, 1]), at([2, 2, 7])]).toEqual([10, 20]);
    expect(calls()).toBe(4);
    expect([at([1, 2]), at([1, 9]), at([2, 0]), at([1, 3])]).toEqual([10, 10, 20, 10]);
    expect(calls()).toBe(4 + 3);
  });

  test("of any number of values, the first of which may be any", () => {
    const { at, calls } = over(({ slot }) => slot(0) - slot(1));
    const pairs = Array.from({ length: 900 }, (_, n) => [1_000 + (n % 30) * 37, Math.floor(n / 30) * 64] as const);
    for (let time = 0; time < 2; time++) expect(pairs.map(at)).toEqual(pairs.map(([a, b]) => a - b));
    expect(calls()).toBeLessThan(900 + 100);
  });

  test("if a read depends on an earlier one", () => {
    const { at, calls } = over(({ slot }) => (slot(0) === 0 ? "none" : `some ${slot(1)}`));
    expect([at([0, 1]), at([1, 1]), at([1, 2])]).toEqual(["none", "some 1", "some 2"]);
    expect([at([0, 2]), at([1, 1])]).toEqual(["none", "some 1"]);
    expect(calls()).toBe(6 + 2);
  });

  test("for the elements of the bag that a plain predicate selects, not for the whole bag", () => {
    const { at, calls } = over(({ bag }) => bag.filter((item) => item > 5).length);
    expect([at([0, 0]), at([0, 0, 1, 6]), at([0, 0, 6, 7])]).toEqual([0, 1, 2]);
    const learnt = calls();
    expect([at([0, 0, 1]), at([0, 0, 6, 1]), at([0, 0, 1, 6, 7])]).toEqual([0, 1, 2]);
    expect(calls()).toBeLessThanOrEqual(learnt + 6);
  });
});

describe("a predicate is called again", () => {
  test("if it may depend on an earlier read", () => {
    const { at, tracked } = over(({ slot, bag }) => {
      const limit = slot(0);
      return bag.filter((item) => item >= limit);
    });
    expect([at([1, 0, 1, 2]), at([2, 0, 1, 2]), at([3, 0, 1, 2])]).toEqual([[1, 2], [2], []]);
    expect(tracked.readsWhole).toBe(false);
  });

  test("only on items that it would have reached, if it throws", () => {
    const { at, tracked } = over(({ bag }) => {
      const limits = [{ n: 1 }, { n: 1 }] as const;
      return bag.some((item) => limits[item as 0].n === 1);
    });
    expect([at([0, 0, 0, 1]), at([0, 0, 1, 2])]).toEqual([true, true]);
    expect(tracked.readsWhole).toBe(true);
  });
});

describe("lists behave like arrays", () => {
  const words = [3, 1, 10, 9];
  test.each<
    [
      string,
      (items: Pick<readonly number[], "some" | "every" | "filter" | "find" | "map"> & Iterable<number>) => unknown,
    ]
  >([
    ["some", (items) => [items.some((n) => n === 3), items.some((n) => n === 4), items.some((n) => n === 10)]],
    ["every", (items) => [items.every((n) => n > 0), items.every((n) => n > 2)]],
    [
      "filter",
      (items) => [items.filter((n) => n > 2), items.filter(() => false), items.filter((n) => (n % 2) as never)],
    ],
    ["find", (items) => [items.find((n) => n < 3), items.find((n) => n > 9), items.find(() => false)]],
    ["map", (items) => [items.map((n) => ({ n })), items.map(() => undefined)]],
    ["iteration", (items) => [[...items]]],
  ])("%s", (_, ask) => {
    expect(over(({ slots }) => ask(slots as never)).at(words)).toEqual(ask([3, 1]));
    // In the order of the encodings.
    expect(over(({ bag }) => ask(bag as never)).at(words)).toEqual(ask([10, 9]));
  });
});
