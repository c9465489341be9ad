import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Plain } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import type { PeerStatus } from "../peers/index.ts";
import { member } from "../server/testing/membership-rig.ts";
import type { Admission } from "./admission.ts";
import { openAdmission, openHeard } from "./open.ts";
import { newRecord, readRecord } from "./record.ts";
import type { Standing } from "./record.ts";

const nothing = () => undefined;
const log = { debug: nothing, info: nothing, warn: nothing, error: nothing };

/** Members that were restored from one snapshot, or from none if `source` is empty. Each reaches only its `others`. */
function restored(source = "hash") {
  const told: unknown[] = [];
  const folder = mkdtempSync(join(tmpdir(), "quorate-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const running = new Map<string, Admission>();
  const start = (self: string, others: readonly string[], standing: Standing = "admitted"): Admission => {
    const dataDir = join(folder, self);
    mkdirSync(dataDir);
    const record = newRecord(standing, source);
    const members = others.map((id) => member(id));
    const peers = {
      status: () => others.map((peer) => ({ peer }) as PeerStatus),
      ask: (to: unknown, question: Plain) => {
        told.push(to);
        const answer = running.get(to as string)?.answer(self, question);
        return answer === undefined ? Promise.reject(new Error("down")) : Promise.resolve(answer);
      },
    };
    const admission = openAdmission({
      options: { dataDir, initialCluster: [], initialClusterState: "new", token: "test" },
      identity: { version: 1, protocol: "raft", clusterId: "c", memberId: self, bootstrap: [], members },
      admission: record,
      heard: openHeard(
        () => dataDir,
        record,
        () => null,
        log,
      ),
      place: () => dataDir,
      peers: () => peers,
      log,
      voters: () => [],
      onAdmitted: nothing,
      onRefused: nothing,
    });
    running.set(self, admission);
    return admission;
  };
  return { start, told, markOf: (id: string) => readRecord(join(folder, id))?.mark };
}

test("a restored member that misses the first entry gets the history's mark from another, and makes no second one", () => {
  const { start, markOf } = restored();
  const [first, late] = [start("m1", ["m2", "m3"]), start("m3", ["m1", "m2"])];
  first.onFounded("a process of m1", false);
  late.onFounded("a process of m3", false);
  expect(markOf("m3")).toBe("a process of m1");
});

test("a member that is told the mark before it applies the entry passes it on", () => {
  const { start, markOf } = restored();
  const [first, second, late] = [start("m1", ["m2"]), start("m2", ["m1", "m3"]), start("m3", ["m2"])];
  first.onFounded("a process of m1", false);
  second.onFounded("a process of m1", false);
  late.onFounded("a process of m3", false);
  expect(markOf("m3")).toBe("a process of m1");
});

test("a member that is told the mark before it takes part passes it on once it does", () => {
  const { start, markOf } = restored();
  const [first, second, late] = [start("m1", ["m2"]), start("m2", ["m1", "m3"], "joining"), start("m3", ["m2"])];
  second.onAnswer("m3", late.answer("m2", second.question()));
  first.onFounded("a process of m1", false);
  second.onAnswer("m1", first.answer("m2", second.question()));
  const voters = ["m1", "m3"];
  for (const by of voters) second.onListed(by, { own: "new", voters, deciding: voters });
  expect([second.isAdmitted, markOf("m3")]).toEqual([true, "a process of m1"]);
});

test.each([
  ["once in a restored history", "hash", ["m2"]],
  ["never in another, whose members make no second one", "", []],
])("the mark is passed on %s", (_, source, expected) => {
  const { start, told } = restored(source);
  const first = start("m1", ["m2"]);
  first.onFounded("a process of m1", true);
  first.answer("m3", start("m3", []).question());
  expect(told).toEqual(expected);
});
