import { ABSENT } from "../engine/pair-map.ts";
import type { BudgetLine, ConditionsTable } from "./budgets.ts";
import type { Clients } from "./clients.ts";
import type { NodeOptions } from "./options.ts";
import type { ClusterLayout } from "./successors.ts";

/** Tells whether anything but deliveries can happen, in a cluster without links, partitions, forgeries or `duringSend`. */
export class OtherSteps {
  readonly #layout: ClusterLayout;
  readonly #conditions: ConditionsTable;
  readonly #options: NodeOptions;
  readonly #clients: Clients;
  /** The budgets for losses and duplicates, if there are any. */
  readonly #faults: readonly BudgetLine[];

  constructor(layout: ClusterLayout, conditions: ConditionsTable, options: NodeOptions, clients: Clients) {
    this.#layout = layout;
    this.#conditions = conditions;
    this.#options = options;
    this.#clients = clients;
    this.#faults = [conditions.line("loss"), conditions.line("duplication")].filter(({ budget }) => budget !== 0);
  }

  /** Whether it may be asked now. Otherwise it would add actions before the general code does, and so change their order in reports. */
  get areKnown(): boolean {
    return this.#options.hasSeenAll;
  }

  /** False if no state has any, with the local states that are known so far. */
  get mayExist(): boolean {
    return this.#faults.length > 0 || this.#options.active.length > 0 || this.#clients.counts.length > 0;
  }

  /** Whether the state at `at` may have one. */
  areIn(words: Int32Array, at: number): boolean {
    const conditions = words[at + this.#layout.conditionsAt] as number;
    const faults = this.#faults;
    for (let index = 0; index < faults.length; index++) {
      if (this.#conditions.spend(conditions, faults[index] as BudgetLine) !== ABSENT) return true;
    }
    const active = this.#options.activeIn(conditions);
    for (let index = 0; index < active.length; index++) {
      const node = active[index] as number;
      if (this.#options.of(node, words[at + node] as number, conditions).length > 0) return true;
    }
    const clients = this.#clients;
    for (let client = 0; client < clients.counts.length; client++) {
      if (clients.next(client, words[at + this.#layout.clientAt + client] as number) !== ABSENT) return true;
    }
    return false;
  }
}
