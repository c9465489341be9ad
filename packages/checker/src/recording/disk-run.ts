/** The content of a node's disk during one life, according to its recording. */

import type { Plain } from "@quorate/core";
import type { Digester } from "@quorate/core/recording";
import { Deviation } from "./deviation.ts";
import type { Place } from "./deviation.ts";

/** The step that returned a state. */
export type Earlier = Map<string, { readonly life: number; readonly n: number }>;

/** The maximum number of earlier states to store. The very first one is always kept, since a lost disk starts with it. */
const EARLIER_MAX = 65_536;

type Returned = { readonly n: number; readonly version: number; readonly durable: Plain; readonly digest: string };

export class DiskRun {
  readonly #digester: Digester;
  /** The state on disk, and the states returned after it. */
  #returned: readonly [Returned, ...Returned[]];
  /** By digest: the earlier states, of this life or one before. The disk must not return to them. */
  readonly #earlier: Earlier;
  readonly #life: number;
  /** The step whose durable state was written, before the protocol is told. */
  #untold: number | null = null;
  /** The last state of which the protocol was told. */
  #told: Returned | null = null;

  constructor(digester: Digester, durable: Plain, life: number, earlier: Earlier) {
    this.#digester = digester;
    this.#life = life;
    this.#earlier = earlier;
    this.#returned = [{ n: 0, version: 0, durable, digest: digester.digest(durable) }];
  }

  /** The disk in a life whose beginning is unknown. */
  static resumed(
    digester: Digester,
    durables: readonly { readonly n: number; readonly durable: Plain }[],
    flushed: number,
    latest: Plain,
    life: number,
  ): DiskRun {
    const [first] = durables;
    const run = new DiskRun(digester, first?.durable ?? latest, life, new Map());
    const [begun] = run.#returned;
    run.#returned = [{ ...begun, n: first?.n ?? flushed }];
    for (const { n, durable } of durables.slice(1)) run.returned(n, durable);
    return run;
  }

  /** The number of durable states before the latest one, and before the one on disk. */
  get version(): number {
    return this.#latest.version;
  }

  get flushedVersion(): number {
    return this.#returned[0].version;
  }

  /** The durable state on disk. */
  get durable(): Plain {
    return this.#returned[0].durable;
  }

  get #latest(): Returned {
    return this.#returned.at(-1) ?? this.#returned[0];
  }

  returned(n: number, durable: Plain): void {
    const added = { n, version: this.version + 1, durable, digest: this.#digester.digest(durable) };
    this.#returned = [...this.#returned, added];
  }

  /** Records that the disk now contains the durable state of step `n`. */
  flushed(n: number | null, place: Place): number {
    const at = this.#returned.findLastIndex((of) => of.n === n);
    const [flushed, ...later] = this.#returned.slice(Math.max(at, 0));
    if (at === -1 || flushed === undefined) {
      const which = n === null ? "a durable state that no step returned" : `the durable state of step ${n}`;
      const reason = `the recording says that ${which} is on disk, but that is impossible here`;
      throw new Deviation("shell", "flushedUnknown", place, reason);
    }
    for (const before of this.#returned.slice(0, at)) this.#remember(before);
    this.#returned = [flushed, ...later];
    this.#untold = flushed.n;
    return flushed.version;
  }

  /** The durable state of step `n`; the protocol is told now that it is on disk. */
  told(n: number, place: Place): Returned {
    const [flushed] = this.#returned;
    if (this.#untold !== n || this.#told === flushed) {
      const reason =
        flushed.n === n
          ? `the protocol was told twice that the durable state of step ${n} is on disk`
          : `the protocol was told that the durable state of step ${n} is on disk, but that of step ${flushed.n} is`;
      throw new Deviation("shell", "persistedBeforeFlush", place, reason);
    }
    this.#untold = null;
    this.#told = flushed;
    return flushed;
  }

  /** Checks that nothing happened between a flush and `persisted`. */
  demandTold(place: Place): void {
    if (this.#untold === null) return;
    const reason = `the durable state of step ${this.#untold} is on disk, but the protocol received something else before it was told`;
    throw new Deviation("shell", "persistedLate", place, reason);
  }

  /**
   * Checks that the next life may begin with `durable`.
   *
   * @throws Deviation if it is an earlier state, or one that no step returned although all steps are known
   * @returns whether it is known
   */
  demandNotLost(durable: Plain, isTorn: boolean, place: Place): boolean {
    const digest = this.#digester.digest(durable);
    if (this.#returned.some((of) => of.digest === digest)) return true;
    const [flushed] = this.#returned;
    const found = this.#earlier.get(digest);
    if (found !== undefined) {
      const reason =
        `it begins with the durable state of step ${found.n} of life ${found.life}, but the disk already had that ` +
        `of step ${flushed.n} of life ${this.#life}: the disk lost step ${flushed.n}`;
      throw new Deviation("shell", "lostWrite", place, reason);
    }
    if (isTorn) return false;
    const reason =
      `it begins with a durable state that no step of the previous life has returned since step ${flushed.n}, whose ` +
      "state was on disk: the disk was changed, or the node ran without --record in between";
    throw new Deviation("shell", "otherDisk", place, reason);
  }

  /** The states to which the disk must not return in a next life that begins with `durable`. */
  earlierThan(durable: Plain): Earlier {
    const digest = this.#digester.digest(durable);
    const at = this.#returned.findIndex((of) => of.digest === digest);
    for (const before of this.#returned.slice(0, at === -1 ? undefined : at)) this.#remember(before);
    this.#earlier.delete(digest);
    return this.#earlier;
  }

  #remember({ digest, n }: Returned): void {
    this.#earlier.set(digest, { life: this.#life, n });
    if (this.#earlier.size <= EARLIER_MAX) return;
    const keys = this.#earlier.keys();
    keys.next();
    const { value: second } = keys.next();
    if (second !== undefined) this.#earlier.delete(second);
  }
}
