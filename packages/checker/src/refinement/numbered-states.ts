import { EverySuccessor } from "../engine/every-successor.ts";
import { IdMap } from "../engine/id-map.ts";
import type { Notes } from "../engine/notes.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { EMPTY_TUPLE, Tuples } from "../engine/tuples.ts";
import type { Sink } from "../engine/system.ts";
import type { KeptState } from "../trace/trace.ts";

/** The states that a system has emitted. Each different one has a number, counted from 0, and is kept. */
export class NumberedStates extends EverySuccessor {
  readonly #tuples = new Tuples();
  /** By the tuple of a state's words: its number. The elements of sets are in ascending order, so equal states have equal words. */
  readonly #numbers = new IdMap();
  readonly #states: KeptState[] = [];
  /** The numbers of the states in the present call of `collected`. */
  #emitted: number[] = [];

  state(number: number): KeptState {
    return this.#states[number] as KeptState;
  }

  /** The numbers of all states that `emit` emits, in their order. */
  collected(emit: (sink: Sink) => void): readonly number[] {
    this.#emitted = [];
    emit(this);
    return this.#emitted;
  }

  emit(length: number, lo: number, hi: number, _notes: Notes, _action: number, _detail: number): boolean {
    let tuple = EMPTY_TUPLE;
    for (let word = 0; word < length; word++) tuple = this.#tuples.extend(tuple, this.words[word] as number);
    let number = this.#numbers.get(tuple);
    if (number === ABSENT) {
      number = this.#states.push({ words: this.words.slice(0, length), at: 0, length, lo, hi }) - 1;
      this.#numbers.set(tuple, number);
    }
    this.#emitted.push(number);
    return true;
  }
}
