/** Settings with which a member would hang, or fail later without a hint. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { afterAll, describe, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { freePorts } from "../free-ports.ts";
import { makePair } from "../security/fixture.ts";
import { served, words } from "./testing/member.ts";
import { Workplace } from "./testing/workplace.ts";
import type { Running } from "./testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

const HTTPS = ["--listen-client-urls", "https://127.0.0.1:0"];

/** Stops a member once it serves, and returns its log. */
async function logOf(member: Running): Promise<string> {
  await served(member);
  member.child.kill("SIGTERM");
  const { code, stderr } = await member.ended;
  expect(code).toBe(EXIT.ok);
  return stderr;
}

test("--auto-tls keeps its certificate for a new host, and says how to get another one", async () => {
  const base = await words("auto", "--auto-tls", ...HTTPS);
  const logWith = (host: string) => logOf(workplace.start([...base, "--advertise-client-urls", `https://${host}:1`]));
  const certificate = (): string => readFileSync(workplace.path("auto/fixtures/client/cert.pem"), "utf8");
  expect(await logWith("old.example.")).not.toContain("clients refuse");
  const pinned = certificate();
  expect(await logWith("localhost")).not.toContain("clients refuse");
  expect(await logWith("new.example")).toMatch(/"warn".*connect to new\.example.*clients refuse.*delete \S+cert\.pem/);
  expect(certificate()).toBe(pinned);
});

describe.skipIf(process.platform === "win32")("a named pipe", async () => {
  const { cert, key } = await makePair();
  const withPipe = (name: string, ...more: readonly string[]): Promise<readonly string[]> => {
    execFileSync("mkfifo", ["-m", "600", workplace.path(`${name}.pipe`)]);
    return words(name, ...more, `${name}.pipe`);
  };
  const keyFlag = [...HTTPS, "--cert-file", workplace.write("cert.pem", cert), "--key-file"];

  test("with the key is read when its writer comes", async () => {
    const member = workplace.start(await withPipe("written", ...keyFlag));
    await member.says(/written\.pipe is a pipe/);
    await writeFile(workplace.path("written.pipe"), key);
    await logOf(member);
  });

  test("without a writer does not keep a member from stopping", async () => {
    const member = workplace.start(await withPipe("unwritten", ...keyFlag));
    await member.says(/"msg":"starting"/);
    member.child.kill("SIGTERM");
    expect((await member.ended).code).toBe(EXIT.ok);
  });

  test("is refused for a recording", async () => {
    const { code, stderr } = await workplace.quorate(...(await withPipe("recorded", "--record")));
    expect([code, stderr]).toEqual([EXIT.configuration, expect.stringContaining("recorded.pipe is a pipe")]);
  });
});

test("etcd's names in Node's list of ciphers are reported with the right ones", async () => {
  const base = await words("ciphers", "--auto-tls", ...HTTPS);
  const start = (list: string) => workplace.start(base, { NODE_OPTIONS: `--tls-cipher-list=${list}` });
  const [etcds, right] = ["TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "ECDHE-ECDSA-AES128-GCM-SHA256"];
  expect(await logOf(start(etcds))).toMatch(new RegExp(`"warn".*${etcds}.*${right}`));
  expect(await logOf(start(right))).not.toContain("--tls-cipher-list");
  const { code, stderr } = await start(`${etcds},${etcds}`).ended;
  expect([code, stderr]).toEqual([EXIT.configuration, expect.stringMatching(/^quorate: .*--tls-cipher-list.*colons/m)]);
});

test("an empty --log-outputs gets a warning on standard error", async () => {
  const member = workplace.start(await words("silent", "--log-outputs", ""));
  await member.says(/"warn".*--log-outputs is empty/);
  member.child.kill("SIGKILL");
  await member.ended;
});

test("quorate cluster names the variables that it ignores, each once", async () => {
  const [base = 0] = await freePorts(13);
  const environment = { QUORATE_DATA_DIR: "mine", QUORATE_CONFIG_FILE: "a.yaml", QUORATE_LOG_LEVL: "warn" };
  const heeded = { QUORATE_SNAPSHOT_COUNT: "1000", QUORATE_NAME: "" };
  const flags = ["--size", "2", "--base-port", String(base)];
  const cluster = workplace.start(["cluster", ...flags], { ...environment, ...heeded });
  await cluster.says(/Ctrl-C stops/);
  cluster.child.kill("SIGTERM");
  const { code, stderr } = await cluster.ended;
  expect(code).toBe(EXIT.ok);
  expect(stderr.match(/(?<=The variable )\w+/g)?.sort()).toEqual(Object.keys(environment).sort());
  expect(stderr).toMatch(/QUORATE_DATA_DIR.*quorate-cluster.*--data-dir/);
});
