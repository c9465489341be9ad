import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { Identity } from "../server/identity.ts";
import type { Member } from "../store/types.ts";
import { demandOwn, recordOf, warnOfMove } from "./prepare.ts";
import { newRecord, writeRecord } from "./record.ts";

function member(name: string, port: number): Member {
  return { id: `id-${name}`, name, peerUrls: [`http://127.0.0.1:${port}`], clientUrls: [], isLearner: false };
}

const members = [member("m1", 1), member("m2", 2)];
const identity: Identity = { version: 1, protocol: "raft", clusterId: "c", memberId: "id-m1", bootstrap: [], members };

function start(name: string, port: number, listed: readonly Member[] = members): void {
  demandOwn({ dataDir: "folder", name, advertisePeerUrls: [`http://127.0.0.1:${port}`] }, identity, listed);
}

test.each([
  ["of a refused start is replaced", newRecord("founding", ""), false, false],
  ["of a member that waits for its admission stays", newRecord("founding", ""), true, true],
  ["that has taken part stays without its identity", newRecord("admitted", ""), false, true],
  ["of restored data stays without its identity", newRecord("founding", "hash"), false, true],
])("the record %s", (_, record, isKnown, isKept) => {
  const dataDir = mkdtempSync(join(tmpdir(), "quorate-test-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  writeRecord(dataDir, record);
  expect(recordOf(dataDir, identity, isKnown).directory === record.directory).toBe(isKept);
});

test("a member does not start with another one's data", () => {
  for (const listed of [members, []]) {
    expect(() => {
      start("m2", 2, listed);
    }).toThrow("folder has the data of the member m1 (id-m1), but --name is m2");
  }
  // It was removed and added again, and has no name yet.
  expect(() => {
    start("m2", 2, [member("m1", 1), member("", 2)]);
  }).toThrow("its own directory");
});

test("a member may get another name, or another address, even one that belonged to another", () => {
  start("m1", 1);
  start("other", 1);
  start("m1", 3);
  start("other", 3);
  start("m1", 2);
  start("other", 2, [member("m1", 1), member("m2", 4)]);
});

test.each([
  ["has moved", ["http://127.0.0.1:9"], 1],
  ["has not moved", ["http://127.0.0.1:1"], 0],
  ["has got a second address", ["http://127.0.0.1:9", "http://localhost:1"], 0],
])("a member that %s tells the user how to tell the others, if necessary", (_, advertisePeerUrls, times) => {
  const said: string[] = [];
  const log = { warn: (_details: object, text: string) => void said.push(text) };
  warnOfMove({ name: "m1", advertisePeerUrls }, identity, members, log);
  warnOfMove({ name: "m1", advertisePeerUrls }, identity, [], log);
  expect(said).toEqual(
    Array.from({ length: times }, () => expect.stringContaining("update m1 --peer-urls http://127.0.0.1:9")),
  );
});
