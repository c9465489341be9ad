import * as fc from "fast-check";
import { expect, test } from "vitest";
import { DividedSet } from "./divided-set.ts";
import { VisitedSet } from "./visited-set.ts";

const RUNS = 6;
/** Few low halves, and high ones from the whole range, so that most fingerprints occur several times. */
const fingerprint = fc.tuple(fc.nat(3), fc.constantFrom(0, 1, 2 ** 30, 2 ** 31 - 1, -(2 ** 31), -(2 ** 30), -1));
/** What the state of each run finds, from one exchange to the next. */
const exchanges = fc.array(fc.array(fc.array(fingerprint, { maxLength: 8 }), { minLength: RUNS, maxLength: RUNS }), {
  maxLength: 5,
});

test("searches that divide the work keep the states that one search would find first, in its order", async () => {
  await fc.assert(
    fc.property(exchanges, fc.integer({ min: 1, max: 4 }), (exchanges, parts) => {
      const before = new VisitedSet();
      before.add(0, 0);
      const model = new Set(["0 0"]);
      const searches = Array.from({ length: parts }, (_, part) => {
        // One state for each run, of which only every nth is this search's.
        const states = new DividedSet(
          before,
          part,
          parts,
          Int32Array.from({ length: RUNS }, (_, run) => run + 1),
          0,
        );
        states.descend(0);
        return { states, parents: [] as number[], areKnown: [] as boolean[] };
      });
      const exchange = (): boolean => {
        const offers = searches.map(({ states, parents }) => states.offer((at) => parents[at] as number));
        for (const { states } of searches) states.compare(offers);
        const isRight = searches.every(({ states, areKnown }) => areKnown.every((is, at) => states.isKnown(at) === is));
        const tables = searches.map(({ states }) => states.ownTables);
        for (const search of searches) {
          search.states.goOn(search.areKnown.filter(Boolean).length);
          search.states.use(tables);
          search.parents = [];
          search.areKnown = [];
        }
        return isRight;
      };
      const areRight = exchanges.every((runs) => {
        for (const [run, found] of runs.entries()) {
          const search = searches[run % parts] as (typeof searches)[number];
          for (const [lo, hi] of found) {
            const isKnown = model.has(`${lo} ${hi}`);
            model.add(`${lo} ${hi}`);
            if (search.states.add(lo, hi)) {
              search.parents.push(run);
              search.areKnown.push(isKnown);
            } else if (!isKnown) return false;
          }
        }
        return exchange();
      });
      exchange();
      const knows = ({ states }: { readonly states: DividedSet }): boolean =>
        [...model].every((key) => states.has(...(key.split(" ").map(Number) as [number, number])));
      const size = searches.reduce((sum, { states }) => sum + states.size, 0);
      return (
        areRight && size === model.size && searches.every(knows) && !searches.some(({ states }) => states.has(9, 9))
      );
    }),
    { numRuns: 300 },
  );
});

test("the smallest distance between fingerprints is about that of one set", () => {
  const all = new VisitedSet();
  for (let n = 1; n <= 2_000; n++) all.add(Math.imul(n, 0x85ebca77), Math.imul(n, 0x9e3779b1));
  const gaps = [0, 1, 2].map((part) => new DividedSet(all, part, 3, new Int32Array(1), 0).smallestGap());
  expect(Math.min(...gaps) / all.smallestGap()).toBeCloseTo(1, 1);
});
