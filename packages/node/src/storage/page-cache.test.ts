/** Which pages a full cache keeps. */

import { expect, test } from "vitest";
import { PageCache } from "./page-cache.ts";
import type { CachedRuns } from "./page-cache.ts";

/** Ten more can be passing. */
const ROOM = 320;

const pages = (count: number): CachedRuns[] =>
  Array.from({ length: count }, () => ({ runs: null, isRecent: false, memory: 1 }));
const inMemory = (of: readonly CachedRuns[]): number => of.filter(({ runs }) => runs !== null).length;

/** A full cache. `use` returns how many of the pages had to be read from the disk. */
function full() {
  const cache = new PageCache(() => ROOM);
  const use = (used: readonly CachedRuns[]): number =>
    used.filter((page) => {
      page.isRecent = true;
      if (page.runs !== null) return false;
      cache.add(page, []);
      return true;
    }).length;
  const first = pages(ROOM);
  use(first);
  return { cache, use, first };
}

test("most pages stay while as many others are read once", () => {
  const { use, first } = full();
  const others = pages(ROOM);
  use(others);
  expect(inMemory(first)).toBeGreaterThan(ROOM * 0.8);
  expect(inMemory([...first, ...others])).toBe(ROOM + 10);
});

test("a few pages that are used several times in a row are read once", () => {
  const { use } = full();
  use(pages(ROOM));
  const few = pages(10);
  expect(use([...few, ...few, ...few])).toBe(10);
});

test.each([15, 16, 31])("a page that is used after every %i others gets in", (between) => {
  const { use } = full();
  const often = pages(1);
  let reads = 0;
  for (let round = 0; round < 300; round++) {
    reads += use(often);
    use(pages(between));
  }
  expect(reads).toBeLessThan(50);
});

test("other pages take the place of all, once they are the ones in use", () => {
  const { use } = full();
  const others = pages(ROOM);
  for (let round = 0; round < 100; round++) use(others);
  expect(use(others)).toBe(0);
});

test("a forgotten page leaves memory and makes room, whether or not the cache had taken it", () => {
  const { cache, use, first } = full();
  const others = pages(40);
  use(others);
  for (const page of [...first, ...others]) cache.forget(page);
  expect([inMemory([...first, ...others]), cache.bytes]).toEqual([0, 0]);
  const later = pages(2 * ROOM);
  use(later);
  expect(inMemory(later)).toBe(ROOM + 10);
});

test("a forgotten page that an earlier state reads again counts once", () => {
  const { cache, use, first } = full();
  const [forgotten, others] = [first.slice(0, 10), pages(10)];
  for (const page of forgotten) cache.forget(page);
  use(others);
  // The hand then stops at each place, also at those where the forgotten pages were.
  for (const page of forgotten) {
    use([page]);
    for (const one of first) one.isRecent = false;
    others.push(...pages(3));
    use(others.slice(-3));
  }
  for (const page of [...first, ...others]) cache.forget(page);
  expect(cache.bytes).toBe(0);
});

test.each(["add", "addWritten"] as const)("pages leave at the next %s when the limit has fallen", (next) => {
  let room = ROOM;
  const cache = new PageCache(() => room);
  const all = pages(ROOM);
  for (const page of all) cache.add(page, []);
  room = ROOM / 4;
  for (const page of pages(1)) cache[next](page, []);
  expect([cache.bytes, inMemory(all)]).toEqual([room, room]);
});
