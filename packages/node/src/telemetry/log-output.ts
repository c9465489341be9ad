/** A file, pipe or terminal that takes a member's log. A member neither ends nor hangs if that takes no more. */

import { closeSync, constants, fstatSync, openSync, readSync } from "node:fs";
import { isatty } from "node:tty";
import pino from "pino";
import type { DestinationStream } from "pino";
import { prettyLine } from "./pretty.ts";

/** So much waits for an output that can't be written, as on a full disk. Further lines are dropped. */
const WAITING_BYTES_MAX = 1024 * 1024;
/** Waiting lines are tried again with the next line, or after this time. */
const WAITING_MS = 1_000;
/** The member stands still for a full pipe so many times, 100 ms each. Then the lines wait. */
const PAUSES_MAX = 3;

/**
 * Writes are synchronous, so that the last lines before an exit are not lost.
 *
 * @param name `stderr`, `stdout`, or a path
 * @throws Error if it can't be opened
 */
export function openOutput(name: string): DestinationStream {
  const standard = name === "stderr" ? 2 : name === "stdout" ? 1 : null;
  const descriptor = standard ?? openPath(name);
  const isTerminal = standard !== null && isatty(standard);
  let pauses = 0;
  const destination = pino.destination({
    dest: descriptor,
    sync: true,
    maxLength: WAITING_BYTES_MAX,
    retryEAGAIN: () => pauses++ < PAUSES_MAX,
  });
  /** Null unless lines wait. */
  let timer: NodeJS.Timeout | null = null;
  const writeWaiting = (): void => {
    if (timer === null) return;
    clearTimeout(timer);
    timer = null;
    // A line that is dropped for lack of room would not make it try again.
    destination.write("");
  };
  // pino's own listener gives up for ever after EPIPE, but a named pipe may get another reader.
  destination.removeAllListeners("error").on("error", () => (timer ??= setTimeout(writeWaiting, WAITING_MS).unref()));
  if (standard === null && endsWithinLine(name, descriptor)) destination.write("\n");
  return {
    write(line) {
      writeWaiting();
      if (timer === null) pauses = 0;
      destination.write(isTerminal ? `${prettyLine(line)}\n` : line);
    },
  };
}

/** A named pipe opens once it has a reader. It is then opened again, so that writes don't wait for that reader. */
function openPath(path: string): number {
  // A supervisor may give a socket, which can't be opened by its path.
  const standard = ["/dev/stdin", "/dev/stdout", "/dev/stderr"].indexOf(path);
  if (standard > 0 && fstatSync(standard).isSocket()) return standard;
  const descriptor = openSync(path, "a");
  if (!fstatSync(descriptor).isFIFO()) return descriptor;
  try {
    return openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  } finally {
    closeSync(descriptor);
  }
}

/** Whether an earlier run has left a part of a line, as on a full disk. */
function endsWithinLine(path: string, descriptor: number): boolean {
  const status = fstatSync(descriptor);
  if (!status.isFile() || status.size === 0) return false;
  let reader: number | null = null;
  try {
    reader = openSync(path, "r");
    const last = Buffer.alloc(1);
    return readSync(reader, last, 0, 1, status.size - 1) === 1 && last.toString() !== "\n";
  } catch {
    // A log need not be readable.
    return false;
  } finally {
    if (reader !== null) closeSync(reader);
  }
}
