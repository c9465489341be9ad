import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Plain } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import type { PeerStatus } from "../peers/index.ts";
import type { Admission } from "./admission.ts";
import { openAdmission, openHeard } from "./open.ts";
import { newRecord, readRecord } from "./record.ts";

const nothing = () => undefined;
const log = { debug: nothing, info: nothing, warn: nothing, error: nothing };

test("a restored member that misses the first entry gets the history's mark from another, and makes no second one", () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-test-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const running = new Map<string, Admission>();
  const start = (self: string, others: readonly string[]): Admission => {
    const dataDir = join(folder, self);
    mkdirSync(dataDir);
    const record = newRecord("admitted", "hash");
    const peers = {
      status: () => others.map((peer) => ({ peer }) as PeerStatus),
      ask: (to: unknown, question: Plain) => {
        const answer = running.get(to as string)?.answer(self, question);
        return answer === undefined ? Promise.reject(new Error("down")) : Promise.resolve(answer);
      },
    };
    const admission = openAdmission({
      options: { dataDir, initialCluster: [], initialClusterState: "new", token: "test" },
      identity: { version: 1, protocol: "raft", clusterId: "c", memberId: self, bootstrap: [], members: [] },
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

  const [first, late] = [start("m1", ["m2", "m3"]), start("m3", ["m1", "m2"])];
  first.onFounded("a process of m1", false);
  late.onFounded("a process of m3", false);
  expect(readRecord(join(folder, "m3"))?.mark).toBe("a process of m1");
});
