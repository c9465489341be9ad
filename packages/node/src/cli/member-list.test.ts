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

/** A member whose list has only `name`. */
async function knowing(name: string, leader: string, clusterId = header.cluster_id): Promise<string> {
  const own = { ...header, cluster_id: clusterId };
  const stub = await startStub({
    MemberList: (): object => ({ header: own, members: [{ ID: "10", name, clientURLs: [`http://${stub.endpoint}`] }] }),
    Status: () => ({ header: own, leader }),
  });
  onTestFinished(() => stub.stop());
  return stub.endpoint;
}

test.each([
  ["member list", memberListCommand],
  ["status", statusCommand],
])("%s prefers the list of a member with a leader, if it is of the same cluster", async (_, command) => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const shown = async (...endpoints: readonly string[]): Promise<unknown> => {
    await command(to(...endpoints), true);
    return JSON.parse(String(write.mock.lastCall?.[0]));
  };
  const [cutOff, led, stranger] = [
    await knowing("old", "0"),
    await knowing("new", "10"),
    await knowing("x", "10", "7"),
  ];
  expect(await shown(cutOff, stranger, led)).toMatchObject([{ name: "new" }]);
  expect(await shown(cutOff, stranger, await knowing("older", "0"))).toMatchObject([{ name: "old" }]);
});

test("member list warns if the list is from a member without a leader", async () => {
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const warn = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  const cutOff = await knowing("old", "0");
  await memberListCommand(to(cutOff, await knowing("new", "10")), false);
  expect(await memberListCommand(to(cutOff), false)).toBe(EXIT.ok);
  expect(warn.mock.calls).toEqual([
    [`quorate: warning: this is the list of ${cutOff}, which has no leader, and may have missed changes.\n`],
  ]);
});

test("the next endpoint is asked after one that has no list of members yet", async () => {
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const a = { ID: "10", name: "a", peerURLs: [], clientURLs: [], isLearner: false };
  expect(await memberListCommand(to(await listing([]), await listing([a])), true)).toBe(EXIT.ok);
  expect(JSON.parse(String(write.mock.lastCall?.[0]))).toMatchObject([{ name: "a" }]);
});
