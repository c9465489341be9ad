import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { EXIT } from "../exit.ts";
import { foundCluster } from "../server/bootstrap.ts";
import { restoreMember } from "../server/restore.ts";
import { storeMachine } from "../store/index.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import type { Connection } from "./client.ts";
import { failoverCommand } from "./failover-command.ts";
import { findMembers } from "./status-command.ts";
import { startStub } from "./testing/stub-cluster.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

function to(...endpoints: readonly string[]): Connection {
  const files = { caFile: null, certFile: null, keyFile: null, skipVerification: false };
  return { endpoints, ...files, dialMs: 60_000, commandMs: 60_000 };
}

/** Starts two members of three, and returns one when it has given up the first leader. */
async function withoutFirstLeader(isRestored: boolean, initialClusterQuorum: "all" | "majority") {
  const change = { protocol: "fixed-leader", electionMs: 500, recordingFile: null, initialClusterQuorum };
  const cluster = await LocalCluster.plan(3, change);
  onTestFinished(() => cluster.close());
  const [, ...rest] = foundCluster(cluster.optionsOf("m1")).members.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  for (const { name } of rest) {
    if (isRestored) await restoreMember(storeMachine.initial, cluster.optionsOf(name));
    await cluster.run(name);
  }
  const [name = ""] = cluster.names;
  const { member, peers } = cluster.node(name);
  await cluster.until(
    "a majority without a leader",
    () => member.leader === null && peers().some((peer) => peer.isConnected),
  );
  return { cluster, name, connection: to(cluster.endpoint(name)) };
}

/** A member of a and b, which have not announced their URLs. */
async function stubOf(member: string, leader: string, cluster = "1"): Promise<string> {
  const header = { cluster_id: cluster, member_id: member };
  const members = ["a", "b"].map((name, at) => ({ ID: `${at + 1}`, name }));
  const stub = await startStub({ MemberList: () => ({ header, members }), Status: () => ({ header, leader }) });
  onTestFinished(() => stub.stop());
  return stub.endpoint;
}

test.each(["new", "restored"])(
  "one endpoint is enough to begin a %s cluster without its first leader",
  async (kind) => {
    const { cluster, name, connection } = await withoutFirstLeader(kind === "restored", "majority");
    vi.spyOn(process.stdout, "write").mockReturnValue(true);
    expect(await failoverCommand(connection, false)).toBe(EXIT.ok);
    await cluster.write(name, "greeting", "hello");
  },
);

test("a member that waits for all founders refuses", async () => {
  const { connection } = await withoutFirstLeader(false, "all");
  await expect(failoverCommand(connection, false)).rejects.toThrow("does not take part yet");
});

test("members without URLs are found at the endpoints of their own cluster", async () => {
  const [b, foreign] = [await stubOf("2", "0"), await stubOf("1", "0", "9")];
  expect(await findMembers(to(b, foreign))).toMatchObject([{ status: null }, { endpoint: b, problem: null }]);
});

test("a leader without a known address is not replaced while a member follows it", async () => {
  await expect(failoverCommand(to(await stubOf("2", "1")), false)).rejects.toThrow("still follows 0000000000000001");
});

test("the advice for a leader that answers names the protocol for which it holds", async () => {
  await expect(failoverCommand(to(await stubOf("1", "1")), false)).rejects.toMatchObject({
    exitCode: EXIT.refused,
    message: expect.stringMatching(/by themselves\. With fixed-leader, .*move-leader.*--force/),
  });
});
