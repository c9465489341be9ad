/** Entries that come and go, by number. */

import { getHeapSpaceStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import fc from "fast-check";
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

test("agrees with a Map after any changes", () => {
  // Numbers that differ only above 32 bits have the same home.
  const number = fc.tuple(fc.nat(40), fc.nat(2)).map(([low, high]) => low + high * 2 ** 32);
  fc.assert(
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

setFlagsFromString("--expose-gc");
/** Collects only what is new, as V8 does most of the time. */
const collectNew = runInNewContext("() => gc({ type: 'minor' })");

/** The size of the part of memory that is rarely collected. */
function oldBytes(): number {
  return getHeapSpaceStatistics().find(({ space_name: name }) => name === "old_space")?.space_used_size ?? 0;
}

test("ended calls are garbage at once, which those in a Map are not", () => {
  const calls = new InFlight<object>(1);
  const newCall = (): object => Array.from({ length: 200 }, () => 0);
  calls.set(0, newCall());
  // Only tables that have got old can keep calls alive.
  for (let times = 0; times < 3; times++) collectNew();
  const before = oldBytes();
  for (let at = 1; at <= 20_000; at++) {
    calls.set(at, newCall());
    calls.take(at - 100);
    if (at % 2_000 === 0) collectNew();
  }
  expect(oldBytes() - before).toBeLessThan(3_000_000);
});
