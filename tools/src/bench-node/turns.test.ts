import { expect, test } from "vitest";
import { fairSeconds, takeTurns } from "./turns.ts";

/** Its turns take as long as asked for, and longer by the next of `extra`. */
function taker(name: string, order: string[], extra: number[] = []) {
  return {
    seconds: 0,
    run(seconds: number) {
      order.push(name);
      this.seconds += seconds + (extra.shift() ?? 0);
      return Promise.resolve();
    },
  };
}

test("two loads take turns until each has had its time", async () => {
  const order: string[] = [];
  await takeTurns([taker("a", order), taker("b", order)], 3, 1);
  expect(order.join("")).toBe("ababab");
});

test("a pause of one load counts as its own time, and the other catches up", async () => {
  const order: string[] = [];
  await takeTurns([taker("a", order, [2]), taker("b", order)], 4, 1);
  expect(order.join("")).toBe("abbbab");
});

test("a turn is not longer than the whole time", async () => {
  const only = taker("a", []);
  await takeTurns([only], 0.5, 1);
  expect(only.seconds).toBe(0.5);
});

test.each([
  [
    [0, 0],
    [10, 10],
  ],
  [
    [3, 3],
    [10, 10],
  ],
  [
    [3, 1],
    [11, 9],
  ],
  [
    [4, 0, 0],
    [12, 9, 9],
  ],
  [[0], [10]],
])("loads of 10 s that put off %j processor seconds count as %j on two processors", (putOffs, seconds) => {
  expect(
    fairSeconds(
      putOffs.map((putOff) => ({ seconds: 10, putOff })),
      2,
    ),
  ).toEqual(seconds);
});
