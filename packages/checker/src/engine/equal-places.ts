/**
 * Equal records are one object to a function, also if they are at two places of a state, such as two keys of a variable. So `a === b`
 * is true for them, and a property of pairs that skips `a === b` skips the very pairs that may break it. This finds such records, and
 * gives each place an object of its own for a call that shows whether that matters.
 */
export class EqualPlaces {
  /** What happens with the values of the running call. */
  mode: "ignored" | "noted" | "separated" = "ignored";
  /** Whether that call has got one object at two places. */
  isShared = false;
  /** For each object of that call, what each of its places has got. */
  readonly #given = new Map<object, Map<number, object>>();

  begin(mode: EqualPlaces["mode"]): void {
    this.mode = mode;
    this.isShared = false;
    // Clearing allocates memory even if it is empty.
    if (this.#given.size > 0) this.#given.clear();
  }

  /** What the function gets for the value at a place. */
  at<T>(place: number, value: T): T {
    if (this.mode === "ignored" || typeof value !== "object" || value === null || value instanceof Uint8Array)
      return value;
    const places = this.#given.get(value) ?? new Map<number, object>();
    const known = places.get(place);
    if (known !== undefined) return known as T;
    const isFirst = places.size === 0;
    this.isShared ||= !isFirst;
    const given =
      isFirst || this.mode === "noted" ? value : Object.freeze(Array.isArray(value) ? [...value] : { ...value });
    this.#given.set(value, places.set(place, given));
    return given as T;
  }
}
