/** Long commands pause, so that a member can do other work in between. */

import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { SLICE_KEYS, whole } from "./slices.ts";
import { workOut } from "./long-commands.ts";
import { after, run } from "./testing/run.ts";
import { del, get, ifVersion, put, txn } from "./testing/requests.ts";

const KEYS = 10 * SLICE_KEYS;
const grant = { type: "leaseGrant", id: "7", ttl: 60 } as const;
const keys = Array.from({ length: KEYS }, (_, at) => put(`key/${at}`, "v", { lease: "7" }));
const state = after(grant, ...keys);
const { state: lessorKnown } = run(state, { type: "lessor", term: 3 });
const { state: deleted } = run(state, del("key/", "key0"));

test.each([
  ["a deletion that returns many keys", state, del("key/", "key0", true)],
  ["a transaction with such a deletion", state, txn([del("key/", "key0", true)])],
  ["the end of a lease with many keys", state, { type: "leaseRevoke", id: "7" } as const],
  ["the same just after its keys were deleted", deleted, { type: "leaseRevoke", id: "7" } as const],
  ["the expiry of such a lease", lessorKnown, { type: "leaseExpire", id: "7", term: 3, grant: 1 } as const],
])("%s", (_what, before, command) => {
  expect([...workOut(before, command)].length).toBeGreaterThanOrEqual(KEYS / SLICE_KEYS - 1);
});

const LARGE_BYTES = 100_000;
const { state: mixed } = run(
  state,
  ...Array.from({ length: 60 }, (_, at) => put(`large/${at}`, "v".repeat(LARGE_BYTES))),
);
const each = <T>(count: number, make: (at: number) => T): T[] => Array.from({ length: count }, (_, at) => make(at));

test.each([
  ["reads of single keys", txn(each(KEYS, (at) => get(`key/${at}`)))],
  ["reads of large values", txn(each(60, (at) => get(`large/${at}`)))],
  ["short ranges", txn(each(50, () => get("key/", "key0", { limit: 100 })))],
  ["ranges of one large value", txn(each(60, () => get("large/7", "large/8", { limit: 1 })))],
  [
    "conditions",
    txn(
      [],
      [],
      each(60, (at) => ifVersion(`large/${at}`, 1)),
    ),
  ],
  ["conditions that fail", txn(each(60, (at) => txn([], [], [ifVersion(`large/${at}`, 2)])))],
  [
    "conditions on missing keys",
    txn(
      [],
      [],
      each(60, (at) => ifVersion(`large/${at}.`, 0)),
    ),
  ],
  ["reads of missing keys", txn(each(60, (at) => get(`large/${at}.`)))],
  ["counts", txn(each(60, (at) => get(`large/${at}`, "", { countOnly: true })))],
  ["puts", txn(each(KEYS, (at) => put(`new/${at}`, "v")))],
  ["puts that replace large values", txn(each(60, (at) => put(`large/${at}`, "v")))],
  ["deletions of large values", txn(each(60, (at) => del(`large/${at}`)))],
])("a transaction with many %s", (_what, command) => {
  expect([...workOut(mixed, command)].length).toBeGreaterThanOrEqual(9);
});

test("a transaction tells how much it keeps, also of single keys", () => {
  const kept = [...workOut(mixed, txn(each(60, (at) => get(`large/${at}`))))];
  expect(kept.reduce((sum: number, bytes) => sum + (bytes ?? 0), 0) / LARGE_BYTES).toBeCloseTo(60, 0);
});

test("reads and a change that are prepared together are not computed again", () => {
  let looks = 0;
  const watched = new Proxy(after(put("a", "1")), {
    get: (target, field: keyof typeof state) => {
      if (field === "current") looks += 1;
      return target[field];
    },
  });
  const commands = [txn([get("a")]), del("a"), txn([get("b")])];
  for (const command of commands) whole(workOut(watched, command));
  looks = 0;
  for (const command of commands) run(watched, command);
  expect(looks).toBe(0);
});

test("a prepared result is only for its command and its state", () => {
  const [before, read] = [after(put("a", "1")), txn([get("a")])];
  for (const command of [del("a"), read]) whole(workOut(before, command));
  expect(run(before, del("b")).results).toMatchObject([{ value: { deleted: 0 } }]);
  expect(run(after(), read).results).toMatchObject([{ value: { responses: [{ count: 0 }] } }]);
});

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

test("commands that were prepared but not carried out keep no store in memory", async () => {
  const log = [del("a"), txn([put("a", "2"), get("a")])];
  const stores = log.map((command) => {
    const before = after(put("a", "1"));
    whole(workOut(before, command));
    return new WeakRef(before);
  });
  // The target of a new reference stays until the end of the turn.
  await setImmediate();
  collectGarbage();
  expect(stores.map((store) => store.deref())).toEqual(log.map(() => undefined));
});
