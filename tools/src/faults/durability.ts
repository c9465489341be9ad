/** Checks that acknowledged writes are on the disk, and not only in the operating system's memory. */

import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { Cluster } from "./cluster.ts";
import type { Violation } from "./judges.ts";
import { eventually, wait } from "./stage.ts";
import { sized } from "./values.ts";

/**
 * The number of bytes in the mapped `file` that the operating system has not written yet; 0 once everything is on disk, null if
 * the system does not tell. From `/proc/<pid>/smaps`, see proc(5): pages are dirty there until they are written, whichever
 * process has changed them.
 */
function unwrittenBytes(pid: number, file: string): number | null {
  let lines: readonly string[];
  try {
    lines = readFileSync(`/proc/${pid}/smaps`, "utf8").split("\n");
  } catch {
    // There is no such file system or no such process, so the answer is unknown.
    return null;
  }
  const start = lines.findIndex((line) => line.endsWith(` ${file}`));
  if (start === -1) return null;
  const rest = lines.slice(start + 1);
  const end = rest.findIndex((line) => /^[0-9a-f]+-[0-9a-f]+ /.test(line));
  const fields = end === -1 ? rest : rest.slice(0, end);
  const dirty = fields.filter((line) => /^(Shared|Private)_Dirty:/.test(line));
  return dirty.reduce((sum, line) => sum + Number(/(\d+) kB/.exec(line)?.[1] ?? 0) * 1024, 0);
}

/** O_DSYNC on Linux: a write returns once it is on disk. */
const RETURNS_FROM_DISK = 0o10000;
/** O_WRONLY and O_RDWR. A member also holds its files open for reading. */
const MAY_WRITE = 0o3;

/**
 * Whether each of the process's writes to its journals waits for the disk; null if the system does not tell. From the flags in
 * `/proc/<pid>/fdinfo`, see proc(5), which come from the kernel.
 */
function waitsForJournals(pid: number): boolean | null {
  let numbers: readonly string[];
  try {
    numbers = readdirSync(`/proc/${pid}/fd`);
  } catch {
    // There is no such file system or no such process, so the answer is unknown.
    return null;
  }
  const flags = numbers.flatMap((number) => flagsOf(pid, number)).filter((of) => (of & MAY_WRITE) !== 0);
  return flags.length === 2 && flags.every((of) => (of & RETURNS_FROM_DISK) !== 0);
}

/** The flags of a descriptor if it is a journal's. */
function flagsOf(pid: number, number: string): readonly number[] {
  try {
    if (!/\/journal-[01]$/.test(readlinkSync(`/proc/${pid}/fd/${number}`))) return [];
    const found = /^flags:\s+([0-7]+)$/m.exec(readFileSync(`/proc/${pid}/fdinfo/${number}`, "utf8"));
    return [parseInt(found?.[1] ?? "0", 8)];
  } catch {
    // Another descriptor, closed since the list was read. Journals stay open.
    return [];
  }
}

/** Small writes go to the journals first; large ones go directly to the databases. */
const WRITES = 20;
const LARGE_WRITES = 2;
const LARGE_BYTES = 600_000;
/** Members that were not needed for the quorum may still be writing. */
const QUIET_MS = 10_000;

/**
 * Makes some writes, and waits for a moment without any: then all acknowledged writes must be on the disks. Members write to
 * their journals, with writes that wait for the disk, and later to the database, whose pages are clean once they are written.
 */
export async function checkDurability(cluster: Cluster): Promise<readonly Violation[]> {
  const first = cluster.at(0);
  for (let at = 0; at < WRITES + LARGE_WRITES; at++) {
    const value = at < WRITES ? `${at}` : sized(`${at}`, LARGE_BYTES);
    await eventually(() => cluster.ask(first, (client) => client.put("durable", value)));
  }
  const end = performance.now() + QUIET_MS;
  let dirty = dirtyMembers(cluster);
  while (dirty.length > 0 && performance.now() < end) {
    await wait(100);
    dirty = dirtyMembers(cluster);
  }
  return [...dirty, ...hastyMembers(cluster)].map(({ name, text }) => ({
    of: "durability",
    text: `${name} has acknowledged writes ${text}: a loss of power would lose them`,
  }));
}

type Finding = { readonly name: string; readonly text: string };

function dirtyMembers(cluster: Cluster): readonly Finding[] {
  return cluster.names.flatMap((name) => {
    const pid = cluster.process(name)?.pid ?? null;
    const bytes = pid === null ? null : unwrittenBytes(pid, cluster.dataFile(name));
    return bytes !== null && bytes > 0 ? [{ name, text: `of which ${bytes} bytes have not reached the disk` }] : [];
  });
}

function hastyMembers(cluster: Cluster): readonly Finding[] {
  return cluster.names.flatMap((name) => {
    const pid = cluster.process(name)?.pid ?? null;
    const waits = pid === null ? null : waitsForJournals(pid);
    return waits === false ? [{ name, text: "to a journal without waiting for the disk" }] : [];
  });
}
