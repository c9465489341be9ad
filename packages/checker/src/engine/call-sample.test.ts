import { expect, test } from "vitest";
import { CallSample } from "./call-sample.ts";

/** Counts so many calls of a path. Returns the numbers of those that are made twice. */
function twiceAmong(sample: CallSample, path: string, calls: number): readonly number[] {
  return Array.from({ length: calls }, (_, call) => call).filter(() => {
    sample.count(path);
    return sample.isTwice;
  });
}

const FIRST = Array.from({ length: 64 }, (_, call) => call);

test("the first 64 calls of each path are made twice, and then one in 256", () => {
  const sample = new CallSample();
  expect(twiceAmong(sample, "early", 600)).toEqual([...FIRST, 256, 512]);
  expect(twiceAmong(sample, "late", 600)).toEqual([...FIRST, 256, 512]);
});

test("paths after the first 256 count as one, and the earlier ones keep their counts", () => {
  const sample = new CallSample();
  for (let path = 0; path < 256; path++) sample.count(`path ${path}`);
  expect(twiceAmong(sample, "one more", 100)).toEqual(FIRST);
  expect(twiceAmong(sample, "another", 100)).toEqual([]);
  expect(twiceAmong(sample, "path 255", 100)).toEqual(FIRST.slice(0, -1));
});

test("a call that is watched is also made twice, since the second call shows whether watching is worth it", () => {
  const sample = new CallSample();
  sample.count("early");
  twiceAmong(sample, "late", 4_096);
  expect([sample.isWatched, sample.isTwice]).toEqual([true, true]);
});
