import { encode } from "../values/encode.ts";
import { isEqual } from "../values/equal.ts";
import { hasDrawn } from "../values/chance.ts";
import type { FieldOrders } from "../values/field-orders.ts";
import type { MissingFields } from "../values/missing-fields.ts";
import { attempt, firstDifference, ImpureError, noteCall, ON_IDENTITY, ON_ORDER, Restart } from "../values/purity.ts";
import { callAgain, differenceText } from "../values/second-call.ts";
import { CallSample } from "./call-sample.ts";
import type { CallPath } from "./call-sample.ts";
import type { EqualPlaces } from "./equal-places.ts";
import { ABSENT } from "./pair-map.ts";
import { OrderError, ReadTree } from "./read-tree.ts";
import { SelectionRead } from "./reads.ts";
import type { Read } from "./reads.ts";
import type { Given, Guide, Log, Recorder } from "./recorder.ts";
import { SharingCheck } from "./sharing-check.ts";

/** After so many calls, a function whose results are found in the cache less than half of the time is no longer cached. */
const WORTH_REMEMBERING = 4096;

/** In so many first calls of a function, equal records at two places are noticed: see `EqualPlaces`. */
const PLACES_NOTED = 4096;

export interface TrackedOptions<Kept = unknown> {
  /** The current state for the error if the function is not pure. */
  readonly given?: () => string;
  /** Notes if the result depends on the order of fields, which is an error only if that order varies. */
  readonly orders?: FieldOrders;
  /** Compares two results as they are kept. By default `isEqual`. */
  readonly areSame?: (one: Kept, other: Kept) => boolean;
}

/** One call, with its reads. */
interface Call<R> {
  readonly result: R;
  readonly log: Log;
}

/**
 * A function of a state, whose results are cached by what it reads.
 *
 * The evaluations so far form a tree: each inner node is a read, each edge a key that it returned, each leaf a result. An
 * evaluation walks from the root, and calls the function only if it leaves the tree. So the order of reads may depend on
 * earlier reads, and nothing has to be declared.
 */
export class Tracked<R, Kept = R> {
  readonly name: string;
  readonly #recorder: Recorder;
  readonly #call: () => R;
  readonly #keep: (result: R) => Kept;
  readonly #options: TrackedOptions<Kept>;
  readonly #areSame: (one: Kept, other: Kept) => boolean;
  #tree = new ReadTree();
  /** The different results, and their numbers in the tree. */
  readonly #results: Kept[] = [];
  readonly #numbers = new Map<Kept, number>();
  #readsWhole = false;
  #parts = 0;
  #lastParts = 0;
  /** The number of results from the cache, and the number at which the function is called again to check one. */
  #remembered = 0;
  #lookAt = 1;
  /** The number of evaluations that called the function. */
  #learnt = 0;
  #remembers = true;
  readonly #sample = new CallSample();
  readonly #sharing = new SharingCheck();

  /**
   * @param call calls the function on the view of the current state
   * @param keep converts a result for the cache; its errors are reported as the function's
   */
  constructor(
    name: string,
    recorder: Recorder,
    call: () => R,
    keep: (result: R) => Kept,
    options: TrackedOptions<Kept> = {},
  ) {
    this.name = name;
    this.#recorder = recorder;
    this.#call = call;
    this.#keep = keep;
    this.#options = options;
    this.#areSame = options.areSame ?? isEqual;
  }

  /** Whether lists must be read as a whole, since a predicate turned out to have side effects. */
  get readsWhole(): boolean {
    return this.#readsWhole;
  }

  /**
   * The parts of a state that any evaluation so far has read, see `partOf`. Two states that agree in all of these have
   * the same result, since the same reads return the same values.
   */
  get parts(): number {
    return this.#parts;
  }

  /** The parts that the last evaluation has read. A state that agrees with its state in these has the same result. */
  get lastParts(): number {
    return this.#lastParts;
  }

  evaluate(): Kept {
    const tree = this.#tree;
    const number = tree.find();
    if (number === ABSENT) return this.#learn();
    this.#lastParts = tree.partsFound;
    const result = this.#results[number] as Kept;
    if (++this.#remembered === this.#lookAt) this.#lookAgain(result);
    return result;
  }

  /** Calls the function, often twice, and adds its reads to the tree. */
  #learn(): Kept {
    this.#learnt++;
    for (;;) {
      try {
        const { places, missingFields } = this.#recorder;
        const notesPlaces =
          missingFields !== null && this.#learnt <= PLACES_NOTED && !missingFields.dependsOnSharing(this.name);
        const begun = notesPlaces ? performance.now() : 0;
        const first = this.#run(this.#remembers ? this.#tree.guide() : null, "kept", notesPlaces ? "noted" : "ignored");
        const { isShared } = places;
        this.#lastParts = this.#recorder.parts;
        this.#parts |= this.#lastParts;
        const path = pathOf(first, this.#lastParts);
        this.#sample.count(path);
        if (this.#sample.isTwice) this.#compare(first);
        if (this.#sample.isWatched && this.#recorder.isWorthWatching) this.#watch(first);
        if (notesPlaces && isShared) this.#checkSharing(missingFields, first, path, performance.now() - begun);
        const result = attempt(this.name, [], () => this.#keep(first.result));
        if (this.#remembers) this.#insert(first.log, result);
        return result;
      } catch (error) {
        if (!(error instanceof Restart) || this.#readsWhole) throw error;
        this.#readsWhole = true;
        this.#forget();
      }
    }
  }

  #run(guide: Guide | null, given: Given, places?: EqualPlaces["mode"]): Call<R> {
    noteCall(this.name);
    try {
      return attempt(this.name, [], () => this.#recorder.record(this.name, this.#call, guide, given, places));
    } catch (error) {
      // It may have failed on a part that a reduction has changed, since no function had read that.
      if (!(error instanceof Restart)) this.#parts |= this.#recorder.parts;
      if (error instanceof ImpureError && error.input === "") throw this.#impure(error.what);
      throw error;
    }
  }

  /**
   * Calls the function again to see which missing fields it reads, see `MissingFields`. Unlike in `#compare`, its predicates get copies
   * too, instead of answering from their caches. So this also shows if they compare by identity.
   */
  #watch(first: Call<R>): void {
    const differs = (given: Given): boolean => {
      const { result } = attempt(this.name, [], () => this.#recorder.record(this.name, this.#call, null, given));
      return !isEqual(result, first.result);
    };
    try {
      // The views that watch could be the reason.
      if (differs("watched") && differs("same")) this.#recorder.missingFields?.onIdentity(this.name);
    } catch {
      // Some functions can't take these views, such as structuredClone. The other calls show the errors that count.
    }
  }

  /** Calls the function again, with an object for each place. */
  #checkSharing(notes: MissingFields, first: Call<R>, path: CallPath, usualMs: number): void {
    // A search by several threads fails with this name if the call never returns.
    noteCall(`${this.name}, in an extra call in which equal records at two places are not ===,`);
    const separated = (): R => this.#recorder.record(this.name, this.#call, null, "kept", "separated").result;
    notes.inExtraCall = this.name;
    const isDependent = this.#sharing.differs(path, usualMs, () =>
      isEqual(attempt(this.name, [], separated), first.result),
    );
    notes.inExtraCall = null;
    this.#recorder.end();
    noteCall(this.name);
    if (isDependent) notes.onSharing(this.name);
  }

  /** Calls the function again. @throws ImpureError if it behaves differently */
  #compare(first: Call<R>): void {
    const guide = new LogGuide(first.log, this.#recorder);
    const second = callAgain(
      () => this.#runGuided(guide),
      (call) => areSameCalls(first, call),
    );
    // Without the guide, predicates and projections are called again, so their side effects make a difference.
    const again = (): Call<R> => (guide.mayHaveMisled ? this.#runGuided(guide) : this.#run(null, "reverse"));
    const isSame = isEqual(first.result, second.result);
    // The copy is the reason for a difference only if it makes the same difference again.
    if (
      !(isSame && areSameReads(first.log, second.log)) &&
      (hasDrawn() || !areSameCalls(again(), second) || !areSameCalls(this.#run(null, "kept"), first))
    ) {
      throw this.#impure(
        isSame
          ? "two calls read different things"
          : `${differenceText()}: ${this.#difference(first.result, second.result)}`,
      );
    }
    // The function may read less if it sees that two objects are the same. But answers from the guide may hide another result.
    if (isSame && !guide.mayHaveMisled) return;
    const error = isSame
      ? this.#hiddenOrder(first)
      : this.#onCopy(first, guide.mayHaveMisled ? this.#run(null, "reverse") : second);
    if (error === null) return;
    if (!error.what.startsWith(ON_ORDER) || this.#options.orders === undefined) throw error;
    this.#options.orders.noteDependence(error);
  }

  /** Calls the function with reversed copies. If wrong answers from the guide may have made it throw, it gets the real ones. */
  #runGuided(guide: LogGuide): Call<R> {
    try {
      return this.#run(guide.fromStart(), "reverse");
    } catch (error) {
      if (!guide.mayHaveMisled || error instanceof Restart) throw error;
      return this.#run(null, "reverse");
    }
  }

  /** The error for a call with reversed copies, or null if it has the same result. */
  #onCopy(first: Call<R>, reversed: Call<R>): ImpureError | null {
    if (isEqual(first.result, reversed.result)) return null;
    const isOnOrder = isEqual(this.#run(null, "same").result, first.result);
    return this.#impure(`${isOnOrder ? ON_ORDER : ON_IDENTITY}: ${this.#difference(first.result, reversed.result)}`);
  }

  /** The error for a dependence on the order of fields that the cached answers of predicates have hidden, or null. */
  #hiddenOrder(first: Call<R>): ImpureError | null {
    try {
      const error = this.#onCopy(first, this.#run(null, "reverse"));
      return error?.what.startsWith(ON_ORDER) === true ? error : null;
    } catch {
      // A predicate that compares by identity may find nothing among copies. That is only worth a warning, see `#watch`.
      return null;
    }
  }

  /**
   * Calls the function again, and checks that it still gives the cached result. Happens each time the number of cached results
   * has doubled.
   */
  #lookAgain(remembered: Kept): void {
    if (this.#recorder.isContradicted) return;
    this.#lookAt *= 2;
    const { result } = this.#run(null, "kept");
    const kept = attempt(this.name, [], () => this.#keep(result));
    if (this.#areSame(kept, remembered)) return;
    this.#recorder.isContradicted = true;
    throw this.#impure(`it depends on more than the state: now ${encode(result)}, and before something else`);
  }

  #difference(first: R, second: R): string {
    return attempt(this.name, [], () => firstDifference(encode(first), encode(second)));
  }

  #impure(what: string): ImpureError {
    return new ImpureError(this.name, what, this.#options.given?.() ?? "");
  }

  #forget(): void {
    // `#parts` stays, since results depend on what the dropped evaluations read.
    this.#tree = new ReadTree();
    this.#results.length = 0;
    this.#numbers.clear();
  }

  #insert(log: Log, result: Kept): void {
    const number = this.#numberOf(result);
    try {
      const known = this.#tree.add(log, number);
      const isOther = known !== ABSENT && known !== number && !this.#areSame(this.#results[known] as Kept, result);
      if (isOther) this.#rejectOrder();
    } catch (error) {
      if (error instanceof OrderError) this.#rejectOrder();
      throw error;
    }
    if (this.#learnt >= WORTH_REMEMBERING && this.#remembered < this.#learnt) {
      this.#remembers = false;
      this.#forget();
    }
  }

  #numberOf(result: Kept): number {
    const known = this.#numbers.get(result);
    if (known !== undefined) return known;
    const number = this.#results.push(result) - 1;
    this.#numbers.set(result, number);
    return number;
  }

  #rejectOrder(): never {
    throw this.#impure("it does something else after the same answers");
  }
}

/**
 * Expects the reads of an earlier run, in order, so that predicates and projections answer as they did there. Once a run has got a copy,
 * it may loop over the fields in another order, and ask other questions.
 */
class LogGuide implements Guide {
  /** Whether a predicate got the earlier answers after that. */
  mayHaveMisled = false;
  readonly #log: Log;
  readonly #recorder: Recorder;
  #next = 0;

  constructor(log: Log, recorder: Recorder) {
    this.#log = log;
    this.#recorder = recorder;
  }

  /** Call it before each run. */
  fromStart(): this {
    this.#next = 0;
    return this;
  }

  expected(): Read | null {
    const read = this.#log[this.#next]?.read ?? null;
    if (!this.#recorder.hasLent) return read;
    // A projection would keep another one's results for the whole search.
    if (!(read instanceof SelectionRead)) return null;
    this.mayHaveMisled = true;
    return read;
  }

  follow(): void {
    this.#next++;
  }
}

/** What tells the branches of a function apart: its reads, and true or false, or the variables that an action changes. */
function pathOf({ result, log }: Call<unknown>, parts: number): CallPath {
  if (Array.isArray(result)) return `${parts} ${log.length} ${formOf(result)}`;
  // A text would take longer than many properties do.
  return (log.length * 2 + (result === true ? 1 : 0)) * 2 ** 32 + parts;
}

function formOf(result: readonly unknown[]): string {
  const forms = result.map((way: unknown) => (typeof way === "object" && way !== null ? Object.keys(way).join() : ""));
  return forms.length === 1 ? (forms[0] as string) : [...new Set(forms)].join(" ");
}

function areSameCalls(first: Call<unknown>, second: Call<unknown>): boolean {
  return isEqual(first.result, second.result) && areSameReads(first.log, second.log);
}

function areSameReads(first: Log, second: Log): boolean {
  return (
    first.length === second.length &&
    first.every(({ read, key }, index) => {
      const other = second[index];
      return other !== undefined && other.key === key && other.read.asksAs(read);
    })
  );
}
