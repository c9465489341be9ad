/** The replicated store of a single-member cluster, with a disk that the test controls. */

import { nodeId } from "@quorate/core";
import type { Plain, Raft } from "@quorate/core";
import { expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { sentChunk, storeMachine } from "../store/index.ts";
import { after } from "../store/testing/run.ts";
import type { ClientCommand, StoreResult } from "../store/types.ts";
import { CHANGED_BYTES, initial, leader, nothing, open, put, self, setup, turn } from "./testing/replication-rig.ts";

test("a member without others leads without waiting for an election's time", async () => {
  const clock = new FakeClock();
  const write = (): Promise<void> => Promise.resolve();
  const save = (): Promise<void> => Promise.resolve();
  const given = { clock, durable: initial, committed: 0, commandsMax: 20, checkpoint: null, save, write };
  const store = open({ ...given, onRefused: nothing });
  store.begin();
  // The clock rings an alarm that is due when it advances.
  for (let at = 0; at < 10 && store.view.leader === null; at++) {
    clock.advance(0);
    await turn();
  }
  expect(store.view.leader).toBe(self);
  store.stop();
});

test("a read that was sent to a leader is sent to its successor at once", async () => {
  const [b, c] = [nodeId("00000000000000b2"), nodeId("00000000000000c3")];
  const asked: string[] = [];
  const store = open({
    clock: new FakeClock(),
    commandsMax: 20,
    setup: { ...setup, voters: [self, b, c] },
    send: (to, { type }) => {
      if (type === "readIndex") asked.push(to);
    },
  });
  store.begin();
  const read = store.linearize();
  for (const [at, from] of [b, c].entries()) {
    const heartbeat = {
      cluster: "c",
      term: at + 1,
      prevLogIndex: 0,
      prevLogTerm: 0,
      entries: [],
      leaderCommit: 0,
      round: 0,
    };
    expect(store.receive(from, { type: "appendEntries", ...heartbeat })).toBe(true);
    await turn();
  }
  expect(asked).toEqual([b, c]);
  store.stop();
  await expect(read).rejects.toMatchObject({ fault: "stopped" });
});

test("a replaced leader gives up forwarded commands without a verdict after half an election timeout", async () => {
  const clock = new FakeClock();
  let isDiskStuck = false;
  const write = (): Promise<void> => (isDiskStuck ? new Promise(nothing) : Promise.resolve());
  const store = open({ clock, commandsMax: 20, write });
  store.begin();
  while (store.view.commitIndex === 0) {
    clock.advance(0);
    await turn();
  }
  isDiskStuck = true;
  const faults: unknown[] = [];
  store.takeForwarded([{ origin: "other/1", number: 1, command: put("a") }])?.catch(({ fault }) => faults.push(fault));
  await turn();
  const heartbeat = { cluster: "c", term: 2, prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0, round: 0 };
  store.receive(nodeId("00000000000000b2"), { type: "appendEntries", ...heartbeat });
  await turn();
  clock.advance(setup.electionMs / 2 - 1);
  await turn();
  expect(faults).toEqual([]);
  clock.advance(1);
  await turn();
  expect(faults).toEqual(["leaderChanged"]);
  store.stop();
});

test("a member that stops during a write tells its disk what is committed", async () => {
  const { store, flush, written } = await leader();
  const first = store.propose(put("a"));
  await turn();
  const second = store.propose(put("b"));
  // The write of the second command begins before the first one is known to be committed.
  await flush();
  await first;
  const { commitIndex, lastIndex } = store.view;
  expect([lastIndex, written.at(-1)?.committed]).toEqual([commitIndex + 1, commitIndex - 1]);
  store.stop();
  await expect(second).rejects.toThrow();
  expect(written.at(-1)?.committed).toBe(commitIndex);
});

test("commands wait while the disk writes, and then enter the order together", async () => {
  const { store, flush } = await leader();
  const before = store.view.lastIndex;
  const ask = (key: string): Promise<StoreResult> => store.propose(put(key));
  const first = ask("a");
  await turn();
  const others = [ask("b"), ask("c")];
  await turn();
  expect(store.view.lastIndex).toBe(before + 1);
  await flush();
  expect(store.view.lastIndex).toBe(before + 3);
  await first;
  expect(store.pending).toBe(2);
  await flush();
  await Promise.all(others);
});

test("the addresses in the log are used until it is applied, and not again when later commands wait", async () => {
  const { store, flush, written } = await leader();
  void store.propose({ type: "memberUpdate", id: self, peerUrls: ["http://old:1"] });
  while (store.pending > 0) await flush();
  store.stop();

  const clock = new FakeClock();
  const counts: number[] = [];
  const onApplied = (): void => void counts.push(again.loggedAddresses.size);
  const again = open({ clock, durable: written.at(-1)?.durable ?? initial, commandsMax: 20, onApplied });
  expect([...again.loggedAddresses]).toEqual([[self, ["http://old:1"]]]);
  again.begin();
  clock.advance(0);
  await Promise.all(["a", "b", "c"].map((key) => again.propose(put(key))));
  expect(counts.slice(-3)).toEqual([0, 0, 0]);
  again.stop();
});

test("a log that can't be cut yet after a start ends no member", async () => {
  const { store, flush, written, saved } = await leader();
  for (let at = 0; at < 15; at++) {
    const done = store.propose(put(`${at}`));
    while (store.pending > 0) await flush();
    await done;
  }
  const durable = written.at(-1)?.durable ?? initial;
  const { commitIndex: committed } = store.view;
  store.stop();

  const refusals: unknown[] = [];
  const clock = new FakeClock();
  const again = open({
    clock,
    durable,
    committed,
    commandsMax: 10,
    checkpoint: saved[0] ?? null,
    write: () => new Promise(nothing),
    onRefused: (refusal) => void refusals.push(refusal),
  });
  again.begin();
  await turn();
  expect(again.applied).toBe(committed);
  expect(refusals).toEqual([]);
  again.stop();
});

test("a damaged page of an arriving snapshot is refused, and the next attempt continues after the last valid one", async () => {
  const other = nodeId("00000000000000b2");
  const sent: unknown[] = [];
  const store = open({
    clock: new FakeClock(),
    commandsMax: 10,
    send: (_, message) => void sent.push(message),
  });
  store.begin();
  const leaders = after(put("a"), put("b"), put("a"));
  const chunks = storeMachine.toChunks(leaders).map((chunk) => sentChunk(chunk, true));
  const receive = async (chunk: number, data: Plain): Promise<boolean> => {
    const included = { lastIncludedIndex: 100, lastIncludedTerm: 4, configuration: null };
    const rest = { chunk, data, done: chunk === chunks.length - 1 };
    const isValid = store.receive(other, { type: "installSnapshot", cluster: "c", term: 5, ...included, ...rest });
    await turn();
    return isValid;
  };
  for (const [at, data] of chunks.entries()) {
    const before = sent.length;
    if (data instanceof Uint8Array) expect(await receive(at, data.slice(0, -1))).toBe(false);
    expect(sent).toHaveLength(before);
    expect(await receive(at, data)).toBe(true);
    const result = at < chunks.length - 1 ? { type: "wanted", chunk: at + 1 } : { type: "matched", matchIndex: 100 };
    expect(sent.at(-1)).toMatchObject({ type: "installSnapshotReply", result });
  }
  expect(store.applied).toBe(100);
  expect(store.store).toEqual(leaders);
  store.stop();
});

test("a snapshot that has arrived is not applied before it is on the disk", async () => {
  const store = open({ clock: new FakeClock(), commandsMax: 10, write: () => new Promise(nothing) });
  store.begin();
  const chunks = storeMachine.toChunks(after(put("a"))).map((chunk) => sentChunk(chunk, true));
  const included = { lastIncludedIndex: 40, lastIncludedTerm: 4, configuration: null };
  for (const [chunk, data] of chunks.entries()) {
    const rest = { chunk, data, done: chunk === chunks.length - 1 };
    store.receive(nodeId("00000000000000b2"), { type: "installSnapshot", cluster: "c", term: 5, ...included, ...rest });
    await turn();
  }
  expect(store.view.commitIndex).toBe(40);
  expect(store.appliedThrough).toBe(0);
  store.stop();
});

test("what a large deletion leaves in memory is limited, and other writes don't wait for it", async () => {
  const stores: (() => void)[] = [];
  const { store, flush } = await leader(() => new Promise((resolve) => stores.push(resolve)));
  const carriedOut = async (command: ClientCommand): Promise<StoreResult> => {
    const done = store.propose(command);
    while (store.pending > 0) await flush();
    return await done;
  };
  for (let lot = 0; lot < 10; lot++) {
    const success = Array.from({ length: 200 }, (_, at) => ({ ...put(`many/${lot}/${at}`), value: "v".repeat(2_000) }));
    expect(await carriedOut({ type: "txn", compare: [], success, failure: [] })).toMatchObject({ ok: true });
  }
  await carriedOut({ type: "deleteRange", key: "many/", rangeEnd: "many0", prevKv: false });
  expect(await carriedOut(put("other"))).toMatchObject({ ok: true });

  const moved: number[] = [];
  for (; stores.length > 0; await turn()) {
    moved.push(store.store.history.bytes);
    stores.shift()?.();
  }

  expect(moved.length).toBeGreaterThan(2);
  for (const [at, bytes] of moved.entries()) expect(bytes - (moved[at - 1] ?? 0)).toBeLessThan(1.5 * CHANGED_BYTES);
  expect(store.store).toMatchObject({ deletions: [], history: { count: 2_000 } });
  store.stop();
});

test("only further large deletions wait while too many are unfinished, and they end", async () => {
  const stores: (() => void)[] = [];
  const { store, flush } = await leader(() => new Promise((resolve) => stores.push(resolve)));
  const isDone = async (command: ClientCommand): Promise<boolean> => {
    void store.propose(command);
    for (let at = 0; at < 5 && store.pending > 0; at++) await flush();
    return store.pending === 0;
  };
  const txn = (keys: readonly string[], value: string): ClientCommand => {
    return { type: "txn", compare: [], success: keys.map((key) => ({ ...put(key), value })), failure: [] };
  };
  const deletion = (lot: number): ClientCommand => {
    return { type: "deleteRange", key: `many/${lot}/`, rangeEnd: `many/${lot}0`, prevKv: false };
  };
  for (let lot = 0; lot < 10; lot++) {
    const keys = Array.from({ length: 600 }, (_, at) => `many/${lot}/${at}`);
    expect(await isDone(txn(keys, "v".repeat(2_000)))).toBe(true);
  }
  let lot = 0;
  for (; store.store.deletions.length < 8; lot++) expect(await isDone(deletion(lot))).toBe(true);

  expect(await isDone(txn(["other"], "v"))).toBe(true);
  expect(await isDone({ type: "leaseGrant", id: "7", ttl: 60 })).toBe(true);
  expect(await isDone(deletion(lot))).toBe(false);
  for (; stores.length > 0; await turn()) stores.shift()?.();
  expect(store.pending).toBe(0);
  expect(store.store).toMatchObject({ deletions: [], history: { count: 600 * (lot + 1) } });
  store.stop();
});

test("a follower answers entries once, and then only heartbeats", async () => {
  const clock = new FakeClock();
  const answers: Raft["message"][] = [];
  const store = open({
    clock,
    commandsMax: 20,
    send: (_, message) => void answers.push(message),
  });
  store.begin();
  const take = async (message: Plain): Promise<number> => {
    answers.length = 0;
    expect(store.receive(nodeId("00000000000000b2"), message)).toBe(true);
    await turn();
    return answers.length;
  };
  const heartbeat = { cluster: "c", type: "appendEntries", term: 5, round: 0, entries: [] };
  const before = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0 };
  const after = { prevLogIndex: 1, prevLogTerm: 5, leaderCommit: 1 };
  expect(await take({ ...heartbeat, ...before, entries: [{ type: "noop", term: 5 }] })).toBe(1);
  expect(await take({ ...heartbeat, ...after })).toBe(0);
  // The news has arrived all the same.
  expect(store.view.commitIndex).toBe(1);
  // A linearizable read waits for the answer to its round.
  expect(await take({ ...heartbeat, ...after, round: 1 })).toBe(1);
  expect(await take({ ...heartbeat, ...after, round: 1 })).toBe(0);
  clock.advance(setup.heartbeatMs / 2);
  expect(await take({ ...heartbeat, ...after, round: 1 })).toBe(1);
  // The last answer may be lost.
  store.reportLoss(nodeId("00000000000000b2"));
  expect(await take({ ...heartbeat, ...after, round: 1 })).toBe(1);
  store.stop();
});

test("entries that take long to send leave in several turns", async () => {
  const learner = nodeId("00000000000000b2");
  const clock = new FakeClock();
  /** For each message with commands, whether a turn has ended since the one before. */
  const turns: boolean[] = [];
  let hasTurned = true;
  const store = open({
    clock,
    commandsMax: 100,
    send: (_, message) => {
      if (message.type !== "appendEntries" || !message.entries.some(({ type }) => type === "command")) return;
      turns.push(hasTurned);
      hasTurned = false;
      process.nextTick(() => (hasTurned = true));
      clock.advance(10);
    },
  });
  store.begin();
  for (; store.view.commitIndex === 0; await turn()) clock.advance(0);
  store.changeMembership([self], [learner]);
  await turn();
  const { term, lastIndex: matchIndex } = store.view;
  const result = { type: "matched", matchIndex };
  expect(store.receive(learner, { type: "appendEntriesReply", cluster: "c", term, round: 0, result })).toBe(true);
  await turn();
  // No two of them fit into a message of Raft.
  await Promise.all(["a", "b", "c"].map((key) => store.propose({ ...put(key), value: "v".repeat(200_000) })));
  await turn();
  expect(turns).toEqual([true, true, true]);
  store.stop();
});
