import { nodeId } from "@quorate/core";
import type { Plain, Raft } from "@quorate/core";
import { expect, test } from "vitest";
import { raftRunnable } from "../protocols/raft.ts";
import { FakeClock } from "../shell/fake-clock.ts";
import { bytesOfChunk, receivedChunk, sentChunk, storeMachine } from "../store/index.ts";
import { put } from "../store/testing/requests.ts";
import { after } from "../store/testing/run.ts";
import { Inbox } from "./inbox.ts";
import { initial, nothing, setup, turn } from "./testing/replication-rig.ts";

const VALUE_BYTES = 10_000;
const pages = storeMachine.toChunks(after(put("key", "v".repeat(VALUE_BYTES)))).map((chunk) => sentChunk(chunk, true));
const page = pages.find((chunk) => chunk instanceof Uint8Array && chunk.length > VALUE_BYTES) ?? null;

/** The limit is three pages. */
function receiving() {
  const writes: { readonly count: number; readonly end: () => void; readonly fail: (error: Error) => void }[] = [];
  const seen = { delivered: [] as number[], dropped: 0, failures: [] as unknown[] };
  const clock = new FakeClock();
  const inbox = new Inbox<Raft>({
    runnable: raftRunnable,
    state: () => ({
      durable: initial,
      volatile: raftRunnable.protocol.start(raftRunnable.config(setup), initial).state.volatile,
    }),
    commands: { doneBytes: 0, waitingBytes: 0 },
    logBytes: () => 3 * VALUE_BYTES,
    storeChunks: (chunks) => new Promise((end, fail) => writes.push({ count: chunks.length, end, fail })),
    electionMs: 1_000,
    clock,
    leader: () => nodeId("leader"),
    deliver: (_, message) => seen.delivered.push(message.type === "installSnapshot" ? message.chunk : -1),
    onHeld: nothing,
    onDropped: () => (seen.dropped += 1),
    onFailure: (error) => seen.failures.push(error),
  });
  const receive = (chunks: number) => {
    for (let chunk = 0; chunk < chunks; chunk++) {
      const included = { lastIncludedIndex: 9, lastIncludedTerm: 1, configuration: null };
      const message: Plain = {
        type: "installSnapshot",
        cluster: "c",
        term: 1,
        ...included,
        chunk,
        data: page,
        done: false,
      };
      expect(inbox.receive(nodeId("leader"), message)).toBe(true);
    }
  };
  const endWrite = async (at: number) => {
    writes[at]?.end();
    await turn();
  };
  return { clock, inbox, writes, seen, receive, endWrite };
}

test("a received page has about the size of its entries", () => {
  expect(bytesOfChunk(receivedChunk(page)) / VALUE_BYTES).toBeCloseTo(1, 1);
});

test("all chunks of an arriving snapshot are written as they come", async () => {
  const { writes, receive, endWrite } = receiving();
  receive(3);
  await endWrite(0);
  await endWrite(1);
  receive(1);
  expect(writes.map(({ count }) => count)).toEqual([1, 2, 1]);
});

test("a snapshot arrives no faster than the disk takes it, and what has no room is asked for again", async () => {
  const { writes, seen, receive, endWrite } = receiving();
  receive(900);
  expect(seen).toMatchObject({ delivered: [0, 1, 2, 3], dropped: 0 });
  for (let at = 0; at < writes.length; at++) await endWrite(at);
  const taken = 4 + Math.ceil((8 * 1024 * 1024) / bytesOfChunk(receivedChunk(page)));
  // The rest of each message counts too.
  expect(seen.delivered.length / taken).toBeCloseTo(1, 1);
  expect(seen).toMatchObject({ delivered: [...seen.delivered.keys()], dropped: 1 });
  expect(writes.reduce((sum, { count }) => sum + count, 0)).toBe(seen.delivered.length);
});

test("the chunks of a leader that has fallen silent are dropped", () => {
  const { clock, inbox, seen, receive } = receiving();
  receive(5);
  clock.advance(500);
  inbox.release();
  expect(seen.dropped).toBe(1);
});

test("a failed write ends the member", async () => {
  const { writes, seen, receive } = receiving();
  receive(1);
  writes[0]?.fail(new Error("full"));
  await turn();
  expect(seen.failures).toEqual([new Error("full")]);
});
