/** Revisions, versions and errors, command by command, as in etcd 3.4. */

import { describe, expect, test } from "vitest";
import { sweptOf } from "./compact.ts";
import { compactedOf, keyCountOf, leasesOf, range, revisionOf, storeMachine } from "./index.ts";
import { leaseOf } from "./testing/leases.ts";
import type { StoreState } from "./index.ts";
import type { StoreCommand } from "./types.ts";
import { after, errorOf, run } from "./testing/run.ts";
import { del, get, ifVersion, put, txn } from "./testing/requests.ts";

const { initial } = storeMachine;

/** All keys of the store with their values, at a revision. */
function contents(state: StoreState, revision = 0): string {
  const answer = range(state, get("", "\0", { revision }));
  return answer.ok ? answer.value.kvs.map(({ key, value }) => `${key}=${value}`).join(" ") : answer.error;
}

describe("revisions", () => {
  test("begin with 1 and grow by one with each change", () => {
    expect(revisionOf(initial)).toBe(1);
    const { state, results } = run(initial, put("a", "1"), put("a", "2"), del("a"), put("a", "3"));
    expect(results.map(({ revision }) => revision)).toEqual([2, 3, 4, 5]);
    expect(range(state, get("a"))).toEqual({
      ok: true,
      revision: 5,
      value: {
        type: "range",
        kvs: [{ key: "a", value: "3", createRevision: 5, modRevision: 5, version: 1, lease: "0" }],
        more: false,
        count: 1,
      },
    });
  });

  test("are kept and can be read", () => {
    const state = after(put("a", "1"), put("b", "1"), put("a", "2"), del("b"), put("c", "1"));
    expect([1, 2, 3, 4, 5, 6].map((revision) => contents(state, revision))).toEqual([
      "",
      "a=1",
      "a=1 b=1",
      "a=2 b=1",
      "a=2",
      "a=2 c=1",
    ]);
    expect(contents(state, 7)).toBe("futureRevision");
  });

  test("a deletion without keys creates none, and changes nothing", () => {
    const state = after(put("a", "1"));
    const { state: same, result } = storeMachine.apply(state, del("b", "\0"), 1);
    expect(same).toBe(state);
    expect(result).toEqual({ ok: true, revision: 2, value: { type: "deleteRange", deleted: 0, prevKvs: [] } });
  });

  test("a transaction creates one, whatever it changes", () => {
    const { state, results } = run(initial, txn([put("a", "1"), put("b", "1"), txn([put("c", "1")])]));
    expect(results[0]?.revision).toBe(2);
    expect(contents(state, 2)).toBe("a=1 b=1 c=1");
    expect(contents(state, 1)).toBe("");
  });
});

describe("transactions", () => {
  test("see their own changes", () => {
    const { results } = run(initial, txn([put("a", "1"), get("a"), put("b", "1"), get("", "\0", { countOnly: true })]));
    expect(results[0]).toMatchObject({ value: { responses: [{}, { kvs: [{ value: "1" }] }, {}, { count: 2 }] } });
  });

  test("evaluate all conditions, also of nested transactions, on the state before", () => {
    const nested = txn([put("b", "changed")], [put("b", "as before")], [ifVersion("a", 0)]);
    expect(contents(after(txn([put("a", "1"), nested])))).toBe("a=1 b=changed");
  });

  test.each([
    ["two puts", [put("a", "1"), put("a", "2")]],
    ["a put and a deletion, in any order", [put("a", "1"), del("a")]],
    ["a put in a deleted range", [del("a", "c"), put("b", "1")]],
    ["a put here and one in a nested transaction", [put("a", "1"), txn([put("a", "2")])]],
    ["a put here and a nested deletion", [put("a", "1"), txn([], [del("a")])]],
    ["two nested puts", [txn([put("a", "1")]), txn([], [put("a", "2")])]],
    ["a nested deletion and then a nested put", [txn([del("a")]), txn([put("a", "1")])]],
  ])("change a key once: %s", (_what, ops) => {
    expect(errorOf(initial, txn(ops))).toBe("duplicateKey");
    expect(errorOf(initial, txn([], ops))).toBe("duplicateKey");
  });

  test.each([
    ["branches that exclude each other", [txn([put("a", "1")], [put("a", "2")]), txn([del("b")], [put("b", "1")])]],
    ["two deletions", [del("a"), del("a", "c")]],
    ["a put beside a deleted range", [del("a", "c"), put("c", "1")]],
    ["a nested put and then a nested deletion", [txn([put("a", "1")]), txn([del("a")])]],
    ["a deletion of all keys and a put", [del("a", "\0"), put("b", "1")]],
  ])("may have %s", (_what, ops) => {
    expect(errorOf(initial, txn(ops))).toBe(null);
  });

  test("fail as a whole, before any change", () => {
    const state = after(put("a", "1"));
    for (const [error, op] of [
      ["keyNotFound", put("x", "", { ignoreValue: true })],
      ["leaseNotFound", put("x", "", { lease: "7" })],
      ["futureRevision", get("a", "", { revision: 3 })],
    ] as const) {
      const { state: same, result } = storeMachine.apply(state, txn([put("b", "1"), op]), 1);
      expect(result).toEqual({ ok: false, error, revision: 2 });
      expect(same).toBe(state);
    }
  });

  test("fail where etcd 3.4 would crash: an ignored value after a deletion of all keys", () => {
    const state = after(put("a", "1"));
    expect(errorOf(state, txn([del("a", "\0"), put("a", "", { ignoreValue: true })]))).toBe("keyNotFound");
  });
});

describe("compaction", () => {
  const state = after(put("a", "1"), put("b", "1"), put("a", "2"), del("b"), put("a", "3"));

  test("removes older revisions, and keeps the versions that are visible at its own", () => {
    const compacted = run(state, { type: "compact", revision: 4 }).state;
    expect([3, 4, 5, 6].map((revision) => contents(compacted, revision))).toEqual([
      "compacted",
      "a=2 b=1",
      "a=2",
      "a=3",
    ]);
    expect(compactedOf(compacted)).toBe(4);
    expect(sweptOf(compacted).history.count).toBe(2);
    expect(sweptOf(run(compacted, { type: "compact", revision: 6 }).state).history.count).toBe(0);
  });

  test("needs a revision above the last compacted one, up to the newest", () => {
    const compacted = run(state, { type: "compact", revision: 4 }).state;
    expect(errorOf(compacted, { type: "compact", revision: 4 })).toBe("compacted");
    expect(errorOf(compacted, { type: "compact", revision: 7 })).toBe("futureRevision");
    expect(errorOf(initial, { type: "compact", revision: 0 })).toBe(null);
  });
});

describe("leases", () => {
  const grant = { type: "leaseGrant", id: "7", ttl: 60 } as const;
  const state = after(grant, put("b", "1", { lease: "7" }), put("a", "1", { lease: "7" }), put("c", "1"));

  test("delete their keys at one revision", () => {
    expect(leaseOf(state, "7")).toEqual({ id: "7", ttl: 60, keys: ["a", "b"] });
    const { state: revoked, results } = run(state, { type: "leaseRevoke", id: "7" });
    expect(results[0]?.revision).toBe(5);
    expect(contents(revoked)).toBe("c=1");
    expect(leaseOf(revoked, "7")).toBe(null);
  });

  test("lose a key that is put without a lease or deleted, and keep one that is put with ignoreLease", () => {
    const keys = (...commands: readonly StoreCommand[]): unknown => leaseOf(run(state, ...commands).state, "7")?.keys;
    expect(keys(put("a", "2"))).toEqual(["b"]);
    expect(keys(del("a", "\0"))).toEqual([]);
    expect(keys(put("a", "2", { ignoreLease: true }))).toEqual(["a", "b"]);
  });

  test("have unique ids", () => {
    expect(errorOf(state, grant)).toBe("leaseExists");
    expect(errorOf(state, { type: "leaseRevoke", id: "8" })).toBe("leaseNotFound");
    expect(errorOf(state, put("a", "1", { lease: "8" }))).toBe("leaseNotFound");
  });

  test("are in numeric order", () => {
    const ids = ["10", "9", "9223372036854775807"].map((id) => ({ type: "leaseGrant", id, ttl: 1 }) as const);
    expect([...leasesOf(after(...ids))]).toEqual(["9", "10", "9223372036854775807"]);
  });

  test("expire only if the leader that manages them reports it", () => {
    const later = run(state, { type: "lessor", term: 3 }, { type: "lessor", term: 2 }).state;
    const stale = run(later, { type: "leaseExpire", id: "7", term: 2, grant: 1 }).state;
    expect(stale).toBe(later);
    expect(keyCountOf(run(later, { type: "leaseExpire", id: "7", term: 3, grant: 1 }).state)).toBe(1);
  });

  test("that expire twice do not remove a later lease with the same id", () => {
    const expire = { type: "leaseExpire", id: "7", term: 0, grant: 1 } as const;
    const gone = run(state, expire).state;
    expect([[...leasesOf(gone)], keyCountOf(gone)]).toEqual([[], 1]);
    expect(errorOf(gone, expire)).toBe("leaseNotFound");
    const again = run(gone, { ...grant, ttl: 9 }, put("a", "2", { lease: "7" })).state;
    const { state: same, results } = run(again, expire);
    expect(results).toMatchObject([{ ok: true, value: { type: "done" } }]);
    expect(same).toBe(again);
    expect(keyCountOf(run(again, { ...expire, grant: 2 }).state)).toBe(1);
  });
});

describe("an alarm because of missing space", () => {
  const member = "00000000000000aa";
  const alarm = { member, alarm: "noSpace" } as const;
  const full = after(put("a", "1"), { type: "alarmRaise", ...alarm });

  test.each([
    put("b", "1"),
    txn([], [put("b", "1")]),
    txn([txn([put("b", "1")])]),
    { type: "leaseGrant", id: "7", ttl: 1 } as const,
  ])("refuses commands that need more: %j", (command) => {
    expect(errorOf(full, command)).toBe("noSpace");
    expect(errorOf(run(full, { type: "alarmClear", ...alarm }).state, command)).toBe(null);
  });

  test("allows commands that free space", () => {
    for (const command of [del("a"), txn([del("a")]), { type: "compact", revision: 2 } as const]) {
      expect(errorOf(full, command)).toBe(null);
    }
  });
});

describe("an alarm for corruption", () => {
  const alarm = { member: "00000000000000aa", alarm: "corrupt" } as const;
  const sound = after(
    { type: "leaseGrant", id: "7", ttl: 1 },
    { type: "lessor", term: 3 },
    put("a", "1", { lease: "7" }),
  );
  const corrupt = run(sound, { type: "alarmRaise", ...alarm }).state;

  test.each<StoreCommand>([
    put("b", "1"),
    del("a"),
    txn([], [txn([del("a")])]),
    { type: "compact", revision: 2 },
    { type: "leaseGrant", id: "8", ttl: 1 },
    { type: "leaseRevoke", id: "7" },
    { type: "leaseExpire", id: "7", term: 3, grant: 1 },
  ])("refuses all changes: %j", (command) => {
    const { state, result } = storeMachine.apply(corrupt, command, 1);
    expect(result).toEqual({ ok: false, error: "corrupt", revision: 2 });
    expect(state).toBe(corrupt);
    expect(errorOf(run(corrupt, { type: "alarmClear", ...alarm }).state, command)).toBe(null);
  });

  test("allows reading keys, finding leaders and clearing alarms", () => {
    expect(contents(corrupt)).toBe("a=1");
    for (const command of [txn([get("a"), txn([get("a")])]), { type: "lessor", term: 4 } as const]) {
      expect(errorOf(corrupt, command)).toBe(null);
    }
  });

  test("takes precedence over one because of missing space", () => {
    const both = run(corrupt, { type: "alarmRaise", ...alarm, alarm: "noSpace" }).state;
    expect(errorOf(both, put("b", "1"))).toBe("corrupt");
  });
});
