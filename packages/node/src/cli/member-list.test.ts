import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { EXIT } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import type { Connection } from "./client.ts";
import { failoverCommand } from "./failover-command.ts";
import { memberListCommand, memberRemoveCommand, moveLeaderCommand } from "./member-command.ts";
import { statusCommand } from "./status-command.ts";
import { startStub } from "./testing/stub-cluster.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

const header = { cluster_id: "255", member_id: "10", revision: "1", raft_term: "2" };

async function listing(members: readonly object[]): Promise<string> {
  const stub = await startStub({ MemberList: () => ({ header, members }) });
  onTestFinished(() => stub.stop());
  return stub.endpoint;
}

function to(...endpoints: readonly string[]): Connection {
  const files = { caFile: null, certFile: null, keyFile: null, skipVerification: false };
  return { endpoints, ...files, dialMs: 60_000, commandMs: 60_000 };
}

test.each<readonly [string, (connection: Connection) => Promise<ExitCode>]>([
  ["status", (connection) => statusCommand(connection, false)],
  ["member list", (connection) => memberListCommand(connection, true)],
  ["member remove", (connection) => memberRemoveCommand(connection, "a")],
  ["move-leader", (connection) => moveLeaderCommand(connection, "a")],
  ["failover", (connection) => failoverCommand(connection, false)],
])("%s fails if the only endpoint has no list of members yet", async (_, command) => {
  const empty = await listing([]);
  await expect(command(to(empty))).rejects.toMatchObject({
    exitCode: EXIT.unavailable,
    message: `${empty} has no data yet, and no leader: name another member with --endpoints.`,
  });
});

test("the next endpoint is asked after one that has no list of members yet", async () => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const a = { ID: "10", name: "a", peerURLs: [], clientURLs: [], isLearner: false };
  expect(await memberListCommand(to(await listing([]), await listing([a])), true)).toBe(EXIT.ok);
  expect(JSON.parse(String(write.mock.lastCall?.[0]))).toMatchObject([{ name: "a" }]);
});
