/** A member that is removed leaves without holding up the others. */

import { nodeId } from "@quorate/core";
import { describe, expect, test, vi } from "vitest";
import { A, B, C, ELECTION_MS, founders, member, Rig } from "./testing/membership-rig.ts";

describe("a removed leader", () => {
  const removed = (given: Partial<Rig> = {}): Rig => {
    const rig = Object.assign(new Rig(founders).list(...founders), given);
    rig.apply({ type: "memberRemove", id: A });
    return rig;
  };
  const steps = async (rig: Rig) => (await rig.turn()).filter((done) => /^(transfer|change)/.test(done));

  test("hands over first, and changes the configuration itself only if that has failed", async () => {
    const rig = removed();
    expect(await steps(rig)).toEqual([`transfer to ${C}`]);
    rig.clock.advance(ELECTION_MS - 1);
    expect(await steps(rig)).toEqual([]);
    rig.clock.advance(1);
    expect(await steps(rig)).toEqual([`change to ${B} ${C} and `]);
  });

  test("chooses a voter that is connected, and in the committed list", async () => {
    expect(await steps(removed({ connected: [B] }))).toEqual([`transfer to ${B}`]);
    expect(await steps(removed({ committed: [member(B)] }))).toEqual([`transfer to ${B}`]);
  });

  test("does not wait if it can't hand over", async () => {
    expect(await steps(removed({ connected: [] }))).toEqual([`change to ${B} ${C} and `]);
    expect(await steps(removed({ movesLeadership: false }))).toEqual([`change to ${B} ${C} and `]);
  });
});

test.each([
  ["the configuration has changed", (rig: Rig) => rig.turn({ voters: [nodeId(B), nodeId(C)] })],
  ["the others have gone", (rig: Rig) => Object.assign(rig, { connected: [] }).turn()],
  ["a request's time has passed", (rig: Rig) => Promise.resolve(rig.clock.advance(1_000))],
])("a removed member that is stopped stays until %s", async (_, end) => {
  const rig = new Rig(founders).list(...founders);
  await rig.turn({ leader: nodeId(B) });
  rig.apply({ type: "memberRemove", id: A });
  const onRetired = vi.fn();
  const retired = rig.membership.retire().then(onRetired);
  await rig.turn();
  await rig.turn();
  expect(onRetired).not.toHaveBeenCalled();
  await end(rig);
  await retired;
});
