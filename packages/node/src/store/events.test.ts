import { expect, test } from "vitest";
import { eventsSince } from "./events.ts";
import { del, put, txn } from "./testing/requests.ts";
import { after } from "./testing/run.ts";

test("a put that creates its key has no previous value, also if its own transaction has deleted one", () => {
  const state = after(put("k", "old"), txn([del("k", "\0"), put("k", "new")]));
  expect([...eventsSince(state, state.revision)].flatMap(({ events }) => events)).toMatchObject([
    { type: "delete", prevKv: { value: "old" } },
    { type: "put", prevKv: null },
  ]);
});

test("small events of keys that are large now come in parts, since the present versions are read for them", () => {
  const keys = ["a", "b", "c"];
  const state = after(txn(keys.map((key) => put(key, "v"))), ...keys.map((key) => put(key, "v".repeat(300_000))));
  expect([...eventsSince(state, 2)].filter(({ revision }) => revision === 2)).toHaveLength(3);
});
