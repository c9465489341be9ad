/** The parts of a state, as the spec's functions see them. Each part records that it was read. */

import type { Cursor } from "./frontier.ts";
import { lateList } from "./named.ts";
import type { OwnFields } from "./named.ts";
import { isPlainPredicate } from "./plain-predicate.ts";
import type { Tuples } from "./tuples.ts";
import { SelectionRead } from "./reads.ts";
import type { Recorder } from "./recorder.ts";

/** The common part of one function's views. */
export interface ViewContext {
  readonly recorder: Recorder;
  readonly cursor: Cursor;
  /** Whether lists are read as a whole, since a predicate turned out to have side effects. */
  readsWhole(): boolean;
}

/** The values of one place as functions receive them. Finds them by id, which is faster than by object. */
export class GivenValues<T> {
  readonly #recorder: Recorder;
  readonly #give: (id: number) => T;
  readonly #kept: (T | undefined)[] = [];

  constructor(recorder: Recorder, give: (id: number) => T) {
    this.#recorder = recorder;
    this.#give = give;
  }

  value(id: number): T {
    if (!this.#recorder.givesKept) return this.#give(id);
    const kept = this.#kept[id];
    if (kept !== undefined) return kept;
    while (this.#kept.length < id) this.#kept.push(undefined);
    return (this.#kept[id] = this.#give(id));
  }
}

/** Returns the same object throughout an evaluation, and a new one in the next. */
export function perEvaluation<T>(recorder: Recorder, make: () => T): () => T {
  let evaluation = -1;
  let made: T | undefined;
  return () => {
    if (evaluation !== recorder.evaluation) {
      evaluation = recorder.evaluation;
      made = make();
    }
    return made as T;
  };
}

/** The elements of the bag that belong to one set or network. */
export interface Bag<T> {
  readonly name: string;
  /** The word at which the bag begins. */
  readonly at: number;
  readonly tuples: Tuples;
  belongs(element: number): boolean;
  /** The element as the function receives it. */
  value(element: number): T;
  encoding(element: number): string;
}

/**
 * Elements of the bag as a list, in the order of their encodings.
 *
 * A predicate without side effects is called only once for each element, and the read is the selection. Otherwise the read is
 * the whole list.
 */
export function bagList<T>(context: ViewContext, bag: Bag<T>, own?: OwnFields): readonly T[] {
  const { cursor, recorder } = context;
  const select = (satisfies: (element: number) => boolean): readonly T[] => {
    const belongsAndSatisfies = (element: number): boolean => bag.belongs(element) && satisfies(element);
    const tuple = recorder.take(new SelectionRead(bag.name, cursor, bag.at, bag.tuples, belongsAndSatisfies));
    const elements = bag.tuples.sorted(tuple, (a, b) => (bag.encoding(a) < bag.encoding(b) ? -1 : 1));
    return elements.map((element) => bag.value(element));
  };
  return lateList({
    name: bag.name,
    own,
    read: () => select(() => true),
    select: (predicate, satisfied) => {
      if (context.readsWhole() || !isPlainPredicate<T>(predicate)) return null;
      const sample = recorder.sampleOf(bag.name, predicate);
      return select((element) => {
        const answer = recorder.ask(predicate, bag.value(element));
        if (sample?.isWatched(element) === true) recorder.watch(predicate, bag.value(element));
        return answer === satisfied;
      });
    },
  });
}
