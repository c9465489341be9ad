/** The faults that may still happen: the remaining finite budgets and the current partition, together one value of a state. */

import { ABSENT } from "../engine/pair-map.ts";
import { IdMap } from "../engine/id-map.ts";
import { Table } from "../engine/table.ts";
import type { Hasher } from "../values/hash.ts";
import { networkOf } from "./cluster.ts";
import type { Budget, Cluster } from "./cluster.ts";

/** One budget: how often one kind of event may happen in a run. */
export interface BudgetLine {
  readonly name: string;
  readonly budget: Budget;
  /** By conditions: the conditions after one use, plus one; 0 if nothing is left. */
  readonly spent: IdMap;
}

/** States contain only whole numbers, so a time with a half is a text, such as "1.5". */
export type Time = number | string;

/**
 * By node: the time until each of its running timers fires. Of those that were running when the cluster became synchronous, only the
 * longest possible time is known.
 */
export type TimeLeft = { readonly [node: string]: { readonly [timer: string]: Time | { readonly atMost: Time } } };

/** The conditions of one state: remaining budgets and partition. */
export type Conditions = {
  /** The rest of each finite budget. */
  readonly left: { readonly [budget: string]: number };
  /** The nodes on the first node's side of the partition, or null if there is none. */
  readonly side: readonly string[] | null;
  /** Null until the cluster is synchronous. Absent if it never is. */
  readonly timeLeft?: TimeLeft | null;
};

/** Interned conditions, and their successors. */
export class ConditionsTable {
  readonly table: Table<Conditions>;
  readonly initial: number;
  readonly #lines: ReadonlyMap<string, BudgetLine>;
  readonly #cuts: (readonly boolean[] | null)[] = [];
  readonly #withSides: Map<readonly string[] | null, number>[] = [];
  readonly #nodes: readonly string[];
  /** By node: whether it may crash. */
  readonly #mayCrash: readonly boolean[];

  constructor(options: Cluster["options"], hasher: Hasher) {
    this.table = new Table("conditions", hasher);
    const { duplication, loss } = networkOf(options);
    const { crashStop = 0, crashRecovery = 0, mayCrash, partitions = 0 } = options.faults ?? {};
    const budgets: { readonly [name: string]: Budget } = {
      duplication,
      loss,
      ...timeoutBudgets(options.timeouts ?? "unlimited"),
      crashStop,
      crashRecovery,
      partitions,
    };
    const lines = Object.entries(budgets).map(([name, budget]): BudgetLine => ({ name, budget, spent: new IdMap() }));
    this.#lines = new Map(lines.map((line) => [line.name, line]));
    this.#nodes = Object.keys(options.nodes);
    this.#mayCrash = this.#nodes.map((node) => mayCrash?.includes(node) ?? true);
    const finite = lines.flatMap(({ name, budget }) => (budget === "unlimited" ? [] : [[name, budget] as const]));
    const clocks = options.synchrony === undefined ? {} : { timeLeft: null };
    this.initial = this.table.intern({ left: Object.fromEntries(finite), side: null, ...clocks });
  }

  /** The budget for `name`; without one, the event never happens. */
  line(name: string): BudgetLine {
    return this.#lines.get(name) ?? { name, budget: 0, spent: new IdMap() };
  }

  /** The budget for `timer`: its own, or the common one of all timers. */
  timeoutLine(timer: string): BudgetLine {
    return this.#lines.get(ALL_TIMEOUTS) ?? this.line(timeoutBudget(timer));
  }

  /** The budget for crashes of a node. */
  crashLine(name: "crashStop" | "crashRecovery", node: number): BudgetLine {
    return this.#mayCrash[node] === true ? this.line(name) : NEVER;
  }

  /** Whether `spend` would find something left. */
  isLeft(conditions: number, { name, budget }: BudgetLine): boolean {
    return budget === "unlimited" || (this.table.value(conditions).left[name] ?? 0) > 0;
  }

  /** The conditions after one use of a budget in `conditions`, or ABSENT if nothing is left of it. */
  spend(conditions: number, { name, budget, spent }: BudgetLine): number {
    if (budget === "unlimited") return conditions;
    if (budget === 0) return ABSENT;
    const known = spent.get(conditions);
    if (known !== ABSENT) return known === 0 ? ABSENT : known - 1;
    const now = this.table.value(conditions);
    const units = now.left[name] ?? 0;
    const next = units === 0 ? ABSENT : this.table.intern({ ...now, left: { ...now.left, [name]: units - 1 } });
    spent.set(conditions, next + 1);
    return next;
  }

  /** The conditions with another partition, or with none. It is remembered by the list's identity, see `Sides`. */
  withSide(conditions: number, side: readonly string[] | null): number {
    const bySide = (this.#withSides[conditions] ??= new Map<typeof side, number>());
    const known = bySide.get(side);
    if (known !== undefined) return known;
    const next = this.table.intern({ ...this.table.value(conditions), side });
    bySide.set(side, next);
    return next;
  }

  withTimeLeft(conditions: number, timeLeft: TimeLeft): number {
    const before = this.table.value(conditions);
    return this.table.intern({ ...before, timeLeft }, before);
  }

  /** By node: whether it is on the first node's side of the partition; null if there is none. */
  cut(conditions: number): readonly boolean[] | null {
    const known = this.#cuts[conditions];
    if (known !== undefined) return known;
    const { side } = this.table.value(conditions);
    const cut = side === null ? null : this.#nodes.map((node) => side.includes(node));
    this.#cuts[conditions] = cut;
    return cut;
  }
}

/** The budget for what can't happen. */
const NEVER: BudgetLine = { name: "never", budget: 0, spent: new IdMap() };

/** The common budget of all timers that have none of their own. */
const ALL_TIMEOUTS = "timeouts";

function timeoutBudget(timer: string): string {
  return `timeout ${timer}`;
}

function timeoutBudgets(timeouts: NonNullable<Cluster["options"]["timeouts"]>): { readonly [name: string]: Budget } {
  if (typeof timeouts !== "object") return { [ALL_TIMEOUTS]: timeouts };
  return Object.fromEntries(Object.entries(timeouts).map(([timer, budget]) => [timeoutBudget(timer), budget ?? 0]));
}
