/**
 * The rules by which a data directory gets its vote, and by which two members detect that their data don't belong together.
 *
 * A member whose disk was lost must not vote or acknowledge again under its old id, since its promises are lost too. No member
 * can detect that by itself, and the running members may not have met it before. So a new directory takes part in one of two
 * cases:
 *
 * - A majority of the other voters has recorded that the id belongs to this directory. Each does so once for an id, and two
 *   majorities have a member in common, so no second directory can get there.
 * - At the beginning of a cluster, a majority of all members, including this one, were new when they met. Then no promise of
 *   any of them can be lost.
 */

import type { AdmissionRecord, Standing } from "./record.ts";
import type { Introduction, Mismatch } from "./introduction.ts";

/** The reason why a member with this record can't communicate with `other`, or null. */
export function mismatchOf(
  { known, source, mark }: Pick<AdmissionRecord, "known" | "source" | "mark">,
  other: Introduction,
): Mismatch | null {
  if (differs(source, other.source)) return "otherHistory";
  const met = known[other.member];
  // A directory never changes its history.
  if (met?.directory === other.directory) return null;
  if (differs(mark, other.mark)) return "otherHistory";
  // If it takes part in the same history, it is the only directory that ever did so under its id.
  return mismatchOfDirectory(
    met === undefined || (other.standing === "admitted" && mark !== null && mark === other.mark),
  );
}

/** @param isOnly whether no other directory can have made promises under the same id */
export function mismatchOfDirectory(isOnly: boolean): Mismatch | null {
  return isOnly ? null : "otherDirectory";
}

function differs(one: string | null, other: string | null): boolean {
  return one !== null && other !== null && one !== other;
}

/** The number of other members that have recorded this directory, and of those that were founding at that time. */
export type Support = { readonly others: number; readonly all: number; readonly founding: number };

/** Whether a new directory takes part from now on. */
export function isSupported(standing: Standing, { others, all, founding }: Support): boolean {
  if (others === 0 || all >= majorityOf(others)) return true;
  return standing === "founding" && founding + 1 >= majorityOf(others + 1);
}

export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1;
}
