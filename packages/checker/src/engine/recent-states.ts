/** A power of two. Together they take 128 KiB. */
const PLACES = 1 << 14;

/**
 * The fingerprints of states that were found a short while ago. Most known successors are among them, since two orders of the same
 * steps begin in neighbouring states. They fit into a processor's own cache, unlike the visited set.
 *
 * Each fingerprint has one place, and replaces the one that was there.
 */
export class RecentStates {
  /** By place: the low half and the high half. */
  readonly #lanes = new Int32Array(PLACES * 2);

  constructor() {
    // Zero is a fingerprint too, and this is its place.
    this.#lanes[0] = 1;
  }

  has(lo: number, hi: number): boolean {
    const at = (lo & (PLACES - 1)) * 2;
    return this.#lanes[at] === lo && this.#lanes[at + 1] === hi;
  }

  add(lo: number, hi: number): void {
    const at = (lo & (PLACES - 1)) * 2;
    this.#lanes[at] = lo;
    this.#lanes[at + 1] = hi;
  }
}
