import { expect, onTestFinished, test, vi } from "vitest";
import type { Connection } from "./client.ts";
import { failoverCommand } from "./failover-command.ts";
import { moveLeaderCommand } from "./member-command.ts";
import { findMembers, statusCommand } from "./status-command.ts";
import { startStub } from "./testing/stub-cluster.ts";

function to(...endpoints: readonly string[]): Connection {
  const files = { caFile: null, certFile: null, keyFile: null, skipVerification: false };
  return { endpoints, ...files, dialMs: 60_000, commandMs: 60_000 };
}

/** One of a (1) and b (2), which leads. Both advertise `shared`, by default this one's address, as if all advertised localhost. */
async function memberOf(id: string, cluster = "1", shared?: string): Promise<string> {
  const header = { cluster_id: cluster, member_id: id };
  const stub = await startStub({
    MemberList: (): object => {
      const clientURLs = [`http://${shared ?? stub.endpoint}`];
      return { header, members: ["a", "b"].map((name, at) => ({ ID: `${at + 1}`, name, clientURLs })) };
    },
    Status: () => ({ header, leader: "2" }),
    MoveLeader: () => ({}),
  });
  onTestFinished(() => stub.stop());
  return stub.endpoint;
}

test("the answer of another member is not shown as a member's status", async () => {
  expect(await findMembers(to(await memberOf("2")))).toMatchObject([
    { status: null, problem: expect.stringContaining("0000000000000002 answers at") },
    { problem: null },
  ]);
});

test("such a member is shown with the URL that it advertises", async () => {
  const b = await memberOf("2");
  const write = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await statusCommand(to(b), true);
  expect(JSON.parse(String(write.mock.lastCall?.[0]))[0]).toMatchObject({
    endpoint: `http://${b}`,
    isReachable: false,
  });
});

test("such a member is found among the endpoints", async () => {
  const [a, b] = [await memberOf("1"), await memberOf("2")];
  expect(await findMembers(to(b, a))).toMatchObject([{ endpoint: a, problem: null }, { problem: null }]);
});

test("an endpoint is preferred to a shared URL, where a load balancer may choose another member next time", async () => {
  const balancer = await memberOf("2");
  const [a, b] = [await memberOf("1", "1", balancer), await memberOf("2", "1", balancer)];
  expect(await findMembers(to(a, b))).toMatchObject([{ endpoint: a }, { endpoint: b }]);
});

test("if a shared URL gives no status, members are found among the endpoints, and the others may still run", async () => {
  const silent = await startStub({});
  onTestFinished(() => silent.stop());
  const a = await memberOf("1", "1", silent.endpoint);
  expect(await findMembers(to(a))).toMatchObject([{ endpoint: a, problem: null }, { status: null }]);
  await expect(failoverCommand(to(a), false)).rejects.toThrow("still follows 0000000000000002");
});

test("the leader of another cluster is not taken for this one's", async () => {
  const a = await memberOf("1", "1", await memberOf("2", "9"));
  await expect(moveLeaderCommand(to(a), "a")).rejects.toThrow("None of the reachable members is the leader");
});

test("a leader does not count as lost because another member answers at its URL", async () => {
  await expect(failoverCommand(to(await memberOf("1")), false)).rejects.toThrow("still follows 0000000000000002");
});
