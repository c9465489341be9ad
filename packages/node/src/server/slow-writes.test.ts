/** A member whose disk takes long for each write, with a clock that the test controls. */

import { expect, onTestFinished, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { StateSaver } from "./state-saver.ts";
import { IDLE, nothing, open, put, setup, turn } from "./testing/replication-rig.ts";

/** Its write of the commit index has begun, and a flush waits for that. */
async function memberWithTwoWrites() {
  const clock = new FakeClock();
  const settled = Promise.withResolvers<void>();
  let isSettling = false;
  const store = open({
    clock,
    commandsMax: 20,
    write: () => (isSettling ? new Promise(() => undefined) : Promise.resolve()),
    // As the storage does, it does nothing during another write.
    settle: () => {
      if (isSettling) return Promise.resolve();
      isSettling = true;
      return settled.promise;
    },
  });
  onTestFinished(() => store.stop());
  const pass = async (elections: number): Promise<void> => {
    for (let step = 0; step < 20 * elections; step++) {
      clock.advance(setup.electionMs / 20);
      await turn();
    }
  };
  store.begin();
  while (!isSettling) await pass(0.05);
  void store.propose(put("a")).catch(() => undefined);
  await turn();
  return { store, pass, endSettling: settled.resolve };
}

test("two slow writes in a row are not a hung disk, until the second one alone takes too long", async () => {
  const { store, pass, endSettling } = await memberWithTwoWrites();
  await pass(0.7);
  endSettling();
  await turn();
  await pass(0.7);
  expect(store.isHung).toBe(false);
  await pass(0.4);
  expect(store.isHung).toBe(true);
});

test("a write of the commit index that does not end is a hung disk", async () => {
  const { store, pass } = await memberWithTwoWrites();
  await pass(1.1);
  expect(store.isHung).toBe(true);
});

test.each([
  { flushMs: 300, pauseMs: 100 },
  { flushMs: 400, pauseMs: 10_000 },
])(
  "after a flush of $flushMs ms, the commit index is written by itself in a pause of $pauseMs ms",
  ({ flushMs, pauseMs }) => {
    const clock = new FakeClock();
    const limits = { commands: 100, bytes: 1_000_000, kept: 0.1, changedBytes: 1_000_000 };
    const saver = new StateSaver({
      storage: IDLE.storage,
      limits,
      electionMs: 1_000,
      clock,
      onFailure: nothing,
      onReleased: nothing,
    });
    const writesAfter = (ms: number): boolean => {
      let writes = false;
      clock.advance(ms);
      saver.onTurn(1, () => (writes = true));
      return writes;
    };
    saver.onFlush(flushMs);
    expect([0, pauseMs - 1, 1].map(writesAfter)).toEqual([false, false, true]);
  },
);
