/**
 * Pauses the observers whose histories only `sometimes` properties have read. Once these are reached, such a history can't change any
 * verdict, and only multiplies states: for instance, a list of the nodes that have crashed.
 */

import { liarsOf } from "../cluster/cluster.ts";
import type { ObserverSlot } from "../cluster/histories.ts";
import type { ClusterSystem } from "../cluster/system.ts";
import { partOf } from "../engine/reads.ts";
import { partsRead } from "./lasting-properties.ts";
import { reasonAgainstPausing } from "./obstacles.ts";

/** The names of the observers on which nothing in a search has depended so far, apart from the number of states. */
export function unreadIn(system: ClusterSystem): readonly string[] {
  const { observers, historyAt, sometimes, quiescent, runs, options } = system;
  // For quiescent properties and those of runs, a step that changes only a history differs from one that changes nothing.
  if (quiescent.length + runs.length > 0) return [];
  // Histories decide which messages can be forged. And a constraint may need one later, to bound the search.
  if (liarsOf(options).length > 0 || options.constraint !== undefined) return [];
  const read = sometimes.reduce((all, { parts }) => all | parts, partsRead(system));
  return observers.flatMap(({ name }, index) => ((read & partOf(historyAt + index)) === 0 ? [name] : []));
}

export class UnreadHistories {
  readonly #system: ClusterSystem;
  /** The paused observers, and the parts of a state that contain their histories. */
  #paused: readonly number[] = [];
  #parts = 0;

  constructor(system: ClusterSystem) {
    this.#system = system;
  }

  get areFound(): boolean {
    return this.#paused.length > 0;
  }

  /** Whether a property has read one of them since. It may have missed a violation, or found one that does not exist. */
  get wereRead(): boolean {
    return (partsRead(this.#system) & this.#parts) !== 0;
  }

  /** Begins a search. Until `end`, the paused observers see no events. */
  begin(): void {
    const { observers, historyAt, histories } = this.#system;
    if (reasonAgainstPausing(this.#system) !== null) return;
    const read = partsRead(this.#system);
    // A history with one value multiplies no states.
    const isUseless = ({ table }: ObserverSlot, index: number): boolean =>
      table.size > 1 && (read & partOf(historyAt + index)) === 0;
    this.#paused = observers.flatMap((observer, index) => (isUseless(observer, index) ? [index] : []));
    this.#parts = this.#paused.reduce((parts, index) => parts | partOf(historyAt + index), 0);
    histories.pause(this.#paused);
  }

  end(): void {
    this.#system.histories.pause([]);
  }
}
