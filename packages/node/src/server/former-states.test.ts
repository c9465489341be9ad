/** What a member no longer needs leaves its disk, also if no further command comes. */

import { nodeId } from "@quorate/core";
import type { Raft } from "@quorate/core";
import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import type { Checkpoint } from "../storage/index.ts";
import { sentChunk, storeMachine } from "../store/index.ts";
import { after } from "../store/testing/run.ts";
import { initial, open, put, self, setup, turn } from "./testing/replication-rig.ts";

const OTHER = nodeId("00000000000000b2");

/** A follower with this disk, and what it writes. */
function started(disk: { durable: Raft["durable"]; committed: number; checkpoint: Checkpoint | null }) {
  const clock = new FakeClock();
  const seen = { durable: disk.durable, saved: [] as number[] };
  const store = open({
    ...disk,
    clock,
    setup: { ...setup, voters: [self, OTHER] },
    commandsMax: 10,
    write: (durable) => Promise.resolve(void (seen.durable = durable)),
    save: ({ applied }) => Promise.resolve(void seen.saved.push(applied)),
  });
  store.begin();
  const idle = async (): Promise<void> => {
    for (let at = 0; at < 5; at++) {
      clock.advance(0);
      await turn();
    }
  };
  return { store, seen, idle };
}

test("the state is saved when no more commands come", async () => {
  const clock = new FakeClock();
  const saved: number[] = [];
  const store = open({ clock, commandsMax: 100_000, save: ({ applied }) => Promise.resolve(void saved.push(applied)) });
  store.begin();
  for (; store.view.commitIndex === 0; await turn()) clock.advance(0);
  for (let at = 0; at < 600; at++) await store.propose(put(`${at}`));
  await turn();
  expect(saved).toEqual([]);
  for (let at = 0; at < 50; at++) {
    clock.advance(100);
    await turn();
  }
  expect(saved).toEqual([store.applied]);
  store.stop();
});

test("a log that is too long at a start is cut once the protocol knows what is committed", async () => {
  let durable = initial;
  const clock = new FakeClock();
  const write = (state: Raft["durable"]): Promise<void> => Promise.resolve(void (durable = state));
  const first = open({ clock, commandsMax: 1_000, write });
  first.begin();
  for (; first.view.commitIndex === 0; await turn()) clock.advance(0);
  for (let at = 0; at < 15; at++) await first.propose(put(`${at}`));
  const checkpoint = { applied: first.applied, chunks: storeMachine.toChunks(first.store) };
  await first.propose(put("last"));
  const { commitIndex: committed, term } = first.view;
  first.stop();
  expect(durable.log.before).toBe(0);

  const { store, seen, idle } = started({ durable, committed, checkpoint });
  await idle();
  const log = { prevLogIndex: committed, prevLogTerm: term, entries: [], leaderCommit: committed };
  store.receive(OTHER, { type: "appendEntries", cluster: "c", term: term + 1, round: 0, ...log });
  await idle();
  expect(seen.durable.log.before).toBe(checkpoint.applied);
  store.stop();
});

const EARLIER: Checkpoint = { applied: 0, chunks: storeMachine.toChunks(storeMachine.initial) };

async function afterSnapshot(checkpoint: Checkpoint | null): Promise<ReturnType<typeof started>["seen"]> {
  const { store, seen, idle } = started({ durable: initial, committed: 0, checkpoint });
  const chunks = storeMachine.toChunks(after(put("a"))).map((chunk) => sentChunk(chunk, true));
  const included = { lastIncludedIndex: 40, lastIncludedTerm: 4, configuration: null };
  for (const [chunk, data] of chunks.entries()) {
    const rest = { chunk, data, done: chunk === chunks.length - 1 };
    store.receive(OTHER, { type: "installSnapshot", cluster: "c", term: 5, ...included, ...rest });
    await turn();
  }
  await idle();
  expect(store.applied).toBe(40);
  store.stop();
  return seen;
}

test("a saved state from before a received snapshot is replaced once, at the next start if need be", async () => {
  const { durable, saved } = await afterSnapshot(EARLIER);
  expect(saved).toEqual([40]);

  const { store, seen, idle } = started({ durable, committed: 40, checkpoint: EARLIER });
  await idle();
  expect(seen.saved).toEqual([40]);
  store.stop();
});

test("a received snapshot causes no save if there is no earlier state", async () => {
  expect((await afterSnapshot(null)).saved).toEqual([]);
});
