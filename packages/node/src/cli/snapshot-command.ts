/** `quorate snapshot ...` */

import { randomUUID } from "node:crypto";
import { lstatSync, rmSync } from "node:fs";
import { link, open, rename, rm } from "node:fs/promises";
import { constants } from "node:os";
import { keyCountOf } from "../store/index.ts";
import { backupSources } from "./backup-sources.ts";
import { NoDataError, NoLeaderError, withAnyMember, withoutScheme } from "./client.ts";
import type { Connection } from "./client.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { flushName } from "../folders.ts";
import { snapshot } from "./messages.ts";
import { nextCommand } from "./next-command.ts";
import { Progress } from "./progress.ts";
import { withSnapshot } from "./snapshot-content.ts";
import { readableSize, table } from "./table.ts";

/** Saves one member's snapshot in `file`. It never leaves a part of one there. */
export async function snapshotSaveCommand(connection: Connection, file: string): Promise<ExitCode> {
  if (file === "-")
    throw new UserError(EXIT.usage, "a snapshot can't go to standard output, since it is checked first. Name a file.");
  demandNew(file);
  const { endpoints, current } = await backupSources(connection);
  // Another command may save in the same file at the same time, for example a scheduled one.
  const partial = `${file}.${randomUUID().slice(0, 8)}.part`;
  const progress = new Progress();
  const onSignal = (signal: "SIGINT" | "SIGTERM"): void => {
    progress.clear();
    rmSync(partial, { force: true });
    process.exit(128 + constants.signals[signal]);
  };
  const endpoint = await withAnyMember({ ...connection, endpoints }, async (member) => {
    process.on("SIGINT", onSignal).on("SIGTERM", onSignal);
    try {
      await receive(member.stream(snapshot()), partial, progress);
      await inspect(partial);
      await nameIt(partial, file);
    } catch (error) {
      // A member with data needs no leader for this.
      throw error instanceof NoLeaderError ? new NoDataError(member.endpoint) : error;
    } finally {
      await rm(partial, { force: true });
      process.off("SIGINT", onSignal).off("SIGTERM", onSignal);
    }
    return member.endpoint;
  }).catch((error: unknown) => {
    throw isSystemError(error) ? new UserError(EXIT.storage, `${file} can't be written: ${error.message}.`) : error;
  });
  process.stdout.write(`Snapshot of ${endpoint} saved at ${file}\n`);
  if (current === null || endpoint !== withoutScheme(current)) {
    process.stderr.write(
      `quorate: warning: the snapshot may lack writes, since ${endpoint} could not show that it is up to date. \`${nextCommand("status", connection)}\` shows the members.\n`,
    );
  }
  return EXIT.ok;
}

function demandNew(file: string): void {
  if (isTaken(file)) throw new UserError(EXIT.refused, `${file} exists and is not overwritten.`);
}

/** Also by a link that leads nowhere, such as one to a disk that is not mounted. */
function isTaken(file: string): boolean {
  try {
    lstatSync(file);
    return true;
  } catch {
    return false;
  }
}

/** Never replaces another file, except on file systems without links if both appear at the same time. */
async function nameIt(partial: string, file: string): Promise<void> {
  try {
    await link(partial, file);
  } catch {
    demandNew(file);
    await rename(partial, file);
  }
  flushName(file);
}

type Piece = { readonly blob: Uint8Array; readonly remaining_bytes: number };

async function receive(pieces: AsyncIterable<Piece>, file: string, progress: Progress): Promise<void> {
  const target = await open(file, "w", 0o600);
  try {
    let received = 0;
    let remaining: number | null = null;
    for await (const { blob, remaining_bytes } of pieces) {
      // Unlike `write`, this fails if only a part has room.
      await target.appendFile(blob);
      remaining = remaining_bytes;
      received += blob.length;
      progress.show("Saving the snapshot", received, received + remaining);
    }
    if (remaining !== 0) throw new UserError(EXIT.unavailable, "the snapshot ended before it was complete. Try again.");
    await target.sync();
  } finally {
    progress.clear();
    await target.close();
  }
}

export async function snapshotStatusCommand(file: string, isJson: boolean): Promise<ExitCode> {
  const { hash, header, keys, size } = await inspect(file);
  const { clusterId, revision, index } = header;
  if (isJson) {
    process.stdout.write(
      `${JSON.stringify({ hash, clusterId, revision, index, totalKey: keys, totalSize: size }, null, 2)}\n`,
    );
    return EXIT.ok;
  }
  const row = [hash, clusterId, String(revision), String(index), String(keys), readableSize(size)];
  process.stdout.write(`${table(["HASH", "CLUSTER", "REVISION", "INDEX", "TOTAL KEYS", "TOTAL SIZE"], [row])}\n`);
  return EXIT.ok;
}

/** Checks all of a snapshot's checksums, and returns a summary. */
function inspect(file: string) {
  return withSnapshot(file, ({ hash, header, store, size }) => ({
    hash: hash.slice(0, 8),
    header,
    keys: keyCountOf(store),
    size,
  }));
}

function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && "syscall" in error;
}
