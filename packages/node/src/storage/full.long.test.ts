/** If there is no more space, the write fails, and acknowledged data are there at the next start. */

import { spawn, spawnSync } from "node:child_process";
import { mkdirSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import type { Outcome } from "./full.ts";
import { stateAfter } from "./full.ts";
import { inFolder, open } from "./harness.ts";

// A limit on the size of files replaces a small disk: LMDB gets the error from the same call.
test.skipIf(process.platform === "win32")("a full disk stops the writing, and loses nothing", () =>
  inFolder(async (directory) => {
    const program = join(import.meta.dirname, "full.ts");
    const command = `trap "" XFSZ; ulimit -f 8000; exec "$0" --import tsx "$1" "$2"`;
    const child = spawn("sh", ["-c", command, process.execPath, program, directory], {
      // LMDB reports failed writes on standard error.
      stdio: ["ignore", "pipe", "ignore"],
    });
    const outcome = JSON.parse(await text(child.stdout)) as Outcome;
    expect(outcome).toMatchObject({ fault: "full", next: "full" });
    expect(outcome.acknowledged).toBeGreaterThan(10);
    const storage = await open(directory);
    expect(storage.durable).toStrictEqual(stateAfter(outcome.acknowledged));
    await storage.write(stateAfter(outcome.acknowledged + 1));
    await storage.close();
  }),
);

// Version 3.5.6 of lmdb overran a buffer if the numbers in its error text were long: a large file, and large values.
test.skipIf(process.platform !== "linux")("a write that fails far into the file does not end the process", () =>
  inFolder(async (directory) => {
    mkdirSync(directory, { recursive: true });
    const program = `
      import { execFileSync } from "node:child_process";
      import { openDatabase, sizeOf } from ${JSON.stringify(join(import.meta.dirname, "database.ts"))};
      const directory = process.argv[1];
      const database = openDatabase(directory, false);
      let number = 0;
      const put = () => ({ type: "put", key: Buffer.from(String(number++)), bytes: Buffer.alloc(1_200_000) });
      const write = () => database.commit(Array.from({ length: 10 }, put));
      await write();
      execFileSync("prlimit", ["--pid=" + process.pid, "--fsize=" + sizeOf(directory)]);
      for (let count = 0; count < 5; count++) await write().catch((error) => console.log(error.fault));
      await database.close();`;
    const words = ["--import", "tsx", "--input-type=module", "--eval", program, directory];
    const { signal, stdout } = spawnSync(process.execPath, words, { encoding: "utf8" });
    expect({ signal, stdout }).toEqual({ signal: null, stdout: "full\n".repeat(5) });
  }),
);

async function expectNoRoomToStart(directory: string): Promise<void> {
  const program = join(import.meta.dirname, "full.ts");
  const command = `trap "" XFSZ; ulimit -f 2; exec "$0" --import tsx "$1" "$2"`;
  const child = spawn("sh", ["-c", command, process.execPath, program, directory], {
    env: { ...process.env, TSX_DISABLE_CACHE: "1" },
    stdio: ["ignore", "ignore", "pipe"],
  });
  expect(await text(child.stderr)).toContain(`No room in ${directory}: opening the database failed`);
}

test.skipIf(process.platform === "win32")("a first start without room for the database's files says so", () =>
  inFolder(async (directory) => {
    await expectNoRoomToStart(directory);
  }),
);

test.skipIf(process.platform === "win32").each([0, 100])("so does a start whose lock.mdb has %i bytes", (bytes) =>
  inFolder(async (directory) => {
    await (await open(directory)).close();
    truncateSync(join(directory, "lock.mdb"), bytes);
    await expectNoRoomToStart(directory);
  }),
);

/** The mount is visible only to this process: as root directly, otherwise in a user namespace with this user as root. */
const PRIVATE_MOUNTS = process.getuid?.() === 0 ? ["--mount"] : ["--user", "--map-root-user", "--mount"];
const canMount = spawnSync("unshare", [...PRIVATE_MOUNTS, "mount", "-t", "tmpfs", "tmpfs", "/mnt"]).status === 0;

// If there is space for some of the pages, the system writes these without an error. LMDB then reports an input/output error.
test.skipIf(!canMount)("a disk also counts as full if the last write was incomplete", () =>
  inFolder(async (directory) => {
    const program = join(import.meta.dirname, "full.ts");
    mkdirSync(directory, { recursive: true });
    const sizes = [4501, 4505, 4509].map((kibibytes) => `${kibibytes}k`);
    const command = `
      program=$1; directory=$2; shift 2
      for size in "$@"; do
        mount -t tmpfs -o "size=$size" tmpfs "$directory" && "$0" --import tsx "$program" "$directory" && echo
      done`;
    const words = [...PRIVATE_MOUNTS, "sh", "-c", command, process.execPath, program, directory, ...sizes];
    const child = spawn("unshare", words, { stdio: ["ignore", "pipe", "ignore"] });
    const lines = (await text(child.stdout)).trim().split("\n");
    const outcomes = lines.map((line) => JSON.parse(line) as Outcome);
    expect(outcomes.map(({ fault, next }) => [fault, next])).toEqual(sizes.map(() => ["full", "full"]));
  }),
);
