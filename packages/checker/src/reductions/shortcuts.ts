/** The reductions that keep all verdicts, but not the shortest traces. */

import type { ClusterSystem } from "../cluster/system.ts";
import type { StatePredicate } from "../engine/system.ts";
import { CoveredStates } from "./covered-states.ts";
import { EquivalentLocals } from "./equivalent-locals.ts";
import { reasonAgainstCovering, reasonAgainstMerging, reasonAgainstPausing } from "./obstacles.ts";
import { reasonAgainstRestarts, Restarts } from "./restarts.ts";
import { UnreadHistories } from "./unread-histories.ts";

const RESTARTS = "immediate restarts";
const COVERED = "covered states";
const UNREAD = "unread histories";
const EQUIVALENT = "equivalent local states";

/** For the report of a cluster whose dead messages have to stay. */
export const OFF_WITH_DEAD_MESSAGES: string = `${RESTARTS}, ${COVERED}, ${UNREAD} and ${EQUIVALENT}: they need the removal of dead messages`;

export class Shortcuts {
  /** Null if restarts can't be immediate, or no node restarts. */
  restarts: Restarts | null;
  /** Null if all states have to be expanded. */
  readonly covered: CoveredStates | null;
  readonly unread: UnreadHistories;
  /** Null if local states can't count as one. */
  readonly equivalents: EquivalentLocals | null;
  /** Why restarts are not immediate. */
  #without: readonly string[];
  /** Why others are off from the beginning. */
  readonly #unsound: readonly string[];

  /** @param isSymmetric whether states that differ only in names count as one */
  constructor(system: ClusterSystem, isSymmetric = false) {
    const reason = reasonAgainstRestarts(system);
    this.restarts = reason === null ? new Restarts(system) : null;
    this.#without = said(RESTARTS, reason);
    const againstCovering = reasonAgainstCovering(system);
    this.covered = againstCovering === null ? new CoveredStates(system) : null;
    this.unread = new UnreadHistories(system);
    const againstMerging = isSymmetric ? "symmetry is used" : reasonAgainstMerging(system);
    const isAfterRestart = (node: number, local: number): boolean => this.restarts?.leadsTo(node, local) === true;
    this.equivalents = againstMerging === null ? new EquivalentLocals(system, isAfterRestart) : null;
    this.#unsound = [
      ...said(COVERED, againstCovering),
      ...said(UNREAD, reasonAgainstPausing(system)),
      ...said(EQUIVALENT, againstMerging),
    ];
  }

  /** Whether a property has read late in the search what does not count there. */
  get wereMisread(): boolean {
    const { unread, equivalents } = this;
    return unread.wereRead || (equivalents?.areFound === true && equivalents.areRead);
  }

  get on(): readonly string[] {
    return [
      ...(this.restarts === null ? [] : [RESTARTS]),
      ...(this.covered === null ? [] : [COVERED]),
      ...(this.unread.areFound ? [UNREAD] : []),
      ...(this.equivalents?.areFound === true ? [EQUIVALENT] : []),
    ];
  }

  get off(): readonly string[] {
    const read = this.equivalents?.areRead === true ? said(EQUIVALENT, "a property reads nodes") : [];
    return [...this.#without, ...this.#unsound, ...read];
  }

  /** Begins a search. @param always the properties to evaluate in the states that are left out */
  begin(always: readonly StatePredicate[]): void {
    this.restarts?.begin(always);
    this.covered?.begin();
    this.unread.begin();
  }

  /** Gives up what has turned out to be unsound. @returns whether there was such a reduction */
  giveUp({ refines }: ClusterSystem): boolean {
    const { restarts } = this;
    if (restarts === null) return false;
    const reader = refines.find(({ parts }) => (parts & restarts.parts) !== 0);
    if (reader === undefined && !restarts.isRefuted) return false;
    const what = reader?.name ?? "a property or an observer";
    this.#without = [`${RESTARTS}: ${what} depends on whether nodes are down`];
    this.restarts = null;
    return true;
  }
}

function said(reduction: string, reason: string | null): readonly string[] {
  return reason === null || reason === "" ? [] : [`${reduction}: ${reason}`];
}
