import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { monotonicClock } from "./clock.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

const DAY_MS = 24 * 60 * 60 * 1000;

test("an alarm rings at its time and not before, however far away that is", () => {
  const rung: number[] = [];
  for (const days of [1, 30, 400]) {
    monotonicClock.alarm(monotonicClock.now() + days * DAY_MS, () => rung.push(days));
  }
  vi.advanceTimersByTime(30 * DAY_MS - 1);
  expect(rung).toEqual([1]);
  vi.advanceTimersByTime(1);
  expect(rung).toEqual([1, 30]);
  vi.advanceTimersByTime(370 * DAY_MS - 1);
  expect(rung).toEqual([1, 30]);
  vi.advanceTimersByTime(1);
  expect(rung).toEqual([1, 30, 400]);
});

test("an alarm does not keep the process alive", () => {
  vi.useRealTimers();
  const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === "Timeout").length;
  const before = timers();
  const cancel = monotonicClock.alarm(monotonicClock.now() + DAY_MS, () => undefined);
  expect(timers()).toBe(before);
  cancel();
});

test("a long alarm can be cancelled at any time", () => {
  const rung: number[] = [];
  const cancel = monotonicClock.alarm(monotonicClock.now() + 100 * DAY_MS, () => rung.push(1));
  vi.advanceTimersByTime(60 * DAY_MS);
  cancel();
  vi.advanceTimersByTime(60 * DAY_MS);
  expect(rung).toEqual([]);
});
