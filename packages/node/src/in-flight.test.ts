/** Entries that come and go, by number. */

import { execFileSync } from "node:child_process";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { InFlight } from "./in-flight.ts";

test("is a map with numbers as keys", () => {
  const calls = new InFlight<string>(1);
  for (const number of [9, 3, 5]) calls.set(number, `call ${number}`);
  calls.set(3, "again");
  expect([calls.size, calls.all()]).toEqual([3, ["again", "call 5", "call 9"]]);
  expect([calls.take(5), calls.take(5), calls.get(5), calls.has(5)]).toEqual(["call 5", undefined, undefined, false]);
  expect([calls.size, calls.get(9), calls.has(9)]).toEqual([2, "call 9", true]);
  calls.clear();
  expect([calls.size, calls.all(), calls.has(9)]).toEqual([0, [], false]);
});

test("agrees with a Map after any changes", async () => {
  // Numbers that differ only above 32 bits have the same home.
  const number = fc.tuple(fc.nat(40), fc.nat(2)).map(([low, high]) => low + high * 2 ** 32);
  await fc.assert(
    fc.property(
      fc.nat(),
      fc.array(fc.tuple(fc.boolean(), number), { size: "max", maxLength: 400 }),
      (seed, changes) => {
        const [calls, map] = [new InFlight<number>(seed), new Map<number, number>()];
        for (const [at, [isSet, key]] of changes.entries()) {
          if (isSet) {
            calls.set(key, at);
            map.set(key, at);
          } else {
            expect(calls.take(key)).toBe(map.get(key));
            map.delete(key);
          }
        }
        const entries = [...map].sort(([a], [b]) => a - b);
        expect(entries.map(([key]) => [key, calls.get(key)])).toEqual(entries);
        expect([calls.size, calls.all()]).toEqual([map.size, entries.map(([, call]) => call)]);
      },
    ),
  );
});

test("keeps the remaining calls when it shrinks after a burst", () => {
  const calls = new InFlight<number>(1);
  const numbers = Array.from({ length: 50_000 }, (_, at) => at);
  for (const number of numbers) calls.set(number, number);
  const [kept, ended] = [numbers.filter((at) => at % 1_000 === 0), numbers.filter((at) => at % 1_000 !== 0)];
  expect(ended.every((number) => calls.take(number) === number)).toBe(true);
  expect([calls.all(), kept.map((number) => calls.get(number))]).toEqual([kept, kept]);
  expect(calls.capacity).toBe(1024);
});

/** How much the part of memory grows that is rarely collected, while calls of 32 MB in all come and go in `table`. */
function keptBytes(table: string, take: string, burst: number): number {
  const script = `
    import { getHeapSpaceStatistics } from "node:v8";
    import { InFlight } from ${JSON.stringify(new URL("in-flight.ts", import.meta.url))};
    const oldBytes = () => getHeapSpaceStatistics().find((space) => space.space_name === "old_space").space_used_size;
    const collectNew = () => gc({ type: "minor" });
    const earlier = ${table};
    for (let at = 0; at < ${burst}; at++) {
      earlier.set(at, at);
      if (at % 200 === 0) collectNew();
    }
    const calls = ${table};
    // Only tables that have got old can keep calls alive.
    for (let times = 0; times < 3; times++) collectNew();
    const before = oldBytes();
    for (let at = 1; at <= 20_000; at++) {
      calls.set(at, Array.from({ length: 200 }, () => 0));
      calls.${take}(at - 100);
      if (at % 2_000 === 0) collectNew();
    }
    console.log(String(oldBytes() - before));`;
  // The result must not depend on other tests, on V8's threads, or on a full collection.
  const memory = ["--min-semi-space-size=16", "--max-semi-space-size=16", "--initial-old-space-size=256"];
  const flags = ["--expose-gc", "--single-threaded", "--no-incremental-marking", ...memory];
  const words = [...flags, "--import", import.meta.resolve("tsx"), "--input-type=module", "--eval", script];
  return Number.parseInt(execFileSync(process.execPath, words, { encoding: "utf8" }), 10);
}

test.each([0, 20_000])("ended calls are garbage at once, after a burst of %i", (burst) => {
  expect(keptBytes("new InFlight(1)", "take", burst)).toBeLessThan(3_000_000);
});

test("those in a Map are not", () => {
  expect(keptBytes("new Map()", "delete", 0)).toBeGreaterThan(3_000_000);
});
