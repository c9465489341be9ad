import { createServer } from "node:net";
import { rmSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Etcd3 } from "etcd3";
import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { PATIENT, served, words } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";
import type { Running } from "./testing/workplace.ts";

const HOLDER = fileURLToPath(new URL("testing/hold-writes.ts", import.meta.url));
const workplace = new Workplace();
afterAll(() => workplace.remove());

test("clients that trust the self-signed certificate can connect", async () => {
  const member = workplace.start(await words("tls", "--auto-tls", "--listen-client-urls", "https://127.0.0.1:0"));
  const { clients } = await served(member);
  const endpoint = clients[0] ?? "";
  expect(endpoint).toMatch(/^https:/);
  const cacert = ["--cacert", workplace.path("tls/fixtures/client/cert.pem")];
  await member.says(/"msg":"a member leads"/);
  const trusted = await workplace.quorate("member", "list", "--endpoints", endpoint, ...cacert, ...PATIENT);
  expect([trusted.code, trusted.stderr]).toEqual([EXIT.ok, ""]);
  const strange = await workplace.quorate("member", "list", "--endpoints", endpoint, "--dial-timeout", "1s");
  expect(strange.code).toBe(EXIT.unavailable);
  member.child.kill("SIGINT");
  expect((await member.ended).code).toBe(EXIT.ok);
});

test("Node's own modules are loaded before a setting of V8 changes, or they would be compiled again", async () => {
  const observer = workplace.write(
    "late.cjs",
    `const v8 = require("node:v8");
    const set = v8.setFlagsFromString;
    let early;
    v8.setFlagsFromString = (flag) => {
      if (flag.startsWith("--heap-growing")) early ??= process.moduleLoadList.length;
      set(flag);
    };
    const isPublic = (name) => /^NativeModule \\w+$/.test(name);
    process.on("exit", () => console.log("late: [" + process.moduleLoadList.slice(early).filter(isPublic) + "]"));`,
  );
  const member = workplace.start(await words("early"), { NODE_OPTIONS: `--require ${JSON.stringify(observer)}` });
  await served(member);
  member.child.kill("SIGINT");
  expect((await member.ended).stdout).toContain("late: []");
});

test("a short buffer that waits keeps at most 8 KiB of Node's pool", async () => {
  const observer = workplace.write(
    "pool.cjs",
    `process.on("exit", () => console.log("pool: " + Array.from({ length: 99 }, () => Buffer.allocUnsafe(999)).at(-1).buffer.byteLength));`,
  );
  const member = workplace.start(await words("pool"), { NODE_OPTIONS: `--require ${JSON.stringify(observer)}` });
  await served(member);
  member.child.kill("SIGINT");
  // With some bytes for alignment.
  expect(Number(/pool: (\d+)/.exec((await member.ended).stdout)?.[1])).toBeLessThan(9_000);
});

test("an idle watch is told the current revision as often as the flag says", async () => {
  const member = workplace.start(await words("progress", "--watch-progress-notify-interval", "100ms"));
  const { clients } = await served(member);
  const client = new Etcd3({ hosts: clients[0] ?? "" });
  const watcher = await client.watch().key("idle").create();
  const { header } = await client.put("other").value("1");
  await new Promise<void>((resolve) => {
    watcher.on("data", (response) => {
      if (response.header.revision === header.revision) resolve();
    });
  });
  await watcher.cancel();
  client.close();
  member.child.kill("SIGINT");
  expect((await member.ended).code).toBe(EXIT.ok);
});

/** Sends a write that is too large for the journal, so that it waits for the database. The answer does not matter. */
async function writeMuch(endpoint: string): Promise<void> {
  const client = new Etcd3({ hosts: endpoint });
  await client
    .put("much")
    .value("x".repeat(1_000_000))
    .exec()
    .catch(() => undefined);
  client.close();
}

/** Another process blocks writes to the member's database, like a disk that does not answer. */
async function hang(directory: string): Promise<Running> {
  const holder = workplace.run(HOLDER, [workplace.path(directory)]);
  await holder.says(/held/);
  return holder;
}

test("a stopping member does not wait for ever for a disk that does not answer", async () => {
  const member = workplace.start(await words("hung"));
  const { clients } = await served(member);
  await member.says(/"msg":"a member leads"/);
  const holder = await hang("hung");
  const writing = writeMuch(clients[0] ?? "");
  await member.says(/"msg":"the disk does not answer"/);
  member.child.kill("SIGTERM");
  const { stderr, signal } = await member.ended;
  expect(stderr).toContain(
    `"msg":"the disk does not answer; exiting without waiting for it, since all acknowledged data are on it"`,
  );
  expect(stderr).not.toContain(`"msg":"stopped"`);
  expect(signal).toBe("SIGKILL");
  await writing;
  holder.child.kill("SIGKILL");
  await holder.ended;
});

test("a second signal ends a member whose disk does not answer at once", async () => {
  const member = workplace.start(await words("hung2"));
  const { clients } = await served(member);
  await member.says(/"msg":"a member leads"/);
  const holder = await hang("hung2");
  const writing = writeMuch(clients[0] ?? "");
  await member.says(/"msg":"the disk does not answer"/);
  member.child.kill("SIGTERM");
  await member.says(/"msg":"stopping"/);
  member.child.kill("SIGTERM");
  const { stderr, signal } = await member.ended;
  expect(stderr).toContain(`"msg":"stopping at once after a second signal"`);
  expect(stderr).not.toContain("is not waited for any longer");
  expect(signal).toBe("SIGKILL");
  await writing;
  holder.child.kill("SIGKILL");
  await holder.ended;
});

test("an error for a port in use names it, and how to solve it", async () => {
  const taken = createServer();
  const port = await new Promise<number>((resolve) => {
    taken.listen(0, "127.0.0.1", () => {
      const address = taken.address();
      resolve(address === null || typeof address === "string" ? 0 : address.port);
    });
  });
  for (const flag of ["--listen-client-urls", "--listen-peer-urls", "--listen-metrics-urls"]) {
    const { code, stderr } = await workplace.quorate(...(await words("taken", flag, `http://127.0.0.1:${port}`)));
    expect(stderr).toContain(`quorate: Another process listens at 127.0.0.1:${port}.`);
    expect(stderr).not.toContain("    at ");
    expect(code).toBe(EXIT.system);
  }
  await new Promise((resolve) => taken.close(resolve));
});

test("a data directory with a missing database is an error, not a new member", async () => {
  const again = await words("lost");
  const member = workplace.start(again);
  await served(member);
  member.child.kill("SIGKILL");
  await member.ended;
  for (const file of ["data.mdb", "lock.mdb", "journal-0", "journal-1"])
    rmSync(workplace.path(`lost/${file}`), { force: true });
  const { code, stderr } = await workplace.quorate(...again);
  expect(stderr).toContain("its database is gone");
  expect(code).toBe(EXIT.configuration);
});
