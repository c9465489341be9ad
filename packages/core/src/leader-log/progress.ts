/** A leader's data about a follower, as the follower's answers change them. */

import { lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { epochAt, lastWithEpochAtMost } from "./epochs.ts";
import type { CompactedLog, LogSnapshot } from "./epochs.ts";
import { lagsInEntries } from "./lag.ts";
import type { LagLimit } from "./lag.ts";

/**
 * The leader's data about one follower.
 *
 * - probe: the leader searches for the last index at which the logs agree, and asks whether they do at `after`
 * - stream: the logs agree up to `match`. `sent` has the last index of each unanswered message, and the next one follows it
 * - snapshot: the follower lacks compacted entries. `chunk` is the next chunk that it needs, and `sent` the next one to send. While
 *   `isDraining`, none is sent: chunks were lost, and answers to earlier questions may still report that
 */
export type Progress<S extends LogSnapshot = LogSnapshot> =
  | Probe
  | (ProgressBase & { readonly type: "stream"; readonly sent: readonly number[] })
  | (ProgressBase & {
      readonly type: "snapshot";
      readonly snapshot: S;
      readonly chunk: number;
      readonly sent: number;
      readonly isDraining?: true;
    });

type Probe = ProgressBase & { readonly type: "probe"; readonly after: number };

export type ProgressBase = {
  readonly node: NodeId;
  /** The highest index up to which the follower's disk is known to have the leader's entries. */
  readonly match: number;
  /** The latest round of heartbeats that it has acknowledged. */
  readonly round: number;
  /** The heartbeats since its last answer, up to the higher of the `SilenceLimits`. */
  readonly silent: number;
};

/**
 * A follower's answer if the logs do not agree at `after`. By the epochs in its log, `index` is the last index up to that at which
 * they may agree, and `indexEpoch` the epoch of its entry there.
 */
export type Behind = { readonly after: number; readonly index: number; readonly indexEpoch: number };

/** Only the fields that all kinds have. */
function baseOf({ node, match, round, silent }: ProgressBase): ProgressBase {
  return { node, match, round, silent };
}

export function asProbe(progress: ProgressBase, after: number): Probe {
  return { ...baseOf(progress), type: "probe", after };
}

export function asSnapshot<S extends LogSnapshot>(progress: ProgressBase, snapshot: S): Progress<S> {
  return { ...baseOf(progress), type: "snapshot", snapshot, chunk: 0, sent: 0 };
}

/** The last entry that was sent, answered or not. */
export function lastSent({ match, sent }: ProgressBase & { readonly sent: readonly number[] }): number {
  return sent.at(-1) ?? match;
}

/** Whether a follower is not told of this commit: see `lagsInEntries`. */
export function lagsBehind(limit: LagLimit, progress: Progress, committed: number): boolean {
  return progress.type === "stream" && lagsInEntries(limit, progress.sent.length, lastSent(progress), committed);
}

/** The logs agree up to `index`, and these entries are on the follower's disk. An answer may be older than the last one. */
export function agreed<S extends LogSnapshot>(progress: Progress<S>, index: number): Progress<S> {
  const known = { ...progress, match: Math.max(progress.match, index) };
  switch (known.type) {
    case "probe":
      return index < known.after ? known : { ...baseOf(known), type: "stream", sent: [] };
    case "stream":
      return { ...known, sent: known.sent.filter((last) => last > known.match) };
    case "snapshot":
      return known.match < known.snapshot.index ? known : { ...baseOf(known), type: "stream", sent: [] };
  }
}

/**
 * The index at which to probe next after the logs did not agree at `behind.after`. Null if this answers an earlier message, so
 * that nothing follows from it.
 */
export function nextProbe(held: CompactedLog, progress: Progress, behind: Behind): number | null {
  switch (progress.type) {
    case "probe":
      return behind.after === progress.after ? lastCommon(held, progress.match, behind) : null;
    case "stream": {
      const isCurrent = behind.after > progress.match && behind.after <= lastSent(progress);
      return isCurrent ? lastCommon(held, progress.match, behind) : null;
    }
    case "snapshot":
      return null;
  }
}

/**
 * The last index at which the logs may agree, if the follower's entry at `index` has the epoch `indexEpoch`. If they differ at the
 * snapshot's last entry, it is before the beginning of the leader's log, and only a snapshot helps.
 */
export function lastCommon(held: CompactedLog, match: number, { index, indexEpoch }: Omit<Behind, "after">): number {
  const { before } = held.log;
  const high = Math.min(index, lastIndex(held.log));
  if (high < before) return Math.max(match, high);
  const found = lastWithEpochAtMost(held, before, high, indexEpoch);
  return Math.max(match, epochAt(held, found) > indexEpoch ? found - 1 : found);
}
