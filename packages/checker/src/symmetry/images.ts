/**
 * The images of values: what each value of a place becomes under each permutation of names, and the fingerprints of all images.
 * They are computed once, when a value is first met, so that a state's fingerprints are sums.
 *
 * Two values that differ only in the order of a set have the same _form_, and only forms have images and fingerprints.
 */

import type { Cursor } from "../engine/frontier.ts";
import { grown, Table } from "../engine/table.ts";
import { encode } from "../values/encode.ts";
import { isEqual } from "../values/equal.ts";
import { Hasher } from "../values/hash.ts";
import { AsymmetryError } from "./asymmetry-error.ts";
import type { PlacedValue, Places } from "./places.ts";

/** One place, with the forms of its values. */
export class PlaceImages {
  readonly forms: Table<unknown>;
  /** By value: its form, plus one; negative if only images of states have contained it so far, and 0 if none has. */
  formOf: Int32Array = new Int32Array(64);
  /** By form: a value that has it, plus one; and whether the search has found that value, not only its images. */
  valueOf: Int32Array = new Int32Array(64);
  isFound: Int32Array = new Int32Array(64);
  /** By form, for each permutation: the form of the image in its own place, and the halves of its fingerprint. */
  images: Int32Array;
  lo: Int32Array;
  hi: Int32Array;
  /** By form: whether it has images yet. */
  isKnown: Int32Array = new Int32Array(64);

  constructor(place: string, hasher: Hasher, permutations: number) {
    this.forms = new Table(place, hasher);
    this.images = new Int32Array(64 * permutations);
    this.lo = new Int32Array(64 * permutations);
    this.hi = new Int32Array(64 * permutations);
  }

  makeRoomForValue(value: number): void {
    while (value >= this.formOf.length) this.formOf = grown(this.formOf);
  }

  makeRoomForForm(form: number): void {
    while (form >= this.valueOf.length) {
      this.valueOf = grown(this.valueOf);
      this.isFound = grown(this.isFound);
      this.isKnown = grown(this.isKnown);
      this.images = grown(this.images);
      this.lo = grown(this.lo);
      this.hi = grown(this.hi);
    }
  }
}

export class Images {
  readonly places: Places;
  /** The number of permutations. */
  readonly count: number;
  /**
   * Whether two local states were taken for one that differ in the order of effects that wait for the disk. Observers may tell
   * them apart, and the counts would be too small.
   */
  hasMixedEffects = false;
  /**
   * Whether values are met in an image of a state, not in a state that the search has found. Their sets may have another order than
   * the spec would give them.
   */
  isOfImage = false;
  readonly #ofPlace: readonly PlaceImages[];

  /** @param seed of the fingerprints */
  constructor(places: Places, seed: number) {
    this.places = places;
    this.count = places.permutations.count;
    const hasher = new Hasher(seed);
    this.#ofPlace = Array.from(
      { length: places.slots + 1 },
      (_, place) => new PlaceImages(places.table(place).place, hasher, this.count),
    );
  }

  at(place: number): PlaceImages {
    return this.#ofPlace[place] as PlaceImages;
  }

  /** The form of a value. */
  form(place: number, value: number): number {
    const of = this.at(place);
    const known = value < of.formOf.length ? (of.formOf[value] as number) : 0;
    if (known > 0) return known - 1;
    return known < 0 && this.isOfImage ? -known - 1 : this.#meet(place, value);
  }

  /** Whether the spec makes a value as it is here, see `areFound`. */
  isFound(place: number, value: number): boolean {
    return (this.at(place).formOf[value] ?? 0) > 0;
  }

  /** Half of the fingerprint of a value and its place after a permutation; 0 for none. */
  markOf(subject: PlacedValue | null, permutation: number): number {
    if (subject === null) return 0;
    const form = this.form(subject.place, subject.value);
    return this.at(subject.place).lo[form * this.count + permutation] as number;
  }

  /** A value with this form. */
  valueOf(place: number, form: number): number {
    return (this.at(place).valueOf[form] as number) - 1;
  }

  #meet(place: number, id: number): number {
    const of = this.at(place);
    const value = this.places.table(place).value(id);
    const form = of.forms.intern(this.places.inOrder(place, value));
    of.makeRoomForValue(id);
    of.makeRoomForForm(form);
    of.formOf[id] = this.isOfImage ? -form - 1 : form + 1;
    const other = of.valueOf[form] as number;
    if (other === 0) of.valueOf[form] = id + 1;
    if (!this.isOfImage) {
      if (of.isFound[form] === 1 && other !== id + 1) this.#compareOrder(place, other - 1, id);
      of.valueOf[form] = id + 1;
      of.isFound[form] = 1;
    }
    if (of.isKnown[form] === 0) this.#addImages(place, form, value);
    return form;
  }

  /** Computes all images of a form, and those of its images, which are the same ones. */
  #addImages(place: number, form: number, value: unknown): void {
    const { places, count } = this;
    const { permutations } = places;
    const at = permutations.all.map((names) => places.placeAfter(place, names));
    const forms = permutations.all.map((names, index) =>
      index === 0 ? form : this.#image(at[index] as number, places.renamed(place, value, names)),
    );
    for (let first = 0; first < count; first++) {
      const of = this.at(at[first] as number);
      const image = forms[first] as number;
      if (of.isKnown[image] === 1) continue;
      of.isKnown[image] = 1;
      for (let second = 0; second < count; second++) {
        const both = permutations.product(first, second);
        const { lo, hi } = this.at(at[both] as number).forms;
        const next = forms[both] as number;
        of.images[image * count + second] = next;
        of.lo[image * count + second] = lo[next] as number;
        of.hi[image * count + second] = hi[next] as number;
      }
    }
  }

  /** The form of an image. */
  #image(place: number, value: unknown): number {
    const of = this.at(place);
    const form = of.forms.intern(this.places.inOrder(place, value));
    of.makeRoomForForm(form);
    if (of.valueOf[form] === 0) {
      const id = this.places.intern(place, value);
      of.makeRoomForValue(id);
      of.valueOf[form] = id + 1;
      // A value without sets is as the spec would make it.
      const isAsMade = !this.places.hasOtherOrders(place, value);
      if (isAsMade) of.isFound[form] = 1;
      if (of.formOf[id] === 0) of.formOf[id] = isAsMade ? form + 1 : -form - 1;
    }
    return form;
  }

  /**
   * Whether the spec makes all parts of a state as they are here. That is true of a state that the search has found, and of nearly all
   * of its images: then what follows from the image also counts as found. Otherwise two orders of a list that is declared as a set
   * would be missed if one is only found in images.
   */
  areFound({ words, at, length }: Cursor): boolean {
    const { slots } = this.places;
    for (let word = 0; word < length; word++) {
      if (!this.isFound(Math.min(word, slots), words[at + word] as number)) return false;
    }
    return true;
  }

  /** Two values that the search has found have the same form. */
  #compareOrder(place: number, one: number, other: number): void {
    const table = this.places.table(place);
    const declared = [one, other].map((id) => this.places.inOrder(place, table.value(id), true));
    if (!isEqual(declared[0], declared[1])) {
      this.hasMixedEffects = true;
      return;
    }
    throw new AsymmetryError(
      `${placeText(table.place)} has two values that differ only in the order of lists that symmetry declares as sets, so these are not ` +
        `sets, or are not kept in one order:\n  ${encode(table.value(one))}\n  ${encode(table.value(other))}`,
    );
  }
}

/** The name of a table in words: some consist of several, as in `["variable","log"]`. */
function placeText(place: string): string {
  return place.startsWith("[") ? (JSON.parse(place) as readonly string[]).join(" ") : place;
}
