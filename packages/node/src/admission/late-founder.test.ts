import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { foundCluster } from "../server/bootstrap.ts";
import { introductionOf } from "./introduction.ts";
import { withHistory } from "./late-founder.ts";
import { newRecord, readRecord } from "./record.ts";
import { mismatchOf } from "./rules.ts";

const initialCluster = ["a", "b", "c"].map((name) => ({ name, peerUrls: [`http://${name}:2380`] }));
const founder = foundCluster({ initialCluster, name: "a", token: "token", protocol: "raft" });
const late = { ...founder, bootstrap: [] };

const other = (source: string | null, mark: string | null) =>
  introductionOf("1", { ...newRecord("admitted", source), mark });

function stored(others: Parameters<typeof withHistory>[1], record = newRecord("joining", null)) {
  const dataDir = mkdtempSync(join(tmpdir(), "quorate-test-"));
  onTestFinished(() => rmSync(dataDir, { recursive: true }));
  const bound = withHistory(record, others, { dataDir, identity: late });
  expect(readRecord(dataDir)).toEqual(bound);
  return bound;
}

test("a late founder is refused by a restored history without a mark, also if its members take part", () => {
  expect(() => stored([other(null, null), other("hash", null)])).toThrow("once the others serve");
});

test("it keeps the history that has a mark, so it starts again while the others are down", () => {
  const record = stored([other("hash", null), other("hash", "mark")]);
  expect(stored([], record)).toMatchObject({ source: "hash", mark: "mark" });
});

test("if none tells it the history, restored members refuse it later", () => {
  const record = stored([other(null, null)]);
  expect(mismatchOf(newRecord("admitted", "hash"), introductionOf(late.memberId, record))).toBe("otherHistory");
  expect(mismatchOf(newRecord("admitted", ""), introductionOf(late.memberId, record))).toBeNull();
});
