import { expect, test } from "vitest";
import { chunkKey, pageKey } from "./record.ts";
import { UnusedRecords } from "./unused-records.ts";

test("the keys of unused records come once, in order and in portions", () => {
  const unused = new UnusedRecords();
  for (const id of [7, 2 ** 33, 100, 9]) unused.addPage(id);
  for (const id of [12, 3]) unused.addChunk(id);
  expect(unused.count).toBe(6);
  expect(unused.take(3)).toEqual([...[3, 12].map(chunkKey), pageKey(7)]);
  // Later ones come after these.
  unused.addPage(8);
  expect(unused.count).toBe(4);
  expect(unused.take(2)).toEqual([9, 100].map(pageKey));
  expect(unused.take(3)).toEqual([2 ** 33, 8].map(pageKey));
  expect([unused.count, ...unused.take(3)]).toEqual([0]);
});
