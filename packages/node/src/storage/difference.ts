/** Determines the operations that update a database to new parts. Shared parts are not written again. */

import { log } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { isSame } from "@quorate/core/plain";
import type { Operation } from "./database.ts";
import type { Parts, SnapshotParts } from "./layout.ts";
import { changeLog, NO_LOG, oldestIn } from "./log-records.ts";
import type { HeldLog } from "./log-records.ts";
import { HEAD_KEY, seal, SNAPSHOT_KEY } from "./record.ts";

/** The parts in a database, with their numbers. */
export type Held = {
  /** The head record's bytes. Null before the first write. */
  readonly headBytes: Buffer | null;
  readonly log: HeldLog;
  readonly snapshot: HeldSnapshot | null;
};

type HeldSnapshot = SnapshotParts & { readonly number: number };

export const NOTHING_HELD: Held = { headBytes: null, log: NO_LOG, snapshot: null };

/** Assigns numbers to records. */
export type Numbers = {
  /** A number that no record has had. */
  next(): number;
  /** The numbers of stored chunks. */
  of(chunks: readonly Plain[]): readonly number[];
};

/** The operations that update `held` to `parts`, and the database's parts afterwards. Empty if nothing changes. */
export function difference(
  held: Held,
  parts: Parts,
  numbers: Numbers,
  committed: number,
): { readonly operations: readonly Operation[]; readonly after: Held } {
  const operations: Operation[] = [];
  const snapshot = changeSnapshot(held.snapshot, parts.snapshot, numbers, operations);
  const heldLog = changeLog(held.log, parts.log, operations);
  const lastIndex = log.lastIndex(parts.log);
  const head = {
    head: parts.head,
    before: parts.log.before,
    lastIndex,
    snapshot: snapshot?.number ?? null,
    committed: Math.min(committed, lastIndex),
    oldest: oldestIn(heldLog),
  };
  const headBytes = seal(HEAD_KEY, head);
  if (held.headBytes === null || !held.headBytes.equals(headBytes)) {
    operations.push({ type: "put", key: HEAD_KEY, bytes: headBytes });
  }
  return { operations, after: { headBytes, log: heldLog, snapshot } };
}

function changeSnapshot(
  before: HeldSnapshot | null,
  snapshot: SnapshotParts | null,
  numbers: Numbers,
  operations: Operation[],
): HeldSnapshot | null {
  if (snapshot === null) {
    if (before !== null) operations.push({ type: "remove", key: SNAPSHOT_KEY });
    return null;
  }
  if (before !== null && isSameSnapshot(before, snapshot)) return before;
  const number = numbers.next();
  const chunks = numbers.of(snapshot.chunks);
  operations.push({
    type: "put",
    key: SNAPSHOT_KEY,
    bytes: seal(SNAPSHOT_KEY, { number, head: snapshot.head, chunks }),
  });
  return { ...snapshot, number };
}

/** Whether both are the same objects in memory. The head may be a new object after each split. */
function isSameSnapshot(before: HeldSnapshot, after: SnapshotParts): boolean {
  if (before.chunks !== after.chunks) {
    if (before.chunks.length !== after.chunks.length) return false;
    if (!before.chunks.every((chunk, at) => chunk === after.chunks[at])) return false;
  }
  return isSame(before.head, after.head);
}
