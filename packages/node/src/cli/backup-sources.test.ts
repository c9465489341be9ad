import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { status } from "@grpc/grpc-js";
import { expect, onTestFinished, test, vi } from "vitest";
import { snapshotFile } from "../server/snapshot-file.ts";
import { storeMachine } from "../store/index.ts";
import { snapshotSaveCommand } from "./snapshot-command.ts";
import { startStub } from "./testing/stub-cluster.ts";

const header = { cluster_id: "1", member_id: "10", revision: "1", raft_term: "2" };
const { chunks } = snapshotFile(storeMachine.initial, { clusterId: "0000000000000001", index: 7 });
const whole = { blob: Buffer.concat(await Array.fromAsync(chunks)), remaining_bytes: 0 };

type Kind = "cut off" | "lagging" | "current" | "unknown";

async function memberThatIs(kind: Kind): Promise<string> {
  const figures = kind === "cut off" ? { leader: "0", raftAppliedIndex: "5" } : { leader: "11", raftAppliedIndex: "9" };
  const Range = () =>
    kind === "current" || kind === "unknown" ? { header } : { code: status.UNAVAILABLE, details: "timed out" };
  const stub = await startStub({ ...(kind === "unknown" ? {} : { Status: () => ({ header, ...figures }) }), Range }, [
    whole,
  ]);
  onTestFinished(() => stub.stop());
  return stub.endpoint;
}

test.each<readonly [string, readonly Kind[], number, boolean]>([
  ["the first member that is up to date", ["cut off", "lagging", "current", "current"], 2, false],
  ["the member with the most, with a warning, if none is", ["cut off", "lagging", "cut off"], 1, true],
  ["a survivor, and not from one that has not told its cluster", ["cut off", "unknown"], 0, true],
  ["a lone survivor, with a warning", ["cut off"], 0, true],
])("a backup comes from %s", async (_, kinds, chosen, isWarned) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  const printed = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const warned = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    vi.restoreAllMocks();
    rmSync(folder, { recursive: true });
  });
  const members = await Promise.all(kinds.map(memberThatIs));
  const files = { caFile: null, certFile: null, keyFile: null, skipVerification: false };
  const endpoints = members.map((member) => `http://${member}`);

  await snapshotSaveCommand({ endpoints, ...files, dialMs: 60_000, commandMs: 60_000 }, join(folder, "backup"));

  expect(printed.mock.calls.join()).toContain(`Snapshot of ${members[chosen]} saved`);
  expect(warned.mock.calls.join().includes("may lack writes")).toBe(isWarned);
});
