import { expect, test } from "vitest";
import { Backoff } from "./backoff.ts";

function begin() {
  const backoff = new Backoff({ electionMs: 1_000, heartbeatMs: 100 });
  let [now, ballot] = [0, 0];
  const next = ({ afterMs = 500, isHeard = true, chosen = 0 } = {}) => {
    if (isHeard) backoff.onHeard();
    return backoff.extraMs((now += afterMs), (ballot += 1), chosen);
  };
  const same = (chosen = 0) => {
    backoff.onHeard();
    return backoff.extraMs((now += 500), ballot, chosen);
  };
  return { next, same };
}

test("from the third ballot on, each gets three times the extra time of the last, up to a limit", () => {
  const { next } = begin();
  expect(Array.from({ length: 8 }, () => next() / 1_000)).toEqual([0, 0, 1, 3, 9, 27, 81, 81]);
});

test("a timer that is set again in the same ballot does not get longer", () => {
  const { next, same } = begin();
  expect([next(), next(), same(), same(), next(), same()]).toEqual([0, 0, 0, 0, 1_000, 1_000]);
});

test("once something is chosen, the timer has its usual length again", () => {
  const { next, same } = begin();
  for (let ballots = 0; ballots < 5; ballots++) next();
  const chosen = 1;
  expect([same(chosen), next({ chosen }), next({ chosen }), next({ chosen })]).toEqual([0, 0, 0, 1_000]);
});

test("ballots that begin at the same moment count as one", () => {
  const { next } = begin();
  expect(Array.from({ length: 5 }, () => next({ afterMs: 10 }))).toEqual([0, 0, 0, 0, 0]);
});

test("the ballots of a member that hears from no other don't count", () => {
  const { next } = begin();
  next();
  expect(Array.from({ length: 5 }, () => next({ isHeard: false }))).toEqual([0, 0, 0, 0, 0]);
});
