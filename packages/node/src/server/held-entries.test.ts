/** A member that applies more slowly than the others does not fill its memory with their commands. */

import { nodeId } from "@quorate/core";
import { describe, expect, onTestFinished, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { HeldEntries } from "./held-entries.ts";
import { open, put, self, setup, turn } from "./testing/replication-rig.ts";

/** Each message is its size. */
function holding(bytesMax: number) {
  const [state, delivered] = [{ isFull: true }, [] as number[]];
  const held = new HeldEntries<number>({
    isFull: () => state.isFull,
    deliver: (_, message) => delivered.push(message),
    bytesOf: (message) => message,
    bytesMax,
  });
  return { state, delivered, held };
}

test("messages wait while the member is far behind, keep their order, and come in portions", () => {
  const { state, delivered, held } = holding(Infinity);
  for (const bytes of [1, 300_000, 2]) held.receive(self, bytes);
  held.release();
  state.isFull = false;
  held.receive(self, 3);
  expect(delivered).toEqual([]);
  held.release();
  expect(delivered).toEqual([1, 300_000]);
  held.release();
  held.receive(self, 4);
  expect(delivered).toEqual([1, 300_000, 2, 3, 4]);
});

test("messages beyond the limit are lost, and released ones make room", () => {
  const { state, delivered, held } = holding(10);
  for (let round = 0; round < 2; round++) {
    state.isFull = true;
    for (const bytes of [6, 7, 8]) held.receive(self, bytes);
    state.isFull = false;
    held.release();
  }
  expect(delivered).toEqual([6, 7, 6, 7]);
});

describe("of two members, one applies nothing for a while", () => {
  /** The limit of the log is ten such values. */
  const VALUE = "v".repeat(100_000);
  const PUTS = 60;

  async function pair() {
    const clock = new FakeClock();
    const voters = [self, nodeId("00000000000000b2")];
    const blocked = new Map<string, Promise<void>>();
    const members = voters.map((id, at) =>
      open({
        clock,
        setup: { ...setup, self: id, voters, electionMs: setup.electionMs * (1 + 2 * at) },
        commandsMax: 1_000,
        // A cut of the log would wake the protocol too.
        save: () => new Promise(() => {}),
        room: () => blocked.get(id) ?? null,
        send: (_, message) => void members[1 - at]?.receive(id, message),
      }),
    );
    const [leader, follower] = members as [(typeof members)[0], (typeof members)[0]];
    onTestFinished(() => members.forEach((member) => member.stop()));
    const pass = async (heartbeats: number) => {
      for (let left = 2 * heartbeats; left > 0; left--) {
        clock.advance(setup.heartbeatMs / 2);
        await turn();
        await turn();
      }
    };
    for (const member of members) member.begin();
    while (follower.view.commitIndex === 0) await pass(1);
    expect(follower.view.leader).toBe(self);
    const block = (at: number) => {
      const id = voters[at] ?? self;
      let end = () => {};
      blocked.set(id, new Promise((resolve) => (end = resolve)));
      return () => (blocked.delete(id), end());
    };
    return { leader, follower, pass, block };
  }

  test.each([
    ["the leader", 0],
    ["the follower", 1],
  ])("%s: its log stops growing, the leader stays, and all is applied afterwards", async (_, at) => {
    const { leader, follower, pass, block } = await pair();
    const [{ term }, slow, unblock] = [leader.view, at === 0 ? leader : follower, block(at)];
    const results: Promise<unknown>[] = [];
    for (let count = 0; count < PUTS; count++) {
      results.push(leader.propose({ ...put(`key ${count}`), value: VALUE }));
      await pass(1);
    }
    expect(slow.view.lastIndex - slow.applied).toBeGreaterThanOrEqual(10);
    expect(slow.view.lastIndex - slow.applied).toBeLessThan(14);
    unblock();
    // What was held needs no timer. What was lost is sent again.
    await expect.poll(() => slow.applied).toBeGreaterThan(20);
    while (follower.store.revision <= PUTS) await pass(1);
    expect(await Promise.all(results)).toMatchObject(Array(PUTS).fill({ ok: true }));
    expect([follower.store.revision, follower.view.term, follower.view.leader]).toEqual([PUTS + 1, term, self]);
  });
});
