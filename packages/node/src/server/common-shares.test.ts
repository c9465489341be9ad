import { expect, test } from "vitest";
import { memoryShares } from "../memory.ts";
import { commonShares, heapFeature } from "./common-shares.ts";

const MIB = 1024 * 1024;

test("the shares follow the smallest heap that is announced at the moment", () => {
  let announced = [["segments", heapFeature(2048 * MIB)]];
  const shares = commonShares({ lastFeatures: () => announced }, 1024 * MIB);
  expect(shares()).toEqual(memoryShares(1024 * MIB));
  announced = [[heapFeature(512 * MIB)], ["segments", heapFeature(256 * MIB)], [heapFeature(2048 * MIB)]];
  expect(shares()).toEqual(memoryShares(256 * MIB));
  announced = [[heapFeature(512 * MIB)], ["segments"], [heapFeature(2048 * MIB)]];
  expect(shares()).toEqual(memoryShares(512 * MIB));
  announced = [];
  expect(shares()).toEqual(memoryShares(1024 * MIB));
});

test("a member of an earlier version does not count, nor does a size that no heap has", () => {
  const announced = [[], ["segments"], [heapFeature(0)], [heapFeature(-1)], [heapFeature(NaN)]];
  expect(commonShares({ lastFeatures: () => announced }, 1024 * MIB)()).toEqual(memoryShares(1024 * MIB));
});
