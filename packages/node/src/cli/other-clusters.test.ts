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
async function memberOf(clusterId: string): Promise<string> {
  const header = { cluster_id: clusterId, member_id: "10", revision: "1", raft_term: "2" };
  const own = { ID: "10", name: "a", peerURLs: [], isLearner: false };
  const stub = await startStub({
    MemberList: (): object => ({ header, members: [{ ...own, clientURLs: [`http://${stub.endpoint}`] }] }),
    Status: () => ({ header, version: "3.4.0", leader: "10" }),
  });
  onTestFinished(() => stub.stop());
  return stub.endpoint;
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
  const [closed = 0, silent = 0] = await freePorts(2);
  const server = createServer((socket) => socket.on("error", () => undefined).resume()).listen(silent, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  // With TLS the attempt to connect never ends, as with a machine that is off.
  const unreachable = [`127.0.0.1:${closed}`, `127.0.0.1:${silent}`, `https://127.0.0.1:${silent}`];
  expect(await status(await memberOf("1"), ...unreachable)).toMatchObject({ code: EXIT.ok, stderr: "" });
});

test("other commands end too while an attempt to connect goes on, whether they succeed or fail", async () => {
  const [silent = 0] = await freePorts(1);
  const server = createServer((socket) => socket.on("error", () => undefined).resume()).listen(silent, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const off = `https://127.0.0.1:${silent}`;
  const list = (endpoints: string) =>
    workplace.quorate("member", "list", "--dial-timeout", "1s", "--endpoints", endpoints);
  expect((await list(`${off},${await memberOf("1")}`)).code).toBe(EXIT.ok);
  expect(await list(off)).toMatchObject({ code: EXIT.unavailable, stderr: expect.stringContaining("--endpoints") });
});
