import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { LongCopies } from "./long-copies.ts";

const [a, b] = [nodeId("a"), nodeId("b")];
const long = (ballot: number) => ({ ballot, value: "v".repeat(100_000) });

test("only an equal long message to the same member is a copy", () => {
  const copies = new LongCopies(1_000, new FakeClock());
  expect([copies.includes(a, long(1)), copies.includes(a, long(1))]).toEqual([false, true]);
  expect([copies.includes(a, "short"), copies.includes(a, "short")]).toEqual([false, false]);
  expect([copies.includes(a, long(1)), copies.includes(b, long(1))]).toEqual([true, false]);
  expect(copies.includes(a, long(2))).toBe(false);
});

test("copies are sent more and more seldom, and at once after a loss", () => {
  const clock = new FakeClock();
  const copies = new LongCopies(1_000, clock);
  const sentAt: number[] = [];
  for (; clock.now() < 10_000; clock.advance(500)) {
    if (clock.now() === 8_500) copies.forget(a);
    if (clock.now() === 2_000) copies.forget(b);
    if (!copies.includes(a, long(1))) sentAt.push(clock.now());
  }
  expect(sentAt).toEqual([0, 1_000, 3_000, 7_000, 8_500, 9_500]);
});
