import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { LaggingFollowers } from "./lagging-followers.ts";

test("the log is needed after the index of the slowest follower that has answered recently", () => {
  const lagging = new LaggingFollowers();
  const [b, c] = [nodeId("b"), nodeId("c")];
  const followers = (isActive: boolean) => [
    { node: b, match: 90, isActive: true },
    { node: c, match: 7, isActive },
  ];
  expect(lagging.neededAfter(null, 0, 1_000)).toBe(Infinity);
  expect(lagging.neededAfter(followers(false), 0, 1_000)).toBe(90);
  expect(lagging.neededAfter(followers(true), 500, 1_000)).toBe(7);
  // A follower's activity is checked only from time to time.
  expect(lagging.neededAfter(followers(false), 1_499, 1_000)).toBe(7);
  expect(lagging.neededAfter(followers(false), 1_500, 1_000)).toBe(90);
});
