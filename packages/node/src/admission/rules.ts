/**
 * The rules by which a data directory gets its vote, and by which two members detect that their data don't belong together.
 *
 * A member whose disk was lost must not vote or acknowledge again under its old id, since its promises are lost too. No member
 * can detect that by itself, and the running members may not have met it before. So a new directory takes part in one of two
 * cases:
 *
 * - A majority of the other voters has recorded that the id belongs to this directory. Each does so once for an id, and two
 *   majorities have a member in common, so no second directory can get there. All of this majority must name the same
 *   voters: a member that was down has an old list, whose majorities need not have a member in common with later ones.
 * - At the beginning of a cluster, a majority of all members, including this one, were new when they met. Then no promise of
 *   any of them can be lost.
 */

import type { MemberId } from "../store/types.ts";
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

/** Whether a new directory begins the cluster: alone, or with the `founding` ones of the `others`, which were new when it met them. */
export function isFounder(standing: Standing, others: number, founding: number): boolean {
  return others === 0 || (standing === "founding" && founding + 1 >= majorityOf(others + 1));
}

/** What a list of members says about a new directory: whether its member is in it, and which other members decide. */
export type Listing = { readonly own: "missing" | "new" | "started"; readonly others: readonly MemberId[] };

/** Whether a new directory takes part in a cluster that has begun. @param recorded the lists of the members that have recorded it */
export function isSupported(recorded: ReadonlyMap<MemberId, Listing>): boolean {
  return [...recorded.values()].some(({ own, others }) => {
    const agreeing = others.filter((id) => isSameSet(recorded.get(id)?.others ?? [], others));
    return own === "new" && agreeing.length >= majorityOf(others.length);
  });
}

function isSameSet(a: readonly MemberId[], b: readonly MemberId[]): boolean {
  return a.length === b.length && a.every((id) => b.includes(id));
}

export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1;
}
