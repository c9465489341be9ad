/** The lock belongs to the directory, even if processes can't see each other. */

import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { lock } from "./lock.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-lock-"));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

/** Whether another process could lock the directory, by the file system alone. */
function isFree(): boolean {
  return spawnSync("flock", ["-n", directory, "true"]).status === 0;
}

test.runIf(process.platform === "linux")("a directory is locked by its file, until it is released", async () => {
  expect(isFree()).toBe(true);
  const held = await lock(directory);
  expect(isFree()).toBe(false);
  await expect(lock(directory)).rejects.toMatchObject({ fault: "locked" });
  await held.release();
  expect(isFree()).toBe(true);
});

test.runIf(process.platform === "linux")(
  "a process that is otherwise invisible can hold it too, until it ends",
  async () => {
    // This process only shares the file system, like a member in another container, whose lock by name is in another network
    // namespace.
    const other = spawn("flock", ["-n", "-o", directory, "sh", "-c", "echo held; read -r _"], {
      stdio: ["pipe", "pipe", "ignore"],
    });
    await once(other.stdout, "data");
    await expect(lock(directory)).rejects.toMatchObject({ fault: "locked" });
    const ended = once(other, "exit");
    other.kill("SIGKILL");
    await ended;
    await (await lock(directory)).release();
  },
);

test.runIf(process.platform === "linux")(
  "the file is locked also if the command for it is not on the path",
  async () => {
    vi.stubEnv("PATH", directory);
    const held = await lock(directory).finally(() => vi.unstubAllEnvs());
    expect(isFree()).toBe(false);
    await held.release();
  },
);

test.runIf(process.platform === "linux")("the lock has a name that is the same in all versions of Node", async () => {
  const { dev, ino } = statSync(directory, { bigint: true });
  const name = `@quorate-storage-${dev}-${ino}`;
  const held = await lock(directory);
  expect(readFileSync("/proc/net/unix", "utf8")).toContain(`${name.padEnd(108, "@")}\n`);
  await held.release();
});
