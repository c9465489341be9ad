/** A member whose data directory is changed while it runs. */

import { readdirSync, renameSync, rmSync } from "node:fs";
import { Etcd3 } from "etcd3";
import { afterAll, expect, test } from "vitest";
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
