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
 *   any of them can be lost. But a majority of lost disks looks the same, so a member can be told to wait for all.
 */

import { isSameSet } from "../same-set.ts";
import type { MemberId } from "../store/types.ts";
import { isRestored } from "./record.ts";
import type { AdmissionRecord, Standing } from "./record.ts";
import type { Introduction, Mismatch, Reception } from "./introduction.ts";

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
export function isFounder(standing: Standing, others: number, founding: number, waitsForAll = false): boolean {
  const needed = waitsForAll ? others + 1 : majorityOf(others + 1);
  return others === 0 || (standing === "founding" && founding + 1 >= needed);
}

/**
 * Whether a new directory continues after a refusal. A restore is meant to replace another history, so the members of that history count
 * as down while the rest can be a majority. But both must have the same voters, or each could have a majority of its own. An empty
 * directory may be a lost disk instead, and so may a second one of the same history.
 *
 * A member that has missed changes still names the former voters. The later ones then go unnoticed, as they do while it is down.
 *
 * @param own the voters with which the directory was made
 * @param refusing how many of them have refused it so far
 */
export function mayBeginWithout(
  { mismatch, voters = [] }: Reception,
  record: AdmissionRecord,
  own: readonly MemberId[],
  refusing: number,
): boolean {
  const replaces = mismatch === "otherHistory" && isRestored(record) && isSameSet(voters, own);
  return replaces && own.length - refusing >= majorityOf(own.length);
}

/** What a list of members says about a new directory. */
export type Listing = {
  /** Whether its member is in the list. */
  readonly own: "missing" | "new" | "started";
  /** The other voters, and those of them that decide. The latter can differ between lists with the same voters. */
  readonly voters: readonly MemberId[];
  readonly deciding: readonly MemberId[];
};

/** Whether a new directory takes part in a cluster that has begun. @param recorded the lists of the members that have recorded it */
export function isSupported(recorded: ReadonlyMap<MemberId, Listing>): boolean {
  return [...recorded.values()].some(({ own, voters }) => {
    const agreeing = new Map([...recorded].filter(([, other]) => isSameSet(other.voters, voters)));
    const deciding = [...new Set([...agreeing.values()].flatMap((other) => other.deciding))];
    return own !== "missing" && deciding.filter((id) => agreeing.has(id)).length >= majorityOf(deciding.length);
  });
}

export function majorityOf(members: number): number {
  return Math.floor(members / 2) + 1;
}
