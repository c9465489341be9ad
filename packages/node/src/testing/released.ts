/**
 * Data directories of released versions, in files that are kept with the source: see `released.test.ts`.
 *
 * Run as a program, this creates such a file. Check out the release in another folder, install it there, and give its path and
 * that of the new file, and the protocol:
 *
 *     npx tsx packages/node/src/testing/released.ts ../release packages/node/src/testing/released/raft-3.json raft
 */

import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { brotliCompressSync, brotliDecompressSync } from "node:zlib";
import * as z from "zod";
import { ApiClient } from "../api/testing/client.ts";
import { freePorts } from "../free-ports.ts";
import { SECTORS } from "../storage/journal/files.ts";
import { blankSectors, SECTOR_BYTES } from "../storage/journal/sectors.ts";

/** `files` have compressed content in base64. For a journal, only the written sectors are included. */
export type Released = {
  readonly files: { readonly [name: string]: string };
  /** The release's answers to `askAll`. */
  readonly answers: unknown;
};

const released: z.ZodType<Released> = z.object({ files: z.record(z.string(), z.string()), answers: z.unknown() });

export function readReleased(path: string): Released {
  return released.parse(JSON.parse(readFileSync(path, "utf8")));
}

/** Restores the packed directory. */
export function unpack({ files }: Released, directory: string): void {
  mkdirSync(directory, { recursive: true });
  for (const [name, packed] of Object.entries(files)) {
    const bytes = brotliDecompressSync(Buffer.from(packed, "base64"));
    writeFileSync(join(directory, name), isJournal(name) ? withBlankSectors(bytes) : bytes);
  }
}

function isJournal(name: string): boolean {
  return name.startsWith("journal-");
}

/** The sectors that were written, each after its position in four bytes. */
function writtenSectors(journal: Buffer): Buffer {
  const blank = blankSectors(SECTORS);
  const written: Buffer[] = [];
  for (let place = 0; place < SECTORS; place++) {
    const [from, end] = [place * SECTOR_BYTES, (place + 1) * SECTOR_BYTES];
    if (journal.compare(blank, from, end, from, end) === 0) continue;
    const head = Buffer.alloc(4);
    head.writeUInt32LE(place);
    written.push(head, journal.subarray(from, end));
  }
  return Buffer.concat(written);
}

function withBlankSectors(written: Buffer): Buffer {
  const journal = blankSectors(SECTORS);
  for (let at = 0; at < written.length; at += 4 + SECTOR_BYTES) {
    written.copy(journal, written.readUInt32LE(at) * SECTOR_BYTES, at + 4, at + 4 + SECTOR_BYTES);
  }
  return journal;
}

const ALL = { key: Buffer.alloc(1), range_end: Buffer.alloc(1) };
const COMPACTED = 150;
const OLD = 200;
/** The number of an answered request: when repeated, it has the same answer and is not carried out again. */
const REPEATED = 7;

/** All data of a member, as clients see them: keys, an older revision, history, leases, members, sessions. */
export async function askAll(address: string, session: string): Promise<unknown> {
  const client = new ApiClient(address);
  try {
    const now = await client.call("KV", "Range", ALL);
    const before = await client.call("KV", "Range", { ...ALL, revision: String(OLD) });
    const { leases } = leaseList.parse(await client.call("Lease", "LeaseLeases", {}));
    const lives = [];
    for (const { ID } of leases) {
      lives.push(granted.parse(await client.call("Lease", "LeaseTimeToLive", { ID, keys: true })));
    }
    const { members } = memberList.parse(await client.call("Cluster", "MemberList", {}));
    const repeated = await client.call("KV", "Put", numberedPut(), { metadata: numbered(session, REPEATED) });
    const history = await eventsOf(client);
    // The header's term and member don't depend on the data.
    const answers = [now, before, repeated].map((answer) => withoutTerm.parse(answer));
    return JSON.parse(JSON.stringify({ session, answers, lives, members, history }, shortened));
  } finally {
    client.close();
  }
}

/** Bytes in base64, or their hash if there are many. */
function shortened(_name: string, value: unknown): unknown {
  const bytes = asJson.safeParse(value);
  if (!bytes.success) return value;
  const content = Buffer.from(bytes.data.data);
  return content.length <= 300 ? content.toString("base64") : createHash("sha256").update(content).digest("hex");
}

/** The form of a buffer in the result of `JSON.stringify`. */
const asJson = z.strictObject({ type: z.literal("Buffer"), data: z.array(z.number()) });

const withoutTerm = z.looseObject({ header: z.object({ revision: z.string() }) });
const leaseList = z.object({ leases: z.array(z.object({ ID: z.string() })) });
const granted = z.object({ ID: z.string(), grantedTTL: z.string(), keys: z.array(z.instanceof(Buffer)) });
const memberList = z.object({
  members: z.array(
    z.object({ ID: z.string(), name: z.string(), peerURLs: z.array(z.string()), isLearner: z.boolean() }),
  ),
});
const watched = z.object({ events: z.array(z.unknown()) });

/** All events from the compacted revision on, with the previous content of each key. */
async function eventsOf(client: ApiClient): Promise<readonly unknown[]> {
  const watch = client.stream("Watch", "Watch");
  const eventsIn = (): readonly unknown[] => watch.responses.flatMap((response) => watched.parse(response).events);
  const request = { ...ALL, start_revision: String(COMPACTED), prev_kv: true };
  watch.send({ create_request: request });
  await watch.until(() => JSON.stringify(eventsIn().at(-1) ?? null).includes(JSON.stringify(Buffer.from("last"))));
  watch.cancel();
  return eventsIn();
}

function numbered(session: string, sequence: number): Readonly<Record<string, string>> {
  return { "quorate-client-id": session, "quorate-sequence": String(sequence), "quorate-acknowledged": "0" };
}

function numberedPut(): object {
  return { key: Buffer.from("once"), value: Buffer.from("1"), prev_kv: true };
}

/**
 * Writes data of every kind. Returns the id of the session that it has opened.
 *
 * @param addsMember false if the release can't do so with its protocol
 */
async function fill(address: string, addsMember: boolean): Promise<string> {
  const client = new ApiClient(address);
  const put = (key: string | Buffer, value: string | Buffer, more: object = {}): Promise<unknown> =>
    client.call("KV", "Put", { key: Buffer.from(key), value: Buffer.from(value), ...more });
  const { client_id: session } = z.object({ client_id: z.string() }).parse(await client.call("Sessions", "Open", {}));
  const everyByte = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
  await put(everyByte, everyByte);
  // More than a journal can have, so that a part is in the database.
  for (let at = 0; at < 20; at++) await put("large", `${at}${"0123456789abcdef".repeat(10_000)}`);
  for (const ID of ["7", "9007199254740993"]) {
    await client.call("Lease", "LeaseGrant", { ID, TTL: "3000000000" });
    for (const at of [1, 2, 3]) await put(`leased/${ID}/${at}`, "v", { lease: ID });
  }
  for (let at = 0; at < 300; at++) await put(`key/${(at * 7) % 90}`, `value ${at}`);
  await client.call("KV", "DeleteRange", { key: Buffer.from("key/2"), range_end: Buffer.from("key/3") });
  await client.call("KV", "Compact", { revision: String(COMPACTED) });
  await client.call("KV", "Put", numberedPut(), { metadata: numbered(session, REPEATED) });
  if (addsMember) await client.call("Cluster", "MemberAdd", { peerURLs: ["http://127.0.0.1:9"], isLearner: true });
  // These share records of the log.
  await Promise.all(Array.from({ length: 20 }, (_, at) => put(`together/${at}`, "v")));
  await put("last", "");
  client.close();
  return session;
}

/** Resolves once the member accepts writes. */
async function serves(address: string): Promise<void> {
  const client = new ApiClient(address);
  const isServing = (): Promise<boolean> =>
    client.call("KV", "DeleteRange", { key: Buffer.from("none") }).then(
      () => true,
      () => false,
    );
  while (!(await isServing())) await pause(200);
  client.close();
}

async function main(release: string, file: string, protocol: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-released-"));
  const [peer = 0, port = 0] = await freePorts(2);
  const urls = [`http://127.0.0.1:${peer}`, `http://127.0.0.1:${port}`] as const;
  const flags = ["--name", "m1", "--data-dir", folder, "--snapshot-count", "50", "--listen-metrics-urls", "none"];
  const listen = ["--listen-peer-urls", urls[0], "--listen-client-urls", urls[1]];
  const binary = resolve(release, "packages/node/bin/quorate.mjs");
  const words = ["serve", "--protocol", protocol, ...flags, ...listen];
  const member = spawn(process.execPath, [binary, ...words], { stdio: "inherit" });
  const ended = new Promise((done) => member.once("exit", done));
  try {
    await serves(`127.0.0.1:${port}`);
    const session = await fill(`127.0.0.1:${port}`, protocol === "raft");
    const answers = await askAll(`127.0.0.1:${port}`, session);
    // Killed, so that the latest writes are only in the journals.
    member.kill("SIGKILL");
    await ended;
    const names = readdirSync(folder).filter((name) => name !== "lock.mdb");
    const packed = names.map((name) => {
      const bytes = readFileSync(join(folder, name));
      return [name, brotliCompressSync(isJournal(name) ? writtenSectors(bytes) : bytes).toString("base64")] as const;
    });
    writeFileSync(file, `${JSON.stringify({ files: Object.fromEntries(packed), answers } satisfies Released)}\n`);
  } finally {
    member.kill("SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  }
}

const [release, file, protocol = "raft"] = process.argv.slice(2);
if (process.argv[1] === import.meta.filename && release !== undefined && file !== undefined) {
  await main(release, file, protocol);
}
