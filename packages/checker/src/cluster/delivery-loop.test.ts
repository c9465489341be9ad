import * as fc from "fast-check";
import { expect, test } from "vitest";
import { Explorer } from "../engine/explorer.ts";
import type { Limits } from "../engine/limits.ts";
import { systemOf } from "../subject.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { CUT, exploreInTurns, sum } from "../testing/in-turns.ts";
import { randomGossip } from "../testing/random-gossip.ts";
import type { Cluster } from "./cluster.ts";

const NEVER = Number.POSITIVE_INFINITY;
const WIDE = 30_000;
const IN_TURNS = { parts: 2, levelsAlone: 2, next: [1, 2, 1, 2, 1, CUT], statesATurn: 50 };

/** A search that uses the flat loop from so many states on, and the number of states that it has expanded without it. */
function searchOf(subject: Cluster, { isSecond, ...limits }: Limits & { isSecond: boolean }, flatFrom: number) {
  const system = systemOf(subject);
  // Then even the step that breaks a property is remembered.
  if (isSecond) new Explorer(system, limits).advance(NEVER);
  const search = { explorer: new Explorer(system, limits), system, general: 0 };
  const successors = system.successors.bind(system);
  system.successors = (sink) => {
    search.general++;
    successors(sink);
  };
  search.explorer.flatFrom = flatFrom;
  return search;
}

/** All that a search can tell. If another transition slept, it would skip another number of them. */
function findingsOf(explorer: Explorer): string {
  const { distinct, generated, passedOver, queued, depth, full, outdegrees, actionCounts, ending, latest } = explorer;
  const counts = { distinct, generated, passedOver, queued, depth, full, outdegrees, actionCounts };
  const paths = { reached: [...explorer.reached], last: explorer.pathTo(distinct - 1) };
  return JSON.stringify({
    ...counts,
    ...paths,
    ending,
    latest,
    queue: explorer.queueHash,
    quiescent: explorer.quiescent,
  });
}

test("after each slice, a search with the flat loop has found the same as one without it", async () => {
  const endings: string[] = [];
  const limits = fc.record({ statesMax: fc.integer({ min: 500, max: 1_500 }), isSecond: fc.boolean() });
  const property = fc.property(randomGossip, limits, fc.integer({ min: 20, max: 500 }), ({ subject }, most, slice) => {
    const [flat, general] = [searchOf(subject(), most, 0), searchOf(subject(), most, NEVER)];
    while (!general.explorer.done) {
      flat.explorer.advance(slice);
      general.explorer.advance(slice);
      expect(findingsOf(flat.explorer)).toBe(findingsOf(general.explorer));
    }
    expect([flat.explorer.done, flat.system.calls]).toEqual([true, general.system.calls]);
    const { ending } = flat.explorer;
    if (flat.general < general.general)
      endings.push(ending?.type === "violated" ? ending.kind : (ending?.type ?? "all"));
  });
  await assertUntilEnough(property, 500, (samples) => {
    for (const ending of ["always", "nodeStep", "refines", "deadlock", "limit", "all"])
      expect(endings.filter((its) => its === ending).length, ending).toBeGreaterThanOrEqual(samples);
  });
});

test("several searches that share the work find the same with it", async () => {
  // The loop has no recent states. With them the general code takes back fewer, gets further in a turn, and keeps other states.
  const schedule = { ...IN_TURNS, hasRecent: false };
  const property = fc.property(randomGossip, ({ subject }) => {
    // A few clusters have so many states in five levels that one of them would take minutes.
    const { explorer: alone } = searchOf(subject(), { isSecond: false, depthMax: 5, statesMax: WIDE }, 0);
    alone.advance(NEVER);
    const depthMax = alone.distinct < WIDE ? 5 : 4;
    const findings = (flatFrom: number) =>
      exploreInTurns(subject(), { ...schedule, flatFrom }, { depthMax }).map((search) => [
        search.distinct,
        search.generated,
        search.passedOver,
        search.queued,
        search.outdegrees,
        search.actionCounts,
        search.ending,
      ]);
    expect(findings(0)).toEqual(findings(NEVER));
  });
  await fc.assert(property, { numRuns: 40 });
});

test("with recent states too, they find together what one search without either finds", async () => {
  const property = fc.property(randomGossip, ({ subject }) => {
    const { explorer: alone } = searchOf(subject(), { isSecond: false, depthMax: 5, statesMax: 5_000 }, NEVER);
    alone.recent = null;
    alone.advance(NEVER);
    fc.pre(alone.ending?.type !== "violated" && alone.distinct < 5_000);
    const searches = exploreInTurns(subject(), { ...IN_TURNS, flatFrom: 0 }, { depthMax: 5 });
    const counts = [sum(searches, ({ distinct }) => distinct), sum(searches, ({ generated }) => generated)];
    expect(counts).toEqual([alone.distinct, alone.generated]);
  });
  await fc.assert(property, { numRuns: 40 });
});
