/** A member whose data directory is changed while it runs, or can't be locked. */

import { readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { Etcd3 } from "etcd3";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { freePorts } from "../free-ports.ts";
import { MEMBER_FILES } from "../storage/file-names.ts";
import { served, words } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

test("a member ends if its database is deleted", async () => {
  const member = workplace.start(await words("deleted"));
  await served(member);
  rmSync(workplace.path("deleted/data.mdb"));
  const { code, stderr } = await member.ended;
  expect([code, stderr]).toEqual([EXIT.storage, expect.stringMatching(/"fatal".*deleted\S+ was deleted/)]);
});

test.runIf(process.platform === "linux")(
  "a member warns if it can't lock its directory against other containers",
  async () => {
    writeFileSync(workplace.path("flock"), "#!/bin/sh\necho No locks available >&2\nexit 1\n", { mode: 0o700 });
    const member = workplace.start(await words("unlocked"), { PATH: workplace.path(".") });
    await served(member);
    member.child.kill("SIGTERM");
    expect((await member.ended).stderr).toMatch(/"warn".*"reason":"No locks available".*another container/);
  },
);

test("the metrics show an alarm, the leases, and a directory that the next start would not find", async () => {
  const member = workplace.start(
    await words("shown", "--listen-metrics-urls", "http://127.0.0.1:0", "--quota-backend-bytes", "100000"),
  );
  const { clients, metrics } = await served(member);
  const client = new Etcd3({ hosts: [...clients] });
  onTestFinished(() => client.close());
  await client.lease(600, { autoKeepAlive: false }).grant();
  await expect(client.put("key").value("v".repeat(200_000)).exec()).rejects.toThrow("space exceeded");
  renameSync(workplace.path("shown"), workplace.path("shown.old"));
  await member.says(/the next start would fail/);

  const text = await (await fetch(`${metrics[0]}/metrics`)).text();

  expect(text).toContain('quorate_alarm{type="NOSPACE"} 1');
  expect(text).toContain("quorate_restart_at_risk 1");
  expect(Number(/limit="leases"\} (.*)/.exec(text)?.[1])).toBeGreaterThan(0);
  member.child.kill("SIGKILL");
  await member.ended;
});

test("a signal while it ends does not hide the reason", async () => {
  const member = workplace.start(await words("signalled"));
  const { clients } = await served(member);
  // The member waits for this request for a while before it closes its port.
  const client = connect(Number(new URL(clients[0] ?? "").port), "127.0.0.1").on("error", () => undefined);
  client.write("POST /v3/kv/put HTTP/1.1\r\nhost: a\r\ncontent-length: 9\r\n\r\n{");
  rmSync(workplace.path("signalled/data.mdb"));
  await member.says(/the node can't continue/);
  member.child.kill("SIGTERM");
  expect((await member.ended).stderr).toMatch(/"fatal".*"exitCode":74.*was deleted/);
  client.destroy();
});

test.runIf(process.platform === "linux")("a directory that is renamed gets all that the member writes", async () => {
  const [one = "", other = ""] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`);
  const of = (name: string, url: string, ...more: readonly string[]) =>
    words(name, "--listen-peer-urls", url, "--initial-cluster", `a=${one},b=${other}`, ...more);
  const a = workplace.start(await of("a", one));
  const { clients } = await served(a);
  // It is admitted afterwards, and stores that in a file of its own.
  renameSync(workplace.path("a"), workplace.path("moved"));
  workplace.start(await of("b", other));
  await a.says(/"msg":"a member leads"/);
  const client = new Etcd3({ hosts: clients[0] ?? "" });
  await client.put("kept").value("yes");
  client.close();
  a.child.kill("SIGTERM");
  expect((await a.ended).code).toBe(EXIT.ok);
  expect(readdirSync(workplace.folder)).not.toContain("a");
  expect(MEMBER_FILES).toEqual(expect.arrayContaining(readdirSync(workplace.path("moved"))));

  const again = workplace.start(await of("a", one, "--data-dir", "moved"));
  const reader = new Etcd3({ hosts: (await served(again)).clients[0] ?? "" });
  await expect.poll(() => reader.get("kept").string()).toBe("yes");
  reader.close();
});
