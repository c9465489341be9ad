import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { within } from "./stage.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

test("a result that comes in time leaves no timer", async () => {
  expect(await within(60_000, Promise.resolve("ended"))).toBe("ended");
  expect(vi.getTimerCount()).toBe(0);
});

test("one that never comes is null after the time", async () => {
  const result = within(60_000, new Promise(() => {}));
  await vi.advanceTimersByTimeAsync(60_000);
  expect(await result).toBeNull();
});
