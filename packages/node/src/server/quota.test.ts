import { expect, test, vi } from "vitest";
import { sweptOf } from "../store/compact.ts";
import { sizeOf, storeMachine } from "../store/index.ts";
import type { StoreState } from "../store/index.ts";
import type { StoreCommand, StoreResult } from "../store/types.ts";
import { del, put } from "../store/testing/requests.ts";
import { after, run } from "../store/testing/run.ts";
import { LEASE_BYTES } from "./lessor.ts";
import { SpaceAlarm } from "./quota.ts";
import type { SpaceAlarmOptions } from "./quota.ts";

const memberId = "00000000000000a1";

/** A member's alarm, and the results of its proposals. */
function rig(quotaBytes = 0, more: Partial<SpaceAlarmOptions> = {}) {
  const raised: string[] = [];
  let store = storeMachine.initial;
  const waiting: { readonly command: StoreCommand; readonly settle: (error: Error | null) => void }[] = [];
  const alarm = new SpaceAlarm({
    memberId,
    quotaBytes,
    memoryFullMs: () => 30_000,
    events: { onSpaceAlarm: (shortage) => void raised.push(shortage) },
    store: () => store,
    propose: (command) =>
      new Promise<StoreResult>((resolve, reject) => {
        const settle = (error: Error | null): void => {
          if (error !== null) return reject(error);
          const { state, result } = storeMachine.apply(store, command, 1);
          store = state;
          resolve(result);
        };
        waiting.push({ command, settle });
      }),
    ...more,
  });
  const apply = (command: StoreCommand): void => {
    store = storeMachine.apply(store, command, 1).state;
  };
  return { alarm, waiting, apply, raised };
}

const write = put("key", "value");
const raise = { type: "alarmRaise", member: memberId, alarm: "noSpace" } as const;
const refused = { ok: false, error: "noSpace", revision: 1 };

test("many refused writes raise one alarm, and no more until it is cleared", async () => {
  const { alarm, waiting, apply } = rig();
  // Another member's alarm does not count for this one.
  apply({ ...raise, member: "00000000000000b2" });
  const writes = Array.from({ length: 100 }, () => alarm.refusalOf(write));
  expect(waiting.map(({ command }) => command)).toEqual([raise]);
  waiting[0]?.settle(null);
  for (const write of writes) expect(await write).toEqual(refused);
  expect(await alarm.refusalOf(write)).toEqual(refused);
  expect(waiting).toHaveLength(1);
  apply({ ...raise, type: "alarmClear" });
  void alarm.refusalOf(write);
  expect(waiting).toHaveLength(2);
});

test("an alarm that can't be raised fails the waiting writes, and is repeated with the next one", async () => {
  const { alarm, waiting } = rig();
  const writes = [alarm.refusalOf(write), alarm.refusalOf(write)];
  waiting[0]?.settle(new Error("no leader"));
  for (const write of writes) await expect(write).rejects.toThrow("no leader");
  const again = alarm.refusalOf(write);
  waiting[1]?.settle(null);
  expect(await again).toEqual(refused);
});

test.each([
  { keyBytes: 20_000, valueBytes: 0, accepted: 10, reasons: ["index"] },
  { keyBytes: 10, valueBytes: 20_000, accepted: 50, reasons: [] },
])("keys of $keyBytes bytes are accepted while their index has room", ({ keyBytes, valueBytes, accepted, reasons }) => {
  const { alarm, apply, raised } = rig(1e9, {
    commonShares: () => ({ indexBytes: 190_000, leaseBytes: 0 }),
    memoryFullMs: () => 0,
  });
  let count = 0;
  for (; count < 50 && alarm.refusalOf(write) === null; count++) {
    apply(put(`${count}`.padEnd(keyBytes, "k"), "v".repeat(valueBytes)));
  }
  expect([count, raised]).toEqual([accepted, reasons]);
});

test("a write's own size counts for the quota, and others that are on their way don't", () => {
  const { alarm, raised } = rig(25_000, { memoryFullMs: () => 0 });
  const of = (bytes: number) => put("k", "v".repeat(bytes));
  void alarm.whilePending(of(20_000), () => new Promise(() => undefined));
  expect([alarm.refusalOf(of(24_000)), raised]).toEqual([null, []]);
  void alarm.refusalOf(of(25_000));
  expect(raised).toEqual(["quota"]);
});

test("only so many long keys are on their way at once", async () => {
  const { alarm } = rig(1e9, { commonShares: () => ({ indexBytes: 100_000, leaseBytes: 0 }) });
  const done = Promise.resolve<StoreResult>({ ok: true, value: { type: "done" }, revision: 1 });
  const propose = (keyBytes: number) => alarm.whilePending(put("k".repeat(keyBytes), ""), () => done);
  const first = propose(30_000);
  const [long, short] = [propose(2_000), propose(1_000)];
  await expect(long).rejects.toMatchObject({ fault: "tooManyRequests" });
  await Promise.all([short, first]);
  await Promise.all([propose(12_000), propose(12_000)]);
});

test.each([
  [0, "quota"],
  [1_000_000, "memory"],
])("with a quota of %i bytes, the log gets the reason once: %s", (quotaBytes, reason) => {
  const { alarm, raised } = rig(quotaBytes);
  void alarm.refusalOf(write);
  void alarm.refusalOf(write);
  expect(raised).toEqual([reason]);
});

test("a store that keys without values have filled has room once they are deleted and compacted", () => {
  const keys = Array.from({ length: 3_000 }, (_, at) => put(`key ${at}`, ""));
  const compacted = (state: StoreState) => sweptOf(run(state, { type: "compact", revision: state.revision }).state);
  let store = compacted(after(...keys));
  const { alarm } = rig(sizeOf(store) / 2, { store: () => store, memoryFullMs: () => 0 });
  store = run(store, del("\0", "\0")).state;
  expect(alarm.refusalOf(write)).not.toBeNull();
  store = compacted(store);
  expect(alarm.refusalOf(write)).toBeNull();
});

test("a short lack of memory is reported, and raises no alarm", async () => {
  const onWriteRefused = vi.fn();
  const { alarm, waiting } = rig(1e9, { memoryFullMs: () => 1, events: { onWriteRefused } });
  expect(await alarm.refusalOf(write)).toEqual(refused);
  expect([onWriteRefused.mock.calls, waiting]).toEqual([[["memory", undefined]], []]);
});

test("a full store raises the alarm only after its compaction", async () => {
  const onWriteRefused = vi.fn();
  let store = after(write, write, { type: "compact", revision: 3 });
  const { alarm, waiting } = rig(0, { store: () => store, events: { onWriteRefused } });
  expect(await alarm.refusalOf(write)).toMatchObject({ error: "noSpace" });
  expect([onWriteRefused.mock.calls, waiting]).toEqual([[["compaction", undefined]], []]);
  store = sweptOf(store);
  void alarm.refusalOf(write);
  expect(waiting).toMatchObject([{ command: raise }]);
});

test("the use of the index's limit passes 1 when writes are refused", () => {
  const commonShares = () => ({ indexBytes: 200_000, leaseBytes: Infinity });
  const { alarm, apply } = rig(1e9, { commonShares, memoryFullMs: () => 0 });
  const uses: number[] = [];
  for (let n = 0; n < 100 && alarm.refusalOf(write) === null; n++) {
    uses.push(alarm.limitUse.index);
    apply(put(`${n}`.padEnd(16_000, "k"), "value"));
  }
  expect(Math.max(...uses)).toSatisfy((most: number) => most > 0.5 && most < 1);
  expect(alarm.limitUse.index).toBeGreaterThanOrEqual(1);
});

test("leases are refused without an alarm while a leader would have no memory for more, and other writes go on", async () => {
  const commonShares = () => ({ indexBytes: Infinity, leaseBytes: 2 * LEASE_BYTES });
  const onWriteRefused = vi.fn();
  const { alarm, apply, raised } = rig(1e9, { commonShares, memoryFullMs: () => 0, events: { onWriteRefused } });
  const grant = (id: string) => ({ type: "leaseGrant", id, ttl: 60 }) as const;
  const inSession = { type: "sessionRequest", client: "", sequence: 1, acknowledged: 0, command: grant("3") } as const;
  apply(grant("1"));
  expect([alarm.refusalOf(grant("2")), alarm.limitUse.leases]).toEqual([null, 0.5]);
  apply(grant("2"));
  expect([await alarm.refusalOf(grant("3")), await alarm.refusalOf(inSession)]).toEqual([refused, refused]);
  expect([alarm.refusalOf(write), raised]).toEqual([null, []]);
  expect(onWriteRefused).toHaveBeenLastCalledWith("memory", "leases");
  apply({ type: "leaseRevoke", id: "1" });
  expect(alarm.refusalOf(grant("3"))).toBeNull();
});
