import { expect, test } from "vitest";
import type { Offer } from "../engine/divided-set.ts";
import { VisitedSet } from "../engine/visited-set.ts";
import { run } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import { Coordinator } from "./coordinator.ts";
import type { Order } from "./share.ts";

const nothing = (): void => {};

test("if one search runs out of time before the division, the other does not continue with half of the states", async () => {
  const coordinator = new Coordinator(2, {}, nothing, nothing);
  const waiting = coordinator.meet(0, { type: "undivided", queueHash: 1 });
  coordinator.end(1, { ...(await run(countingCluster(), { statesMax: 1 })), limit: "time-limit" });
  expect(await waiting).toEqual({ type: "stop", limit: "time-limit" });
});

test("if a call takes too long for one search before the division, its result is that of all", async () => {
  const coordinator = new Coordinator(2, {}, nothing, nothing);
  const waiting = coordinator.meet(0, { type: "undivided", queueHash: 1 });
  const stopped = await run(countingCluster(), { statesMax: 1 });
  const failed = { ...stopped, limit: null, verdict: "failed" } as const;
  coordinator.end(1, failed);
  expect(await waiting).toEqual({ type: "stop", limit: "interrupted" });
  coordinator.end(0, { ...stopped, limit: "interrupted" });
  expect(coordinator.result()).toBe(failed);
});

test("if one search fills its heap before the division, the result says so", async () => {
  const coordinator = new Coordinator(2, {}, nothing, nothing);
  const stopped = { ...(await run(countingCluster(), { statesMax: 1 })), limit: "memory" } as const;
  coordinator.end(0, stopped);
  coordinator.end(1, { ...stopped, fullHeap: "Full." });
  expect(coordinator.result().fullHeap).toBe("Full.");
});

const offer: Offer = { fingerprints: new Int32Array(0), known: new Uint8Array(0), ends: new Int32Array(0) };
const { tables } = new VisitedSet();

/** Two searches exchange what they have found, and then know so many states together. @returns the order after that */
async function exchange(
  coordinator: Coordinator,
  distinct: number,
  areAtLevelEnd: readonly boolean[],
  isMemoryFull = false,
): Promise<Order> {
  const found = areAtLevelEnd.map((isAtLevelEnd, part) =>
    coordinator.meet(part, { type: "found", offer, isAtLevelEnd, limit: null }),
  );
  for (const order of await Promise.all(found)) expect(order).toEqual({ type: "compare", offers: [offer, offer] });
  const compared = [distinct, 0].map((distinct, part) =>
    coordinator.meet(part, {
      type: "compared",
      distinct,
      tables,
      isMemoryFull: isMemoryFull && part === 1,
      extent: { depth: 3 + part, isOutOfBudget: part === 0, isConstrained: part === 1 },
    }),
  );
  const [first, second] = await Promise.all(compared);
  expect(second).toEqual(first);
  return first as Order;
}

test("the searches end when a whole level has nothing new, even if it was compared in several steps", async () => {
  let calls = 0;
  const coordinator = new Coordinator(2, {}, () => calls++, nothing);
  expect(await exchange(coordinator, 10, [true, true])).toMatchObject({ type: "go", isNextLevel: true });
  expect(calls).toBe(0);
  expect(await exchange(coordinator, 12, [true, false])).toMatchObject({ type: "go", isNextLevel: false });
  expect(calls).toBe(1);
  expect(await exchange(coordinator, 12, [true, true])).toMatchObject({ type: "go", isNextLevel: true });
  expect(await exchange(coordinator, 12, [true, true])).toEqual({
    type: "end",
    extent: { depth: 4, isOutOfBudget: true, isConstrained: true },
  });
});

test("a search that is past the run of a violation does not stop one that is still before it", async () => {
  const calls: number[] = [];
  const coordinator = new Coordinator(3, {}, (afterRun) => calls.push(afterRun), nothing);
  const found = { type: "found", offer, isAtLevelEnd: false, limit: null } as const;
  void coordinator.meet(2, { ...found, findingRun: 50 });
  void coordinator.meet(0, found);
  expect(calls).toEqual([50]);
  coordinator.stop("interrupted");
  await coordinator.meet(1, { ...found, findingRun: 40 });
  expect(calls).toEqual([50, -1, -1]);
});

test("each search may find its share of the states that a limit leaves", async () => {
  const coordinator = new Coordinator(2, { statesMax: 100 }, nothing, nothing);
  expect(await exchange(coordinator, 40, [true, true])).toMatchObject({ type: "go", room: 30 });
  expect(await exchange(coordinator, 99, [false, false])).toMatchObject({ type: "go", room: 1 });
  expect(await exchange(coordinator, 101, [false, false])).toEqual({ type: "stop", limit: "max-states" });
});

test("if memory runs out for one search, all end", async () => {
  const coordinator = new Coordinator(2, {}, nothing, nothing);
  expect(await exchange(coordinator, 40, [true, true], true)).toEqual({ type: "stop", limit: "memory" });
});
