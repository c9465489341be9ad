import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { foundCluster } from "../server/bootstrap.ts";
import { introductionOf } from "./introduction.ts";
import { withHistory } from "./late-founder.ts";
import { newRecord, readRecord } from "./record.ts";
import type { Standing } from "./record.ts";
import { mismatchOf } from "./rules.ts";

const other = (source: string | null, mark: string | null = null, standing: Standing = "founding") =>
  introductionOf("1", { ...newRecord(standing, source), mark });

/** The record of a late founder, and the one on its disk. */
function start(size: number, others: Parameters<typeof withHistory>[1], record = newRecord("joining", null)) {
  const dataDir = mkdtempSync(join(tmpdir(), "quorate-test-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const initialCluster = Array.from({ length: size }, (_, at) => ({
    name: `m${at}`,
    peerUrls: [`http://m${at}:2380`],
  }));
  const identity = { ...foundCluster({ initialCluster, name: "m0", token: "token", protocol: "raft" }), bootstrap: [] };
  return { record: withHistory(record, others, { dataDir, identity }), stored: readRecord(dataDir) };
}

test.each([
  [2, 1],
  [3, 2],
  [4, 2],
  [5, 3],
])("of %i founders, %i have to be restored from one file before an empty one joins", (size, needed) => {
  const restored = Array.from({ length: needed }, () => other("hash"));
  expect(start(size, restored).stored?.source).toBe("hash");
  expect(() => start(size, [...restored.slice(1), other("hash", null, "joining")])).toThrow("restore it");
  if (needed > 1) expect(() => start(size, [...restored.slice(1), other("other hash")])).toThrow("restore it");
});

test("one member of a history with a mark is enough, and a later start needs none", () => {
  const { record, stored } = start(3, [other(null), other("hash", "mark", "admitted")]);
  expect(stored).toMatchObject({ source: "hash", mark: "mark" });
  expect(start(3, [], record).record).toEqual(stored);
});

test("if none tells it the history, restored members refuse it, and its next start asks again", () => {
  const { record, stored } = start(3, [other(null)]);
  expect(mismatchOf(newRecord("admitted", "hash"), introductionOf("2", record))).toBe("otherHistory");
  expect(mismatchOf(newRecord("admitted", ""), introductionOf("2", record))).toBeNull();
  expect(stored).toBeNull();
});
