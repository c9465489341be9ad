import { expect, test } from "vitest";
import { del, put } from "../store/testing/requests.ts";
import { whole } from "../store/index.ts";
import { encoder } from "./codec.ts";
import { leaseIdToInt64 } from "./int64.ts";
import { leaseList, leaseWithKeys } from "./lease-lists.ts";
import type { LeaseLeasesResponse, LeaseTimeToLiveResponse } from "./messages.ts";
import { TestBackend } from "./testing/backend.ts";

test("a long list of leases is made in slices, and is the same message as a whole one", () => {
  const backend = new TestBackend();
  const ids = Array.from({ length: 5_100 }, (_, at) => `${at + 1}`);
  backend.apply(ids.map((id) => ({ type: "leaseGrant", id, ttl: 100 })));
  const number = leaseIdToInt64("7");
  const header = { clusterId: number, memberId: number, revision: 7, raftTerm: 7 };
  const slices = leaseList(backend.store(), header);
  let pauses = 0;
  let slice = slices.next();
  for (; slice.done !== true; slice = slices.next()) pauses += 1;
  expect(pauses).toBe(10);
  const expected = encoder<LeaseLeasesResponse>("etcdserverpb.LeaseLeasesResponse")({
    header,
    leases: ids.map((id) => ({ ID: leaseIdToInt64(id) })),
  });
  expect(Buffer.concat(slice.value).equals(expected)).toBe(true);
});

test("so are the keys of a lease", () => {
  const backend = new TestBackend();
  const keys = Array.from({ length: 1_200 }, (_, at) => `key ${1_000 + at}`);
  backend.apply([{ type: "leaseGrant", id: "7", ttl: 100 }, ...keys.map((key) => put(key, "", { lease: "7" }))]);
  const life = { header: { revision: 7 }, ID: leaseIdToInt64("7"), TTL: 50, grantedTTL: 100, keys: [] };
  const pieces = whole(leaseWithKeys(backend.store(), "7", life));
  expect(pieces).toHaveLength(4);
  const encode = encoder<LeaseTimeToLiveResponse>("etcdserverpb.LeaseTimeToLiveResponse");
  expect(Buffer.concat(pieces).equals(encode({ ...life, keys: keys.map((key) => Buffer.from(key)) }))).toBe(true);
});

test("keys that have just been deleted are left out, with pauses among them", () => {
  const backend = new TestBackend();
  const keys = [...Array.from({ length: 1_200 }, (_, at) => `key ${at}`), "left"];
  const puts = keys.map((key) => put(key, "", { lease: "7" }));
  backend.apply([{ type: "leaseGrant", id: "7", ttl: 100 }, ...puts, del("key", "kez")]);
  const life = { header: { revision: 7 }, ID: leaseIdToInt64("7"), TTL: 50, grantedTTL: 100, keys: [] };
  expect([...leaseWithKeys(backend.store(), "7", life)]).toHaveLength(2);
  const expected = encoder<LeaseTimeToLiveResponse>("etcdserverpb.LeaseTimeToLiveResponse")({
    ...life,
    keys: [Buffer.from("left")],
  });
  expect(Buffer.concat(whole(leaseWithKeys(backend.store(), "7", life))).equals(expected)).toBe(true);
});
