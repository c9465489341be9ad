/**
 * A name that only one process can listen on, made from a directory's device and inode: an abstract socket on Linux, a named
 * pipe on Windows. The kernel gives out names atomically and releases them when a process ends for any reason. So no stale
 * locks remain, and there are no process ids to check, which may be in use again. On other systems it is a socket in the folder
 * for temporary files. There a name does remain, and is removed if no process answers on it.
 *
 * On Linux, names belong to a network namespace: containers with separate networks don't see each other's names.
 */

import { statSync, unlinkSync } from "node:fs";
import { connect, createServer, type Server } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { systemError } from "./error.ts";
import type { Lock } from "./lock.ts";

/** The longest name of a socket on Linux. */
const NAME_BYTES = 108;

/**
 * Null if another process has the lock.
 *
 * @throws StorageError for errors of the system
 */
export async function lockName(directory: string): Promise<Lock | null> {
  const name = nameOf(directory);
  const first = await hold(directory, name);
  if (first === null || process.platform !== "linux") return first;
  // Node 20 fills a name with zeros, and later versions don't. So only the filled name is the same for all, and in Node 20 it is
  // also the short one. Earlier releases know only the short one.
  await first.release();
  const filled = await hold(directory, name.padEnd(NAME_BYTES, "\0"));
  if (filled === null) return null;
  const short = await hold(directory, name).catch(() => null);
  return { release: () => Promise.all([short?.release(), filled.release()]).then(() => undefined) };
}

async function hold(directory: string, name: string): Promise<Lock | null> {
  const server = (await listen(directory, name)) ?? (await listenAgain(directory, name));
  if (server === null) return null;
  server.unref();
  return { release: () => new Promise((resolve) => server.close(() => resolve())) };
}

function nameOf(directory: string): string {
  const { dev, ino } = statSync(directory, { bigint: true });
  const name = `quorate-storage-${dev}-${ino}`;
  if (process.platform === "linux") return `\0${name}`;
  return process.platform === "win32" ? `\\\\.\\pipe\\${name}` : join(tmpdir(), name);
}

/** Null if a process listens on the name, or its socket remains. */
function listen(directory: string, name: string): Promise<Server | null> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => socket.destroy());
    server.once("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EADDRINUSE") resolve(null);
      else reject(systemError(directory, "taking its lock", error));
    });
    server.listen({ path: name, exclusive: true }, () => resolve(server));
  });
}

/** Tries again on systems where a name can outlive its process, if no process answers on it. */
async function listenAgain(directory: string, name: string): Promise<Server | null> {
  if (process.platform === "linux" || process.platform === "win32" || (await isAnswered(name))) return null;
  unlinkSync(name);
  return listen(directory, name);
}

function isAnswered(name: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(name);
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", () => resolve(false));
  });
}
