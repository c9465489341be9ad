/** Every accepted command can be written everywhere: to the log, messages, stored answers of sessions, and their snapshots. */

import { sizeOf } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { encode } from "../codec.ts";
import { peerLimits } from "../peers/index.ts";
import { contentOf, passWorkOf, storeMachine, TXN_NESTING_MAX } from "../store/index.ts";
import type { StoreState } from "../store/index.ts";
import { del, get, put } from "../store/testing/requests.ts";
import { after, run } from "../store/testing/run.ts";
import type { ClientCommand, Compare, DeleteRangeOp, RangeOp, StoreOp, TxnOp } from "../store/types.ts";
import {
  bytesAheadMax,
  bytesReadBy,
  demandFitting,
  isSendable,
  isTooMuchWork,
  mayBeUnbearable,
} from "./command-limits.ts";
import { once } from "./session-machine.ts";

function txn(...success: readonly StoreOp[]): TxnOp {
  return { type: "txn", compare: [], success, failure: [] };
}

function isBearable(store: StoreState, command: ClientCommand, bytesMax: number): boolean {
  return bytesReadBy(store, command) <= bytesMax;
}

/** Transactions nested in one another, up to this depth. */
function nested(levels: number): TxnOp {
  let op = txn(put("key", "value"));
  for (let level = 1; level < levels; level++) op = txn(op);
  return op;
}

/** An entry of the log as it is sent. */
function messageOf(...commands: readonly Plain[]): Plain {
  const entries = commands.map((command) => ({
    type: "command",
    term: 1,
    command: { origin: "o", number: 1, command },
  }));
  return {
    cluster: "c",
    term: 1,
    type: "appendEntries",
    prevLogIndex: 1,
    prevLogTerm: 1,
    entries,
    leaderCommit: 1,
    round: 1,
  };
}

describe("a command", () => {
  test("as deep as the store takes it can be sent, through a session too, and the snapshot that keeps its answer as well", () => {
    const command = nested(TXN_NESTING_MAX);
    expect(once.isCommand(command)).toBe(true);
    expect(isSendable(command)).toBe(true);
    const opened = once.apply(once.initial, { type: "sessionOpen", nonce: "0123456789abcdef", limits: null }, 1);
    const { result } = opened.result;
    const client = result.ok && result.value.type === "sessionOpened" ? result.value.client : "";
    const request = { type: "sessionRequest", client, sequence: 1, acknowledged: 1, command } as const;
    encode(messageOf(request));
    const { state, result: answer } = once.apply(opened.state, request, 2);
    expect(answer.result.ok).toBe(true);
    for (const chunk of once.toChunks(state)) encode({ type: "installSnapshot", data: contentOf(chunk) });
  });

  test("with more parts than a message may have is not taken, and one with a few less can be sent", () => {
    const of = (reads: number): TxnOp => ({ ...txn(), success: Array.from({ length: reads }, () => get("key")) });
    const [fitting, tooMany] = [of(290_000), of(330_000)];
    expect(isSendable(fitting)).toBe(true);
    expect(encode(messageOf(fitting)).length).toBeLessThan(peerLimits.frameMax);
    expect(isSendable(tooMany)).toBe(false);
    expect(() => encode(messageOf(tooMany))).toThrow("parts");
  });

  test("longer than a message may be is not taken", () => {
    expect(isSendable(put("key", "v".repeat(peerLimits.frameMax - 2 * 1024 * 1024)))).toBe(true);
    expect(isSendable(put("key", "v".repeat(peerLimits.frameMax)))).toBe(false);
  });

  test("that puts a key is refused if key and value are too long together", () => {
    const half = "x".repeat(peerLimits.frameMax / 2);
    const demand = (key: string, value: string) => () => demandFitting(storeMachine.initial, put(key, value));
    expect(demand("key", half)).not.toThrow();
    expect(demand(half, half)).toThrow("tooLarge");
    expect(demand("key", half + half)).toThrow("tooLarge");
    expect(demand(half + half, "value")).toThrow("tooLarge");
  });
});

test("the answer of a transaction that reads many keys is kept by a session as one that was too long", () => {
  const opened = once.apply(once.initial, { type: "sessionOpen", nonce: "0123456789abcdef", limits: null }, 1);
  const { result } = opened.result;
  const client = result.ok && result.value.type === "sessionOpened" ? result.value.client : "";
  let { state } = opened;
  for (let at = 0; at < 140_000; at++) state = once.apply(state, put(`key/${at}`, "v"), 2 + at).state;
  const command = txn(put("a", "v"), { ...get("key/"), rangeEnd: "key0" });
  const request = { type: "sessionRequest", client, sequence: 1, acknowledged: 1, command } as const;
  const first = once.apply(state, request, 200_000);
  expect(first.result.result).toMatchObject({ ok: true, value: { responses: [{}, { count: 140_000 }] } });
  expect(once.apply(first.state, request, 200_001).result.result).toMatchObject({ ok: false, error: "answerTooLong" });
});

describe("a command that members have no memory for", () => {
  const value = "v".repeat(1_000);
  const keys = Array.from({ length: 1_000 }, (_, at) => put(`key/${String(at).padStart(4, "0")}`, value));
  const store = after(...keys);
  const isBorne = (command: ClientCommand): boolean => isBearable(store, command, 400_000);

  test("is refused if it reads too much, however it is wrapped", () => {
    const large: DeleteRangeOp = { ...del("key/", "key0"), prevKv: true };
    expect(isBorne(large)).toBe(false);
    expect(isBorne(txn(txn(large)))).toBe(false);
    expect(isBorne(txn(get("key/", "key0")))).toBe(false);
    const command = txn(get("key/", "key0"), put("a", "1"));
    expect(isBorne({ type: "sessionRequest", client: "1", sequence: 1, acknowledged: 1, command })).toBe(false);
  });

  test("is refused if its puts replace too much, however short they are", () => {
    const puts = (count: number, ignoreValue = false): TxnOp => ({
      ...txn(),
      success: keys.slice(0, count).map(({ key }) => put(key, "", { ignoreValue })),
    });
    expect([puts(300), puts(500), puts(300, true)].map(isBorne)).toEqual([true, false, false]);
  });

  test("is refused if it reads its own puts too often, and only those count that a read can find", () => {
    const own = Array.from({ length: 100 }, (_, at) => put(`own/${at}`, value));
    const reading = (read: RangeOp, count: number): TxnOp => ({
      ...txn(),
      success: [...own, ...Array.from({ length: count }, () => read)],
    });
    const large = [reading(get("own/", "own0"), 4), reading(get("own/", "\0"), 4), reading(get("own/7"), 400)];
    expect(large.map(isBorne)).toEqual([false, false, false]);
    const small = [reading(get("own/", "own0"), 3), reading(get("own/7"), 300), reading(get("other", "own"), 400)];
    expect(small.map(isBorne)).toEqual([true, true, true]);
  });

  test("is refused if it reads too many long keys, also without their values", () => {
    const long = after(...keys.map(({ key }) => put(key.padEnd(1_000, "k"), "")));
    const command = txn(get("key/", "key0", { keysOnly: true }), put("a", "1"));
    expect([store, long].map((one) => isBearable(one, command, 400_000))).toEqual([true, false]);
  });

  test("can be told from one that is small in any store", () => {
    const mayBe = (command: ClientCommand): boolean => mayBeUnbearable(command, 200_000_000);
    const many = (count: number, op: StoreOp): TxnOp => ({
      ...txn(),
      success: Array.from({ length: count }, () => op),
    });
    const small = [put("a", "1"), del("a", "b"), txn(put("a", "1"), get("a", "b", { limit: 1 })), many(100, get("a"))];
    expect(small.filter(mayBe)).toEqual([]);
    const large = [del("a", "b", true), txn(txn(get("a", "b"))), many(200, put("a", "")), many(9, del("a", "b"))];
    expect(large.filter(mayBe)).toEqual(large);
  });

  test("is refused if its limit, its order or its revision does not make it small", () => {
    const deleted = run(store, del("key/", "key0")).state;
    const all = (more: Partial<RangeOp>): TxnOp => txn(get("key/", "key0", more), put("a", "1"));
    expect(isBorne(all({ limit: 900 }))).toBe(false);
    expect(isBorne(all({ limit: 300 }))).toBe(true);
    expect(isBorne(all({ limit: 300, sortTarget: "value", sortOrder: "ascend" }))).toBe(false);
    expect(isBearable(deleted, all({}), 400_000)).toBe(true);
    expect(isBearable(deleted, all({ revision: 1_001 }), 400_000)).toBe(false);
    expect(isBearable(deleted, all({ revision: 1_001, countOnly: true }), 400_000)).toBe(true);
  });

  test("is refused if it deletes too many keys one by one, or has to finish many large deletions itself", () => {
    const some = (from: number, to: number): DeleteRangeOp => del(`key/0${from}`, `key/0${to}`);
    expect(isBorne(txn(some(1, 3)))).toBe(true);
    expect(isBorne(txn(some(1, 3), txn(some(3, 5), some(5, 7))))).toBe(false);
    const large = del("key/", "key0");
    expect(isBorne(txn(...Array.from({ length: 8 }, () => large)))).toBe(true);
    expect(isBorne(txn(...Array.from({ length: 9 }, () => large)))).toBe(false);
  });

  test("is accepted if its range, its limit or what it reads of each key is small", () => {
    for (const op of [del("key/", "key0"), del("key/0100"), get("key/", "key0", { limit: 5 })])
      expect(isBorne(txn(op))).toBe(true);
    for (const op of [get("", "\0", { keysOnly: true }), get("", "\0", { countOnly: true })])
      expect(isBorne(txn(op))).toBe(true);
  });
});

describe("a transaction that goes through the same keys again and again", () => {
  const store = after(...Array.from({ length: 2_000 }, (_, at) => put(`key/${1_000 + at}`, "v".repeat(1_000))));
  const isRefused = (command: ClientCommand): boolean => isTooMuchWork(store, command, 0);
  const exist = (key: string, rangeEnd: string): Compare => {
    return { key, rangeEnd, target: "version", result: "greater", revision: 0 };
  };
  const asking = (count: number): TxnOp => ({
    ...txn(put("a", "1")),
    compare: Array.from({ length: count }, () => exist("key/", "key0")),
  });
  const reading = (more: Partial<RangeOp>): TxnOp => ({
    ...txn(),
    success: Array.from({ length: 20 }, () => get("key/", "key0", more)),
  });

  test("is refused, however its conditions are wrapped, and only by a member that has caught up", () => {
    const request = { type: "sessionRequest", client: "1", sequence: 1, acknowledged: 1, command: asking(10) } as const;
    for (const command of [asking(10), txn(asking(5), txn(asking(5))), request]) {
      expect([isRefused(command), mayBeUnbearable(command)]).toEqual([true, true]);
    }
    expect([isRefused(asking(8)), mayBeUnbearable(asking(8))]).toEqual([false, false]);
  });

  test("waits for the puts before it, unless these can't add more than the limit to its work", () => {
    const request = { type: "sessionRequest", client: "1", sequence: 1, acknowledged: 1, command: asking(9) } as const;
    expect([put("a", "1"), asking(8)].map(bytesAheadMax)).toEqual([Infinity, Infinity]);
    expect(bytesAheadMax(request)).toBe(bytesAheadMax(asking(9)));
    const smallest = put("key/", "");
    const added = 1_000 * passWorkOf(after(smallest));
    expect((bytesAheadMax(asking(1_000)) / sizeOf(smallest)) * added).toBeLessThanOrEqual(4 * 1024 ** 3);
  });

  test("is taken if the store is small, its ranges don't overlap, or only one branch is carried out", () => {
    const apart = Array.from({ length: 100 }, (_, at) => exist(`key/${1_000 + 20 * at}`, `key/${1_020 + 20 * at}`));
    expect(isTooMuchWork(store, asking(128))).toBe(false);
    expect(isRefused({ ...txn(), compare: apart })).toBe(false);
    expect(isRefused({ ...txn(asking(5)), failure: [asking(5)] })).toBe(false);
  });

  test("is refused if these are its own puts, or many small keys", () => {
    const puts = Array.from({ length: 10_000 }, (_, at) => put(`k${at}`, ""));
    const reads = Array.from({ length: 2_000 }, () => get("k", "l", { limit: 1, minModRevision: 1 }));
    expect(isTooMuchWork(after(), { ...txn(), success: [...puts, ...reads] })).toBe(true);
    expect(isTooMuchWork(run(after(), { ...txn(), success: puts }).state, { ...txn(), success: reads })).toBe(true);
  });

  test.each<[Partial<RangeOp>, boolean]>([
    [{ limit: 1, sortTarget: "mod", sortOrder: "descend" }, true],
    [{ limit: 1, minModRevision: 5_000 }, true],
    [{ limit: 1, sortOrder: "descend", revision: 2_000 }, true],
    [{ keysOnly: true }, true],
    [{ limit: 1 }, false],
    [{ limit: 1, sortOrder: "descend" }, false],
    [{ limit: 1, revision: 2_000 }, false],
    [{ countOnly: true }, false],
  ])("with reads of %o is refused: %s", (more, is) => {
    expect(isRefused(reading(more))).toBe(is);
  });
});
