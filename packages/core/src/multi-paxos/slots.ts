/** The log of accepted proposals. Slots are independent of each other, so it may have holes. */

import { append, entryAt, lastIndex, slice, truncateAfter } from "../log/index.ts";
import type { Log } from "../log/index.ts";
import type { Ballot } from "./ballot.ts";
import type { Entry, Proposal, Slot } from "./types.ts";

const HOLE: Entry = { type: "hole" };

/** The ballot of an accepted proposal; 0 for a hole. */
export function ballotOf(entry: Entry): Ballot {
  return entry.type === "hole" ? 0 : entry.ballot;
}

/** The proposal at `ballot` with the value of `entry`, or with a no-op if there is none. */
export function proposalAt(ballot: Ballot, entry: Entry): Proposal {
  if (entry.type === "hole") return { type: "noop", ballot };
  return entry.ballot === ballot ? entry : { ...entry, ballot };
}

/**
 * The log after it has accepted `proposals`, all of one ballot, for the slots after `after`. Filling a hole copies the later
 * slots, which are few: messages rarely overtake each other, and a leader only has a limited number of slots open.
 */
export function withAccepted(log: Log<Entry>, after: Slot, proposals: readonly Proposal[]): Log<Entry> {
  const last = lastIndex(log);
  if (after > last) return append(log, [...Array.from({ length: after - last }, () => HOLE), ...proposals]);
  const firstNew = proposals.findIndex((proposal, at) => {
    const slot = after + 1 + at;
    return slot > last || ballotOf(entryAt(log, slot)) !== proposal.ballot;
  });
  if (firstNew === -1) return log;
  const later = slice(log, after + proposals.length + 1, last);
  return append(truncateAfter(log, after + firstNew), [...proposals.slice(firstNew), ...later]);
}

/** `found` with the reported `entries`, of which the first is for the element `offset`. Of two proposals, the higher ballot wins. */
export function withReported(found: readonly Entry[], offset: number, entries: readonly Entry[]): readonly Entry[] {
  const merged = [...found];
  // A long promise comes in many parts, so only the elements of this one are compared.
  for (let at = Math.max(0, Math.min(offset, found.length)); at < offset + entries.length; at++) {
    const [known, reported] = [found[at] ?? HOLE, entries[at - offset] ?? HOLE];
    merged[at] = ballotOf(reported) > ballotOf(known) ? reported : known;
  }
  return merged;
}

/**
 * The reported proposals up to the first change of the members that may be chosen. Its leader has proposed nothing behind it, so later
 * proposals are either older than the change, and can't be chosen any more, or of a higher ballot. Then that ballot's leader has found that
 * the change can't be chosen, and this one must not be proposed again: the later slots would belong to other nodes.
 */
export function throughChange(found: readonly Entry[]): readonly Entry[] {
  const kept: Entry[] = [];
  for (const [at, entry] of found.entries()) {
    if (entry.type !== "configuration") kept.push(entry);
    else if (found.slice(at + 1).some((later) => ballotOf(later) > entry.ballot)) kept.push(HOLE);
    else return [...kept, entry];
  }
  return kept;
}
