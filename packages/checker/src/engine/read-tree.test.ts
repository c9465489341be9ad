import * as fc from "fast-check";
import { expect, test } from "vitest";
import { ABSENT } from "./pair-map.ts";
import { OrderError, ReadTree } from "./read-tree.ts";
import { MembershipRead, ProjectionRead, SlotRead } from "./reads.ts";

test("a tree finds its own reads, also if other trees ask for them too", () => {
  const state = { words: Int32Array.of(3, 5), at: 0, length: 2 };
  const [first, second] = [0, 1].map((slot) => new ProjectionRead(state, slot, (id) => 10 * id)) as [
    ProjectionRead,
    ProjectionRead,
  ];
  const [one, other] = [new ReadTree(), new ReadTree()];
  const inOrder = [first, second].map((read) => ({ read, key: read.ask() }));
  expect(one.add(inOrder, 1)).toBe(ABSENT);
  expect(other.add(inOrder.toReversed(), 2)).toBe(ABSENT);
  expect([one.find(), other.find()]).toEqual([1, 2]);

  const third = new ProjectionRead(state, 0, (id) => id);
  expect(
    one.add(
      [
        { read: first, key: 40 },
        { read: third, key: 4 },
      ],
      3,
    ),
  ).toBe(ABSENT);
  state.words[0] = 4;
  expect([one.find(), other.find()]).toEqual([3, ABSENT]);
});

test("a tree finds all that was added and nothing else, while its nodes grow and move", async () => {
  const keys = fc.tuple(fc.nat(20), fc.nat(5), fc.nat(5));
  await fc.assert(
    fc.property(fc.array(keys, { maxLength: 200, size: "max" }), (states) => {
      const words = new Int32Array(4);
      // Each has a cursor of its own.
      const reads = [0, 1, 2].map((at) => new SlotRead({ words, at, length: 2 }, 1));
      const tree = new ReadTree();
      const known = new Map<string, number>();
      for (const [result, state] of [...states, ...states].entries()) {
        words.set(state, 1);
        const log = reads.slice(0, 1 + (state[0] % 3)).map((read) => ({ read, key: read.key() }));
        const path = log.map(({ key }) => key).join();
        const expected = known.get(path) ?? ABSENT;
        expect([tree.find(), tree.add(log, result)]).toEqual([expected, expected]);
        if (expected === ABSENT) known.set(path, result);
      }
    }),
  );
});

test.for([
  { first: [], second: [0] },
  { first: [0], second: [] },
  { first: [0], second: [0, 1] },
  { first: [0, 1], second: [0] },
  { first: [0, 1], second: [0, 2] },
])("a function can't read the slots $first, and $second after the same answers", ({ first, second }) => {
  const state = { words: new Int32Array(3), at: 0, length: 3 };
  const logOf = (slots: readonly number[]) => slots.map((slot) => ({ read: new SlotRead(state, slot), key: 0 }));
  const tree = new ReadTree();
  tree.add(logOf(first), 0);
  expect(() => tree.add(logOf(second), 0)).toThrow(OrderError);
  expect(tree.find()).toBe(0);
});

test("a tree asks for the elements of both states of a step", () => {
  const [before, after] = [new Int32Array(3), new Int32Array(3)];
  const reads = [before, after].map((words) => new MembershipRead({ words, at: 0, length: 3 }, 1, 5));
  const tree = new ReadTree();
  // The slot has the same id as the element, and is not part of the bag.
  const states = [
    [5, 2, 5],
    [5, 2, 6],
  ];
  const steps = states.flatMap((one) => states.map((other) => [one, other] as const));
  for (const known of [false, true]) {
    for (const [result, [one, other]] of steps.entries()) {
      before.set(one);
      after.set(other);
      expect(tree.find()).toBe(known ? result : ABSENT);
      tree.add(
        reads.map((read) => ({ read, key: read.key() })),
        result,
      );
    }
  }
});
