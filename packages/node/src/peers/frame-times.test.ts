import { expect, test } from "vitest";
import { FrameTimes } from "./frame-times.ts";

test("frames that arrive in one piece take no time, however long they keep coming", () => {
  const times = new FrameTimes(1_000);
  for (let now = 0; now < 5_000; now += 100) times.onPiece(now, true, false);
  expect(times.longestMs(5_000)).toBe(0);
});

test("a piece that ends one frame and begins the next starts the count again", () => {
  const times = new FrameTimes(1_000);
  for (let now = 0; now <= 5_000; now += 10) times.onPiece(now, true, true);
  expect(times.longestMs(5_000)).toBe(10);
});

test("a slow frame counts while its pieces come, and for a while after the last one", () => {
  const times = new FrameTimes(1_000);
  for (let now = 0; now <= 3_000; now += 500) times.onPiece(now, false, true);
  expect([times.longestMs(3_999), times.longestMs(4_000)]).toEqual([3_000, 0]);
  times.onPiece(5_000, true, true);
  times.onPiece(5_100, false, true);
  expect([times.longestMs(5_999), times.longestMs(6_000)]).toEqual([5_000, 0]);
});
