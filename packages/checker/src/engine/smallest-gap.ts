/** The smallest distance between two fingerprints of a visited set, from which the chance of a collision is estimated. */

import type { FingerprintTables } from "./visited-set.ts";

/** The number of slots in one call. V8 would only compile a single long one when it is nearly over. */
const STRETCH = 1 << 12;
/** The number of different low bits of high halves that are told apart; a power of two. */
const KINDS = 1 << 12;
const NO_GAP = 2 ** 64;

/** The fingerprints are read as unsigned 64-bit integers. 2^64 if there are fewer than two. */
export function smallestGapIn(tables: FingerprintTables): number {
  const { length } = tables.tags;
  let smallest = NO_GAP;
  let from = 0;
  // In a large set, two fingerprints that are this close soon turn up.
  for (; from < length && smallest >= 2 ** 32; from += STRETCH) {
    smallest = Math.min(smallest, smallestGapNearby(tables, from, Math.min(from + STRETCH, length)));
  }
  // Those before may be of any kind.
  const lastOfKind = new Int32Array(KINDS).fill(from - 1);
  for (; from < length; from += STRETCH) {
    smallest = Math.min(smallest, smallestCloseGap(tables, from, Math.min(from + STRETCH, length), lastOfKind));
  }
  const slotWidth = 2 ** 64 / tables.capacity;
  return smallest < slotWidth / 2 ? smallest : smallestGapSorted(tables);
}

/**
 * The smallest distance from a fingerprint in this range of slots to one before it, back to the slot before its own. If two are
 * closer to each other than slots are, this finds them.
 */
function smallestGapNearby({ tags, lanes, capacity }: FingerprintTables, begin: number, end: number): number {
  const scale = capacity / 2 ** 32;
  let smallest = NO_GAP;
  // If the high halves differ by more, the gap is not smaller. That excludes nearly all without reading the low halves.
  let apartMax = 2 ** 31 - 1;
  for (let slot = begin; slot < end; slot++) {
    if (tags[slot] === 0) continue;
    const hi = lanes[slot * 2 + 1] as number;
    for (let other = Math.max(0, (((hi >>> 0) * scale) >>> 0) - 1); other < slot; other++) {
      const apart = (hi - (lanes[other * 2 + 1] as number)) | 0;
      if (apart > apartMax || apart < -apartMax || tags[other] === 0) continue;
      const gap = gapBetween(lanes[other * 2] as number, lanes[other * 2 + 1] as number, lanes[slot * 2] as number, hi);
      smallest = Math.min(smallest, Math.abs(gap));
      apartMax = Math.min(apartMax, Math.abs(apart) + 1);
    }
  }
  return smallest;
}

/**
 * The same for distances below 2^32, where the high halves differ by one at most. It may miss greater ones. Few fingerprints are that
 * close to another, so a processor predicts the only branch.
 *
 * @param lastOfKind by the low bits of a high half: no later slot before `begin` has them. It is brought up to date
 */
function smallestCloseGap(tables: FingerprintTables, begin: number, end: number, lastOfKind: Int32Array): number {
  const { tags, lanes } = tables;
  const scale = tables.capacity / 2 ** 32;
  let smallest = NO_GAP;
  for (let slot = begin; slot < end; slot++) {
    const hi = lanes[slot * 2 + 1] as number;
    const first = ((hi >>> 0) * scale - 1) | 0;
    // Negative if no slot from `first` on can have a high half that is one less, the same, or one more.
    const below = (lastOfKind[(hi - 1) & (KINDS - 1)] as number) - first;
    const same = (lastOfKind[hi & (KINDS - 1)] as number) - first;
    const above = (lastOfKind[(hi + 1) & (KINDS - 1)] as number) - first;
    // Negative if this slot is empty.
    const filled = (tags[slot] as number) - 1;
    if (((below & same & above) | filled) >= 0)
      smallest = Math.min(smallest, smallestGapNearby(tables, slot, slot + 1));
    lastOfKind[hi & (KINDS - 1)] = slot;
  }
  return smallest;
}

/** By sorting, for sets whose fingerprints are all far apart. They are few, but may have room for many: `entries()` would take seconds. */
function smallestGapSorted({ tags, lanes }: FingerprintTables): number {
  const found: bigint[] = [];
  for (let slot = 0; slot < tags.length; slot++) {
    if (tags[slot] === 0) continue;
    const [lo, hi] = [lanes[slot * 2] as number, lanes[slot * 2 + 1] as number];
    found.push((BigInt(hi >>> 0) << 32n) + BigInt(lo >>> 0));
  }
  const all = BigUint64Array.from(found);
  all.sort();
  return all.reduce(
    (smallest, value, at) => (at === 0 ? smallest : Math.min(smallest, Number(value - (all[at - 1] ?? 0n)))),
    NO_GAP,
  );
}

/** How far the second of two fingerprints is above the first; exact if they are close. */
function gapBetween(lo: number, hi: number, nextLo: number, nextHi: number): number {
  return ((nextHi >>> 0) - (hi >>> 0)) * 2 ** 32 + ((nextLo >>> 0) - (lo >>> 0));
}
