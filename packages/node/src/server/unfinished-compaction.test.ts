/** A member whose compaction takes long, since its clock lets it take one step in each turn. */

import { log, nodeId } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { isSwept, sentChunk, storeMachine } from "../store/index.ts";
import type { StoreState } from "../store/index.ts";
import { del } from "../store/testing/requests.ts";
import { run } from "../store/testing/run.ts";
import { once } from "./session-machine.ts";
import { raftRunnable } from "../protocols/raft.ts";
import { initial, open, put, self, setup, turn } from "./testing/replication-rig.ts";

/** Each look at it takes longer than a slice of the applier. */
class BusyClock extends FakeClock {
  #looks = 0;
  override now(): number {
    return super.now() + 10 * this.#looks++;
  }
}

const VERSIONS = 10_000;
const KEYS = 2_000;
const written = Array.from({ length: VERSIONS }, (_, at) => put(`${at % KEYS}`)).reduce(
  (state, command) => run(state, command).state,
  storeMachine.initial,
);
const compact = { type: "compact", revision: written.revision } as const;
const unswept = run(written, compact).state;
const other = nodeId("00000000000000b2");

function memberWith(state: StoreState, voters = [self], areOthersNew = true) {
  const saved: StoreState[] = [];
  let durable = raftRunnable.restored(storeMachine.toChunks(state), 1, voters);
  const clock = new BusyClock();
  const member = open({
    clock,
    setup: { ...setup, voters, electionMs: 1e9 },
    durable,
    commandsMax: 1_000,
    finishesCompactions: () => areOthersNew,
    save: async ({ chunks }) => void saved.push(once.fromChunks(chunks).machine),
    write: async (next) => void (durable = next),
  });
  onTestFinished(() => member.stop());
  member.begin();
  // A member without others leads once its alarm has rung.
  clock.advance(1_000);
  return { member, saved, cutAt: () => durable.log.before };
}

test("small writes don't make it save the state before the end", async () => {
  const { member, saved } = memberWith(written);
  await member.propose(compact);
  await member.propose(put("small"));
  await member.swept();
  expect(saved.map(isSwept)).toEqual([true]);
});

test("the log is cut in the meantime if it is full", async () => {
  const { member, saved, cutAt } = memberWith(written);
  await member.propose(compact);
  await member.propose({ ...put("large"), value: "v".repeat(1_000_000) });
  await turn();
  expect([isSwept(member.store), saved.map(isSwept), cutAt()]).toEqual([false, [false], member.applied]);
});

test.each([
  ["is saved if the others would finish it", true],
  ["is not saved while one of them may be of an earlier version", false],
])("it %s", async (_, areOthersNew) => {
  const { member, saved } = memberWith(written, [self], areOthersNew);
  await member.propose(put("first"));
  member.changeMembership([self], [other]);
  await member.propose(compact);
  await member.propose({ ...put("large"), value: "v".repeat(1_000_000) });
  const { store } = await member.stored();
  expect([...saved, store].map(isSwept)).toEqual([!areOthersNew, !areOthersNew]);
});

test("a backup waits for a large deletion, but not for the compaction", async () => {
  const { member } = memberWith(written);
  await Promise.all([member.propose(compact), member.propose(del("\0", "\0"))]);
  expect(member.store.deletions).toHaveLength(1);
  const { store } = await member.stored();
  expect([store.deletions, isSwept(store)]).toEqual([[], false]);
});

test("a member that starts with it finishes it, also without a leader", async () => {
  const checkpoint = { applied: 1, chunks: storeMachine.toChunks(unswept) };
  const durable = { ...initial, term: 1, log: log.append(initial.log, [{ type: "noop", term: 1 }]) };
  const given = { setup: { ...setup, voters: [self, other] }, durable, checkpoint, committed: 1 };
  const member = open({ ...given, clock: new BusyClock(), commandsMax: 1_000 });
  onTestFinished(() => member.stop());
  member.begin();
  expect(isSwept(member.store)).toBe(false);
  await member.swept();
  expect(member.store.history.count).toBe(0);
});

test("a member begins it again with a snapshot of one that has removed less", async () => {
  const { member } = memberWith(unswept, [self, other]);
  while (member.store.history.count === unswept.history.count) await turn();
  const chunks = storeMachine.toChunks(unswept).map((chunk) => sentChunk(chunk, true));
  const common = { cluster: "c", term: 5, lastIncludedIndex: 100, lastIncludedTerm: 4, configuration: null };
  for (const [chunk, data] of chunks.entries()) {
    member.receive(other, { type: "installSnapshot", ...common, chunk, data, done: chunk === chunks.length - 1 });
  }
  while (member.applied < 100) await turn();
  await member.swept();
  expect(member.store.history.count).toBe(0);
});
