import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { nodeId } from "../protocol.ts";
import { ballotAbove, compareBallots } from "./ballot.ts";
import type { Ballot } from "./types.ts";

const a = nodeId("a");
const b = nodeId("b");

/** Few rounds and names, so that they are often equal. "B" and "é" have different places by alphabet and by code unit. */
const node = fc.constantFrom("a", "b", "B", "é", "a1").map(nodeId);
const ballot: fc.Arbitrary<Ballot> = fc.record({ round: fc.integer({ min: 1, max: 3 }), node });
const maybe = fc.option(ballot);

describe("ballots are totally ordered", () => {
  test("exactly one of below, equal and above is true, and swapping the ballots reverses it", async () => {
    await fc.assert(
      fc.property(maybe, maybe, (x, y) => {
        const isSame = x?.round === y?.round && x?.node === y?.node;
        const order = Math.sign(compareBallots(x, y));
        return order === -Math.sign(compareBallots(y, x)) && (order === 0) === isSame;
      }),
    );
  });

  test("the order is transitive", async () => {
    await fc.assert(
      fc.property(maybe, maybe, maybe, (x, y, z) => {
        const [low, middle, high] = [x, y, z].sort(compareBallots) as [Ballot | null, Ballot | null, Ballot | null];
        return compareBallots(low, middle) <= 0 && compareBallots(middle, high) <= 0 && compareBallots(low, high) <= 0;
      }),
    );
  });

  test("null is below every ballot", async () => {
    await fc.assert(fc.property(ballot, (some) => compareBallots(null, some) < 0 && compareBallots(some, null) > 0));
  });

  test("ballots are ordered by round, then by node, in the order of code units", () => {
    expect(compareBallots({ round: 1, node: b }, { round: 2, node: a })).toBeLessThan(0);
    expect(compareBallots({ round: 1, node: a }, { round: 1, node: b })).toBeLessThan(0);
    expect(compareBallots({ round: 1, node: nodeId("B") }, { round: 1, node: a })).toBeLessThan(0);
  });
});

describe("ballotAbove", () => {
  test("is above both and the node's own", async () => {
    await fc.assert(
      fc.property(node, maybe, maybe, (own, x, y) => {
        const above = ballotAbove(own, x, y);
        return above.node === own && compareBallots(above, x) > 0 && compareBallots(above, y) > 0;
      }),
    );
  });

  test("begins with round 1, and increases by one", () => {
    expect(ballotAbove(a, null, null)).toEqual({ round: 1, node: a });
    expect(ballotAbove(a, { round: 1, node: a }, null)).toEqual({ round: 2, node: a });
    expect(ballotAbove(a, { round: 1, node: a }, { round: 4, node: b })).toEqual({ round: 5, node: a });
  });
});
