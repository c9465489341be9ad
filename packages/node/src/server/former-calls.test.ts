/** Calls of a running node's member, as programs for the first release make them. */

import { buffer } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import { keyCountOf, storeMachine } from "../store/index.ts";
import { del, put } from "../store/testing/requests.ts";
import { fileOf } from "../testing/file-bytes.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { commandOf, withFormerFields, withFormerNames } from "./former-calls.ts";
import type { Member } from "./member.ts";
import { readSnapshotFile } from "./snapshot-reader.ts";

let cluster: LocalCluster;
let member: Member;

beforeEach(async () => {
  cluster = await LocalCluster.start(1);
  ({ member } = cluster.node(await cluster.leader()));
  await member.linearize();
});
afterEach(() => cluster.close());

test("a status has its former names", () => {
  const { raftTerm, raftIndex, raftAppliedIndex, ...status } = member.status();
  expect([raftTerm, raftIndex, raftAppliedIndex]).toEqual([status.term, status.index, status.appliedIndex]);
  const lagging = withFormerNames({ ...status, term: 2, index: 9, appliedIndex: 5 });
  expect(lagging).toMatchObject({ raftTerm: 2, raftIndex: 9, raftAppliedIndex: 5 });
});

test("a snapshot without await has the store at the time of the call", async () => {
  const keys = Array.from({ length: 3_000 }, (_, at) => `${at % 3}/${at}`);
  await Promise.all(keys.map((key) => member.propose(put(key, key))));
  const { revision } = await member.propose(del("0", "2"));
  const backup = member.snapshot();
  expect(Object.keys(backup)).toEqual(["size", "chunks"]);
  const { size, chunks } = backup;
  await member.propose(put("later", ""));
  // This one stores pages that the first one has not read yet.
  expect((await member.snapshot()).revision).toBe(revision + 1);

  const file = await buffer(chunks);
  const { header, store } = readSnapshotFile(fileOf(file));
  expect([file.length, header.revision, keyCountOf(store)]).toEqual([size, revision, 1_000]);
});

test("a session opens without limits", async () => {
  const opening = { type: "sessionOpen", nonce: "0123456789abcdef" } as const;
  expect(commandOf(opening)).toEqual({ ...opening, limits: null });
  const opened = await member.propose(opening);
  expect(opened).toMatchObject({ ok: true, value: { type: "sessionOpened" } });
});

test("a store that has not begun gives no empty snapshot, and leaves no error unhandled", () => {
  const promised = Promise.reject(new Error("No leader is known."));
  const snapshot = withFormerFields(promised, storeMachine.initial, { clusterId: member.clusterId, index: 0 });
  expect(() => snapshot.size).toThrow("noLeader");
});
