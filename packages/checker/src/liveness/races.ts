/**
 * Strongly fair timers of a synchronous cluster. Such a timer has to fire if it is due again and again. That it is the next one is not
 * enough: a crash or a message may end it each time before its length has passed.
 *
 * Time passes within transitions, so the moment at which a timer is due is usually not a state. A run in which it never fires
 * therefore has to avoid transitions, and not states as with other tasks.
 */

import { NO_TASK } from "../engine/system.ts";
import type { Race } from "../engine/system.ts";
import { WordList } from "./word-list.ts";

export const NO_RACE: Race = { due: [], winner: NO_TASK };

export function isSameRace(one: Race, other: Race): boolean {
  return keyOf(one) === keyOf(other);
}

function keyOf({ due, winner }: Race): string {
  return `${winner} ${due.join()}`;
}

/** The race of each transition. Without strongly fair timers there is none, and this takes no memory. */
export class Races {
  /** By transition, up to the last one with a race: its place in `#races`. */
  readonly #places = new WordList();
  readonly #races: Race[] = [NO_RACE];
  readonly #known = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#places.length === 0;
  }

  /** Transitions have to be added in order. */
  add(transition: number, race: Race): void {
    if (race.due.length === 0) return;
    const key = keyOf(race);
    const place = this.#known.get(key) ?? this.#races.push(race) - 1;
    this.#known.set(key, place);
    while (this.#places.length < transition) this.#places.push(0);
    this.#places.push(place);
  }

  of(transition: number): Race {
    return transition < this.#places.length ? (this.#races[this.#places.words[transition] as number] as Race) : NO_RACE;
  }
}
