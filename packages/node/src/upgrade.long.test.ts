/** An upgrade from the released version, one member at a time, while clients write. */

import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import * as z from "zod";
import { ApiClient } from "./api/testing/client.ts";
import { served } from "./cli/testing/member.ts";
import { Workplace } from "./cli/testing/workplace.ts";
import type { Running } from "./cli/testing/workplace.ts";
import { freePorts } from "./free-ports.ts";
import { readContents } from "./storage/contents.ts";
import { crashed } from "./storage/harness.ts";

const ROOT = join(import.meta.dirname, "../../..");
const RELEASE = "ca1ee82";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** Unpacks the release's sources, with the current dependencies. Returns their folder, or null if the commit is missing. */
function unpackRelease(): string | null {
  const archive = spawnSync("git", ["archive", RELEASE, "packages"], { cwd: ROOT, maxBuffer: 2 ** 30 });
  if (archive.status !== 0) return null;
  const folder = workplace.path("release");
  const modules = join(folder, "node_modules");
  mkdirSync(join(modules, "@quorate"), { recursive: true });
  expect(spawnSync("tar", ["-x", "-C", folder], { input: archive.stdout }).status).toBe(0);
  for (const name of readdirSync(join(ROOT, "node_modules"))) {
    if (name !== "@quorate") symlinkSync(join(ROOT, "node_modules", name), join(modules, name));
  }
  // The release suggests names with a package that is not a dependency any more.
  const suggestions = join(modules, "fastest-levenshtein");
  mkdirSync(suggestions);
  writeFileSync(join(suggestions, "index.js"), "exports.closest = (_, [first]) => first; exports.distance = () => 99;");
  for (const name of ["core", "checker", "node"]) {
    symlinkSync(join(folder, "packages", name), join(modules, "@quorate", name));
  }
  return folder;
}

const status = z.object({ header: z.object({ member_id: z.string(), revision: z.string() }), leader: z.string() });

class Member {
  readonly name: string;
  readonly client: ApiClient;
  readonly #words: readonly string[];
  #running: Running | null = null;
  #copies = 0;

  constructor(name: string, peerPort: number, clientPort: number, cluster: string) {
    this.name = name;
    this.client = new ApiClient(`127.0.0.1:${clientPort}`);
    const urls = ["--listen-peer-urls", `http://127.0.0.1:${peerPort}`];
    urls.push("--listen-client-urls", `http://127.0.0.1:${clientPort}`, "--listen-metrics-urls", "none");
    // Few commands stay in the log, so a member that was away needs a snapshot.
    this.#words = [
      "serve",
      "--name",
      name,
      "--data-dir",
      name,
      ...urls,
      "--initial-cluster",
      cluster,
      "--snapshot-count",
      "400",
    ];
  }

  /** @param release the folder of an earlier version; by default this one runs */
  async start(release?: string): Promise<void> {
    this.#running =
      release === undefined
        ? workplace.start(this.#words)
        : workplace.run(join(release, "packages/node/src/cli/main.ts"), this.#words);
    await served(this.#running);
  }

  async stop(): Promise<void> {
    this.#running?.child.kill("SIGTERM");
    expect(await this.#running?.ended).toMatchObject({ code: 0 });
  }

  /** Writes a range of keys. Repeats failed calls. */
  async write(from: number, to: number, value: string): Promise<void> {
    for (let at = from; at < to; at += 50) {
      await Promise.all(
        Array.from({ length: 50 }, async (_, offset) => {
          const request = { key: Buffer.from(`key-${at + offset}`), value: Buffer.from(value.repeat(200)) };
          await expect.poll(() => this.#call("KV", "Put", request)).not.toBeNull();
        }),
      );
    }
  }

  /** The indexes before the first entry of the log on its disk, and of the last one. May throw while the member writes. */
  logBounds(): { readonly before: number; readonly lastIndex: number } {
    const copy = crashed(workplace.path(this.name), `copy-${this.#copies++}`);
    return readContents(copy)?.written?.head ?? expect.unreachable();
  }

  /** A leader keeps its log for a while for a member that is silent. Afterwards that one needs a snapshot. */
  async cutsLogBeyond(stopped: Member): Promise<void> {
    await expect.poll(() => this.logBounds().before, { interval: 500 }).toBeGreaterThan(stopped.logBounds().lastIndex);
  }

  /** All keys of this member, with their values and revisions. */
  async data(revision = "0"): Promise<unknown> {
    const all = { key: Buffer.from([0]), range_end: Buffer.from([0]), revision, serializable: true };
    const answer = await this.#call("KV", "Range", all);
    if (answer === null) return null;
    // Vitest takes seconds to compare large buffers.
    const kvs = Reflect.get(answer, "kvs") as readonly { readonly value: Buffer }[];
    return {
      kvs: kvs.map((kv) => ({ ...kv, value: kv.value.toString("latin1") })),
      count: Reflect.get(answer, "count"),
    };
  }

  async status(): Promise<z.infer<typeof status> | null> {
    const answer = await this.#call("Maintenance", "Status", {});
    return answer === null ? null : status.parse(answer);
  }

  moveLeader(targetID: string): Promise<unknown> {
    return this.#call("Maintenance", "MoveLeader", { targetID });
  }

  #call(service: "KV" | "Maintenance", method: string, request: object): Promise<object | null> {
    return this.client.call(service, method, request, { timeoutMs: 20_000 }).then(
      (answer) => z.looseObject({}).parse(answer),
      () => null,
    );
  }
}

test("members of the released version and of this one work together, and send each other snapshots", async (context) => {
  const release = unpackRelease();
  if (release === null) return context.skip(`This clone has no commit ${RELEASE}.`);
  const ports = await freePorts(6);
  const names = ["a", "b", "c"];
  const peerPort = (at: number): number => ports[2 * at] ?? 0;
  const cluster = names.map((name, at) => `${name}=http://127.0.0.1:${peerPort(at)}`).join(",");
  const members = names.map((name, at) => new Member(name, peerPort(at), ports[2 * at + 1] ?? 0, cluster));
  const [a, b, c] = members as [Member, Member, Member];

  const agree = async (count: number): Promise<void> => {
    await expect.poll(() => a.data()).toMatchObject({ count: String(count) });
    for (const member of [b, c]) {
      await expect.poll(async () => (await member.data()) ?? member.name).toEqual(await a.data());
    }
  };
  const lead = async (member: Member): Promise<void> => {
    const isLeader = async (): Promise<boolean> => {
      const all = await Promise.all(members.map((one) => one.status()));
      const own = all[members.indexOf(member)]?.header.member_id ?? "";
      const leader = members.find((_, at) => all[at]?.leader === all[at]?.header.member_id);
      if (leader !== member) await leader?.moveLeader(own);
      return leader === member;
    };
    await expect.poll(isLeader, { interval: 500 }).toBe(true);
  };

  await Promise.all(members.map((member) => member.start(release)));
  await a.write(0, 1_000, "a");
  await c.stop();
  await c.start();
  await agree(1_000);

  await c.stop();
  await a.write(500, 2_000, "b");
  await c.start();
  await agree(2_000);

  await lead(c);
  await b.stop();
  await c.write(1_500, 3_000, "c");
  await c.cutsLogBeyond(b);
  await b.start(release);
  await agree(3_000);

  for (const member of [a, b]) {
    await member.stop();
    await member.start();
  }
  await b.write(0, 200, "d");
  await agree(3_000);

  // Now that all can read them, the versions that are replaced go into segments, and these into a snapshot.
  const { revision } = (await a.status())?.header ?? expect.unreachable();
  const before = await a.data();
  await c.stop();
  await a.write(0, 2_000, "e");
  for (const member of [a, b]) await member.cutsLogBeyond(c);
  await c.start();
  await agree(3_000);
  expect(await c.data(revision)).toEqual(before);
  for (const { client } of members) client.close();
});
