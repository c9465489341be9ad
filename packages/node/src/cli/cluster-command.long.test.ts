import { fork } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { afterAll, expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { freePorts } from "../free-ports.ts";
import { PATIENT } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** The range of ports of three members: each has three, ten after those of the one before. */
const PORTS = 23;

test("three members serve, a killed one is reported, and Ctrl-C stops the others", async () => {
  const [base = 0] = await freePorts(PORTS);
  const cluster = workplace.start(["cluster", "--base-port", String(base), "--logs"]);
  const [line] = await cluster.says(/ETCDCTL_ENDPOINTS=\S+/);
  expect(line).toBe(`ETCDCTL_ENDPOINTS=${[0, 10, 20].map((at) => `127.0.0.1:${base + at}`).join(",")}`);

  const endpoints = ["--endpoints", `127.0.0.1:${base}`, ...PATIENT];
  const status = () => workplace.quorate("status", "--json", ...endpoints);
  // Members announce their addresses shortly after they begin to serve.
  await expect.poll(async () => (await status()).code).toBe(EXIT.ok);
  const found: unknown = JSON.parse((await status()).stdout);
  expect(found).toHaveLength(3);
  const second = await workplace.quorate("cluster", "--base-port", String(base), "--data-dir", "second");
  expect([second.code, second.stderr]).toEqual([
    EXIT.system,
    expect.stringMatching(/Another process listens[^]*--base-port/),
  ]);
  // On a busy machine, another member may be elected in between.
  const move = async (): Promise<unknown> => {
    const leader = /"name": "(m\d)"[^}]*"isLeader": true/.exec((await status()).stdout)?.[1] ?? "";
    const other = ["m1", "m2", "m3"].find((name) => name !== leader) ?? "";
    const { code, stdout, stderr } = await workplace.quorate("move-leader", other, ...endpoints);
    return [code, stderr, stdout.replace(new RegExp(`^(.* from) ${leader} .* to ${other} .*\n$`), "$1 one to another")];
  };
  await expect.poll(move).toEqual([EXIT.ok, "", "Leadership transferred from one to another"]);

  const [, pid] = await cluster.says(/m3 \| .*starting.* pid=(\d+)/);
  process.kill(Number(pid), "SIGKILL");
  await cluster.says(
    /m3 has ended: killed by SIGKILL\. The others continue; this starts it again:\n {2}npx quorate serve --name m3/,
  );

  cluster.child.kill("SIGINT");
  const { code, stderr } = await cluster.ended;
  expect(code).toBe(EXIT.ok);
  expect(stderr.match(/\| .* stopped$/gm)).toHaveLength(2);
});

test.each([
  [["--protocol", "rafft"], EXIT.configuration, /^quorate: --protocol is "rafft": .* Did you mean raft\?\n$/],
  [
    ["--", "--max-txn-op", "4"],
    EXIT.usage,
    /^quorate: There is no flag --max-txn-op\. Did you mean --max-txn-ops\?\n$/,
  ],
  [["--", "--listen-metrics-urls", "none"], EXIT.configuration, /^quorate: --listen-metrics-urls is none, but /],
  [["--", "--name"], EXIT.usage, /^quorate: option '--name <name>' argument missing\n/],
])("%j is reported before anything is made", async (words, exitCode, message) => {
  const { code, stderr } = await workplace.quorate("cluster", "--data-dir", "never", ...words);
  expect(stderr).toMatch(message);
  expect(code).toBe(exitCode);
  expect(existsSync(join(workplace.folder, "never"))).toBe(false);
});

test("addresses that flags give replace the planned ones", async () => {
  const [base = 0] = await freePorts(PORTS);
  const [clients, metrics] = [`127.0.0.1:${base + 10}`, `http://127.0.0.1:${base + 20}`];
  const flags = ["--listen-client-urls", `http://${clients}`, "--listen-metrics-urls", metrics];
  const cluster = workplace.start([
    "cluster",
    "--size",
    "1",
    "--base-port",
    `${base}`,
    "--data-dir",
    "given",
    "--logs",
    "--",
    ...flags,
  ]);
  await cluster.says(/Try it/);
  cluster.child.kill("SIGINT");
  const { stdout, stderr } = await cluster.ended;
  expect(stdout).toContain(`| ${clients} | ${metrics}/metrics |`);
  expect(stdout).toContain(`ETCDCTL_ENDPOINTS=${clients} `);
  expect(stdout + stderr).not.toContain("only the last");
});

test("a program that starts a member still gets the message `listening` first", async () => {
  const [clients, peers, metrics] = (await freePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const flags = Object.entries({ "client-urls": clients, "peer-urls": peers, "metrics-urls": metrics });
  const words = ["serve", "--data-dir", "forked", ...flags.map(([flag, url]) => `--listen-${flag}=${url}`)];
  const command = new URL("../../bin/quorate.cjs", import.meta.url);
  const child = fork(command, words, { cwd: workplace.folder, execArgv: [], env: {}, stdio: "ignore" });
  const ended = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  const [first] = await Promise.race([once(child, "message"), ended]);
  expect(first).toBe("listening");
});

test("a member that can't start ends the others, with its reason and its exit code", async () => {
  const [base = 0] = await freePorts(PORTS);
  const taken = createServer();
  await new Promise<void>((resolve) => taken.listen(base, "127.0.0.1", resolve));
  const { code, stderr } = await workplace.quorate("cluster", "--base-port", `${base}`, "--data-dir", "taken");
  expect(stderr).toContain("quorate: m1 has ended: exit code 71. The end of its log:\n");
  expect(stderr).toContain(`Another process listens at 127.0.0.1:${base}.`);
  expect(code).toBe(EXIT.system);
  await new Promise((resolve) => taken.close(resolve));
});

test("another cluster at the same ports is not taken for the one that was started", async () => {
  const [base = 0] = await freePorts(PORTS);
  const words = ["cluster", "--size", "1", "--base-port", `${base}`, "--data-dir"];
  const first = workplace.start([...words, "first"]);
  await first.says(/Try it/);
  const { code, stdout, stderr } = await workplace.quorate(...words, "second");
  expect([code, stdout]).toEqual([EXIT.system, ""]);
  expect(stderr).toContain("Another process listens at 127.0.0.1:");
  first.child.kill("SIGINT");
  await first.ended;
});

test("a cluster starts again after one of its members was replaced by a learner", async () => {
  const [base = 0] = await freePorts(PORTS);
  const words = ["cluster", "--size", "2", "--base-port", `${base}`, "--data-dir", "learning"];
  const change = async (...how: readonly string[]) =>
    (await workplace.quorate("member", ...how, "--endpoints", `127.0.0.1:${base}`, ...PATIENT)).code;
  const first = workplace.start(words);
  await first.says(/Try it/);
  await expect.poll(() => change("remove", "m2")).toBe(EXIT.ok);
  await expect
    .poll(() => change("add", "m2", "--learner", "--peer-urls", `http://127.0.0.1:${base + 11}`))
    .toBe(EXIT.ok);
  const [, again = ""] = await first.says(/npx quorate (serve --name m2 .*)\n/);
  rmSync(join(workplace.folder, "learning", "m2"), { recursive: true });
  const learner = workplace.start([...again.replaceAll("'", "").split(" "), "--initial-cluster-state", "existing"]);
  await learner.says(/a member leads/);
  for (const { child, ended } of [learner, first]) {
    child.kill("SIGINT");
    await ended;
  }
  const second = workplace.start(words);
  await second.says(/Try it/);
  second.child.kill("SIGINT");
  await second.ended;
});
