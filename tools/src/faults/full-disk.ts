/**
 * Fills a member's disk for a while. Its data move to a small file system in memory, which is then filled, so that the error
 * comes from the real place. The file system is in its own mount namespace, so that no other process sees it and nothing stays
 * behind. Users other than root also need a user namespace.
 */

import { execFileSync, spawn } from "node:child_process";
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readdirSync, rmSync, statfsSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OtherDisk } from "./cluster.ts";
import { EndedError } from "./member-process.ts";
import type { Ending } from "./member-process.ts";
import type { Fault } from "./schedule.ts";
import { demandExit, memberOf, wait, within } from "./stage.ts";
import type { Exit, Stage } from "./stage.ts";

/** How a member exits if its disk is full: see the exit codes in the README of packages/node. */
const NO_ROOM: Exit = { code: 74, reason: /No room in .* Make room/ };
/** The free space besides the existing data, before the disk is filled. */
const SPARE_BYTES = 64 * 1024 * 1024;
/** The size of the writes while the disk is full. They make the file grow even if it still has free pages. */
const PRESSURE_BYTES = 64 * 1024;
const FULL_MS = 30_000;

/**
 * The options of `unshare` to mount a file system. Root only needs a mount namespace; others also need a user namespace in
 * which they are root.
 */
function unshareWords(): readonly string[] {
  return process.getuid?.() === 0 ? ["--mount"] : ["--user", "--map-root-user", "--mount"];
}

/** Why this machine can't mount a small disk; null if it can. */
export function smallDiskComplaint(): string | null {
  try {
    const words = [...unshareWords(), "mount", "-t", "tmpfs", "-o", "size=64k", "tmpfs", "/mnt"];
    execFileSync("unshare", words, { stdio: ["ignore", "ignore", "pipe"] });
    return null;
  } catch (error) {
    const reason = error instanceof Error ? error.message.trim().replaceAll("\n", " ") : String(error);
    return (
      `no file system can be mounted in a namespace (${reason}); run as root, or have the system allow user namespaces ` +
      `(where AppArmor forbids them: sysctl kernel.apparmor_restrict_unprivileged_userns=0)`
    );
  }
}

/** A small file system. It exists as long as the process that holds it. */
class SmallDisk {
  readonly #keeper: ChildProcess;
  readonly #mountPoint: string;

  /** `mountPoint` is an empty directory. */
  static async open(mountPoint: string, bytes: number): Promise<SmallDisk> {
    const script = `mount -t tmpfs -o "size=$1,mode=700" tmpfs "$2" && echo ready && exec cat`;
    const keeper = spawn("unshare", [...unshareWords(), "sh", "-c", script, "sh", `${bytes}`, mountPoint], {
      // It reads from this pipe, and exits when the harness does.
      stdio: ["pipe", "pipe", "inherit"],
    });
    const ended = once(keeper, "exit").then(() => {
      throw new Error(`No file system of ${bytes} bytes could be mounted at ${mountPoint}.`);
    });
    await Promise.race([once(keeper.stdout, "data"), ended]);
    ended.catch(() => undefined);
    return new SmallDisk(keeper, mountPoint);
  }

  private constructor(keeper: ChildProcess, mountPoint: string) {
    this.#keeper = keeper;
    this.#mountPoint = mountPoint;
  }

  /** The member's data directory, as the member sees it. */
  get disk(): OtherDisk {
    const user = process.getuid?.() === 0 ? [] : ["--user", "--preserve-credentials"];
    const prefix = ["nsenter", "--target", `${this.#keeper.pid}`, ...user, "--mount", "--"];
    return { directory: join(this.#mountPoint, "data"), prefix };
  }

  /** The member's data directory, as the harness sees it. */
  get data(): string {
    return join(this.#root, "data");
  }

  /** Leaves about so many bytes free. */
  fill(roomBytes: number): void {
    const { bavail, bsize } = statfsSync(this.#root);
    try {
      writeFileSync(this.#balloon, Buffer.alloc(Math.max(0, bavail * bsize - roomBytes)));
    } catch (error) {
      // The member writes at the same time, so the disk may be full earlier.
      if (!(error instanceof Error && "code" in error && error.code === "ENOSPC")) throw error;
    }
  }

  makeRoom(): void {
    rmSync(this.#balloon);
  }

  async close(): Promise<void> {
    const ended = once(this.#keeper, "exit");
    this.#keeper.stdin?.end();
    await ended;
  }

  get #root(): string {
    return join(`/proc/${this.#keeper.pid}/root`, this.#mountPoint);
  }

  get #balloon(): string {
    return join(this.#root, "balloon");
  }
}

export async function fillDisk(
  stage: Stage,
  { whom, roomBytes, again, ms }: Extract<Fault, { readonly type: "full" }>,
): Promise<void> {
  const { cluster, note } = stage;
  const name = await memberOf(stage, whom);
  await cluster.kill(name);
  const own = cluster.dataDirectory(name);
  const mountPoint = `${own}.small`;
  mkdirSync(mountPoint);
  const bytes = readdirSync(own).reduce((sum, file) => sum + statSync(join(own, file)).size, SPARE_BYTES);
  const disk = await SmallDisk.open(mountPoint, bytes);
  try {
    cpSync(own, disk.data, { recursive: true });
    cluster.moveTo(name, disk.disk);
    await cluster.start(name);
    note(`the disk of ${name} has ${roomBytes} bytes left`);
    disk.fill(roomBytes);
    await runFull(stage, name, again);
    disk.makeRoom();
    note(`  the disk of ${name} has room again`);
    if (cluster.process(name) === null) await cluster.start(name);
    await wait(ms);
    await cluster.terminate(name);
    rmSync(own, { recursive: true });
    cpSync(disk.data, own, { recursive: true });
  } finally {
    await cluster.kill(name);
    cluster.moveTo(name, null);
    await disk.close();
    rmSync(mountPoint, { recursive: true });
  }
  await cluster.start(name);
}

/** The member exits because its disk is full, and does so again if it is started `again` before there is space. */
async function runFull(stage: Stage, name: string, again: boolean): Promise<void> {
  const { note } = stage;
  const ending = await endWithoutRoom(stage, name);
  if (ending === null) return note(`  ${name} has found room within its file`);
  demandExit(stage, name, ending, [NO_ROOM]);
  note(`  ${name} has exited because its disk is full`);
  if (!again) return;
  try {
    await stage.cluster.start(name);
  } catch (error) {
    if (!(error instanceof EndedError)) throw error;
    note(`  ${name} does not start without room`);
    return demandExit(stage, name, error.ending, [NO_ROOM]);
  }
  const next = await endWithoutRoom(stage, name);
  note(next === null ? `  ${name} serves again without it` : `  ${name} has started without room, and ended again`);
  if (next !== null) demandExit(stage, name, next, [NO_ROOM]);
}

/** Writes until the member exits, or for long enough. Resolves with null if it continues. */
async function endWithoutRoom({ cluster }: Stage, name: string): Promise<Ending | null> {
  const child = cluster.process(name);
  if (child === null) return null;
  child.expectEnd();
  let isOver = false;
  const pressing = press();
  const ending = await within(FULL_MS, child.ended);
  isOver = true;
  await pressing;
  return ending;

  async function press(): Promise<void> {
    while (!isOver) {
      const other = cluster.running.find((running) => running !== name);
      if (other === undefined) return;
      // The answer does not matter: the member itself can't be asked, and a leader that exits does not answer.
      await cluster
        .ask(other, (client) => client.put("bulk", "x".repeat(PRESSURE_BYTES)), 1_000)
        .catch(() => wait(100));
    }
  }
}
