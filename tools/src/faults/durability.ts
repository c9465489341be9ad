/** Checks that acknowledged writes are on the disk, and not only in the operating system's memory. */

import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { Cluster } from "./cluster.ts";
import type { Violation } from "./judges.ts";
import type { Disks } from "./power/disks.ts";
import { eventually, wait } from "./stage.ts";
import type { Stage } from "./stage.ts";
import { sized } from "./values.ts";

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
const LOOK_MS = 250;

/**
 * Makes some writes, and waits for a moment without any: then all acknowledged writes must be on the disks. Members write to
 * their journals, with writes that wait for the disk, and later to the database, which they must flush. What
 * the system calls dirty would not tell: it writes pages by itself at any time, and those of a file system in memory never.
 */
export async function checkDurability({ cluster, disks }: Stage): Promise<readonly Violation[]> {
  const first = cluster.at(0);
  for (let at = 0; at < WRITES + LARGE_WRITES; at++) {
    const value = at < WRITES ? `${at}` : sized(`${at}`, LARGE_BYTES);
    await eventually(() => cluster.ask(first, (client) => client.put("durable", value)));
  }
  const unflushed = disks === null ? [] : await lastingUnflushed(cluster, disks);
  return [...unflushed, ...hastyMembers(cluster)].map(({ name, text }) => ({
    of: "durability",
    text: `${name} has acknowledged writes ${text}: a loss of power would lose them`,
  }));
}

type Finding = { readonly name: string; readonly text: string };

/** The members whose databases are not flushed, however long one waits. */
async function lastingUnflushed(cluster: Cluster, disks: Disks): Promise<readonly Finding[]> {
  const end = performance.now() + QUIET_MS;
  let names = cluster.running;
  for (;;) {
    const found = names.flatMap((name) => {
      const bytes = disks.unflushedBytes(name, cluster.dataFile(name));
      return bytes === 0 ? [] : [{ name, text: `of which ${bytes} bytes are not flushed` }];
    });
    if (found.length === 0 || performance.now() >= end) return found;
    names = found.map(({ name }) => name);
    await wait(LOOK_MS);
  }
}

function hastyMembers(cluster: Cluster): readonly Finding[] {
  return cluster.names.flatMap((name) => {
    const pid = cluster.process(name)?.pid ?? null;
    const waits = pid === null ? null : waitsForJournals(pid);
    return waits === false ? [{ name, text: "to a journal without waiting for the disk" }] : [];
  });
}
