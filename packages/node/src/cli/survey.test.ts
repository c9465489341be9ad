import { once } from "node:events";
import { createServer } from "node:net";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { freePorts } from "../free-ports.ts";
import { startStub } from "./testing/stub-cluster.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** A member that lists only itself. */
async function memberOf(clusterId: string, leader = "10"): Promise<string> {
  const header = { cluster_id: clusterId, member_id: "10", revision: "1", raft_term: "2" };
  const own = { ID: "10", name: "a", peerURLs: [], isLearner: false };
  const stub = await startStub({
    MemberList: (): object => ({ header, members: [{ ...own, clientURLs: [`http://${stub.endpoint}`] }] }),
    Status: () => ({ header, version: "3.4.0", leader, raftAppliedIndex: "5" }),
  });
  onTestFinished(() => stub.stop());
  return stub.endpoint;
}

/** A port that never answers. With TLS an attempt to connect never ends there, as with a machine that is off. */
async function silentPort(): Promise<number> {
  const [silent = 0] = await freePorts(1);
  const server = createServer((socket) => socket.on("error", () => undefined).resume()).listen(silent, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return silent;
}

function status(...endpoints: readonly string[]) {
  return workplace.quorate("status", "--json", "--dial-timeout", "1h", "--endpoints", endpoints.join(","));
}

test("status warns of each endpoint of another cluster, and prints the same otherwise", async () => {
  const [first, same, other] = [await memberOf("1"), await memberOf("1"), await memberOf("2")];
  const alone = await status(first);
  expect(alone).toMatchObject({ code: EXIT.ok, stderr: "" });
  expect(await status(first, same, other)).toEqual({
    ...alone,
    stderr:
      `quorate: warning: ${other} belongs to another cluster (0000000000000002) than the members shown ` +
      "(0000000000000001). Check --endpoints, and the members' --initial-cluster.\n",
  });
});

test("status does not wait for further endpoints that can't be reached", async () => {
  const [silent, [closed = 0]] = [await silentPort(), await freePorts(1)];
  const unreachable = [`127.0.0.1:${closed}`, `127.0.0.1:${silent}`, `https://127.0.0.1:${silent}`];
  expect(await status(await memberOf("1"), ...unreachable)).toMatchObject({ code: EXIT.ok, stderr: "" });
});

test("nor does member list after one without a leader, once another one has answered", async () => {
  const endpoints = [await memberOf("1", "0"), `https://127.0.0.1:${await silentPort()}`, await memberOf("1")];
  const listed = await workplace.quorate("member", "list", "--dial-timeout", "1h", "--endpoints", endpoints.join(","));
  expect(listed).toMatchObject({ code: EXIT.ok, stderr: "" });
});

test("other commands end too while an attempt to connect goes on, whether they succeed or fail", async () => {
  const off = `https://127.0.0.1:${await silentPort()}`;
  const list = (endpoints: string, timeout: string) =>
    workplace.quorate("member", "list", "--dial-timeout", timeout, "--endpoints", endpoints);
  // The member has to answer within the same time, also on a busy machine.
  expect((await list(`${off},${await memberOf("1")}`, "5s")).code).toBe(EXIT.ok);
  expect(await list(off, "1s")).toMatchObject({
    code: EXIT.unavailable,
    stderr: expect.stringContaining("--endpoints"),
  });
});

test.for([
  "member remove a",
  "member add d --peer-urls http://127.0.0.1:1",
  "move-leader a",
  "failover",
  "snapshot save backup",
])("%s does nothing with the endpoints of two clusters", async (words) => {
  const endpoints = [await memberOf("1"), await memberOf("2")];
  const { code, stderr } = await workplace.quorate(
    ...words.split(" "),
    "--dial-timeout",
    "1h",
    "--endpoints",
    endpoints.join(","),
  );
  expect([code, stderr]).toEqual([EXIT.usage, expect.stringContaining(`0000000000000002: ${endpoints[1]}`)]);
});

test("of two --endpoints the last counts, with a warning", async () => {
  const [first, last] = [await memberOf("1"), await memberOf("2")];
  const { stdout, stderr } = await workplace.quorate(
    "member",
    "list",
    "--dial-timeout",
    "1h",
    "--endpoints",
    first,
    "--endpoints",
    last,
  );
  expect([stdout, stderr]).toEqual([
    expect.stringContaining(last),
    `quorate: warning: only the last --endpoints counts, so "${first}" is ignored.\n`,
  ]);
});
