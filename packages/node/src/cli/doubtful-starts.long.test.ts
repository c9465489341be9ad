/** Settings with which a member would hang, or fail later without a hint. */

import { readFileSync } from "node:fs";
import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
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
  expect(await logWith("old.example")).not.toContain("clients refuse");
  const pinned = certificate();
  expect(await logWith("localhost")).not.toContain("clients refuse");
  expect(await logWith("new.example")).toMatch(/"warn".*connect to new\.example.*clients refuse.*delete \S+cert\.pem/);
  expect(certificate()).toBe(pinned);
});
