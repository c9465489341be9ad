/** A node's options: everything it can do in a local state except receive messages and requests. */

import { ABSENT } from "../engine/pair-map.ts";
import { grown } from "../engine/table.ts";
import type { Table } from "../engine/table.ts";
import type { ClusterActions } from "./actions.ts";
import type { BudgetLine, ConditionsTable } from "./budgets.ts";
import type { Persistence } from "./cluster.ts";
import type { Happening, Local } from "./local.ts";
import type { Outcomes } from "./outcomes.ts";

/** The number of options that half a word has bits for. The other half holds a second bit for each option. */
export const OPTION_BITS = 16;

/** Something that a node can do in a local state if the budget allows it. */
interface Choice {
  readonly happening: number;
  readonly action: number;
  /** The budget that it uses, if any. */
  readonly budget: BudgetLine | null;
}

/** A choice whose budget is not used up in the current conditions. */
export interface Option {
  readonly happening: number;
  readonly action: number;
  readonly detail: number;
  /** The conditions after it. */
  readonly conditions: number;
  /** Its bit among all nodes' options; 0 if there are more options than bits. */
  readonly bit: number;
}

const NO_OPTIONS: readonly Option[] = [];

/** A node's choices, and by conditions the options among them. */
interface ChoiceList {
  readonly choices: readonly Choice[];
  readonly paidFor: (readonly Option[])[];
}

/**
 * Caches the options of one node. Thousands of its local states have the same few choices, so each local state stores only the
 * number of its list.
 */
class OptionsOfNode {
  readonly #lists: ChoiceList[] = [];
  readonly #numbers = new Map<string, number>();
  /** By local state: the number of its list. */
  #listOf: Int32Array = new Int32Array(64);
  /** The number of local states seen so far. */
  size = 0;
  /** The budgets of all its choices so far; null for a choice that needs none. */
  readonly budgets = new Set<BudgetLine | null>();

  push(choices: readonly Choice[]): void {
    for (const { budget } of choices) this.budgets.add(budget);
    const local = this.size++;
    if (local === this.#listOf.length) this.#listOf = grown(this.#listOf);
    const key = choices.map(({ happening }) => happening).join();
    const number = this.#numbers.get(key) ?? this.#lists.push({ choices, paidFor: [] }) - 1;
    this.#numbers.set(key, number);
    this.#listOf[local] = number;
  }

  listOf(local: number): ChoiceList {
    return this.#lists[this.#listOf[local] as number] as ChoiceList;
  }
}

/** Caches the options of each node in each local state. */
export class NodeOptions {
  readonly #outcomes: Outcomes;
  readonly #actions: ClusterActions;
  readonly #conditions: ConditionsTable;
  readonly #isGrouped: boolean;
  readonly #crashesDuringFlush: boolean;
  readonly #nodes: readonly OptionsOfNode[];
  /** The number of bits for each node. */
  readonly #width: number;
  /** The nodes with an option in any local state seen so far, in ascending order. */
  #active: readonly number[] = [];
  /** By conditions, see `activeIn`. */
  #activeIn: (readonly number[])[] = [];
  /** The number of outcomes when local states were last looked for. Each new one, after the first, has an outcome. */
  #seen = 0;
  /** By timer. */
  readonly #timeouts = new Map<string, Choice | null>();

  /** @param persistence whether one flush may write several steps */
  constructor(
    outcomes: Outcomes,
    actions: ClusterActions,
    conditions: ConditionsTable,
    persistence?: Persistence,
    crashesDuringFlush = false,
  ) {
    this.#crashesDuringFlush = crashesDuringFlush;
    this.#isGrouped = persistence === "group-commit";
    this.#outcomes = outcomes;
    this.#actions = actions;
    this.#conditions = conditions;
    this.#nodes = outcomes.locals.map(() => new OptionsOfNode());
    this.#width = Math.floor(OPTION_BITS / this.#nodes.length);
  }

  /** Whether `active` has seen all local states. It adds the actions of new ones. */
  get hasSeenAll(): boolean {
    return this.#outcomes.events.length === this.#seen;
  }

  /** The nodes that may have options in the local states seen so far; all others have none. */
  get active(): readonly number[] {
    const { locals, events } = this.#outcomes;
    if (events.length !== this.#seen) {
      this.#seen = events.length;
      for (let node = 0; node < locals.length; node++) this.#look(node);
    }
    return this.#active;
  }

  /** Those among them for which these conditions have a budget left. Deep in a search, often none is left. */
  activeIn(conditions: number): readonly number[] {
    const { active } = this;
    return this.#activeIn[conditions] ?? this.#withBudget(active, conditions);
  }

  #withBudget(nodes: readonly number[], conditions: number): readonly number[] {
    const isLeft = (budget: BudgetLine | null): boolean =>
      budget === null || this.#conditions.isLeft(conditions, budget);
    return (this.#activeIn[conditions] = nodes.filter((node) =>
      [...(this.#nodes[node] as OptionsOfNode).budgets].some(isLeft),
    ));
  }

  /** A node's options in a local state that `active` has seen, as far as budgets allow them. */
  of(node: number, local: number, conditions: number): readonly Option[] {
    const list = (this.#nodes[node] as OptionsOfNode).listOf(local);
    return list.paidFor[conditions] ?? this.#payFor(node, list, conditions);
  }

  /** The bits of all options that a node may have. */
  bitsOf(node: number): number {
    return ((1 << this.#width) - 1) << (node * this.#width);
  }

  /** The node whose option has this bit. */
  nodeOf(bit: number): number {
    return Math.floor((31 - Math.clz32(bit)) / this.#width);
  }

  /**
   * The option with this bit in a local state; null if the node does not have it, the budget is used up, or the state was not
   * seen yet.
   */
  withBit(bit: number, node: number, local: number, conditions: number): Option | null {
    const options = local < (this.#nodes[node] as OptionsOfNode).size ? this.of(node, local, conditions) : NO_OPTIONS;
    for (let index = 0; index < options.length; index++) {
      const option = options[index] as Option;
      if (option.bit === bit) return option;
    }
    return null;
  }

  #payFor(node: number, { choices, paidFor }: ChoiceList, conditions: number): readonly Option[] {
    const options = choices.flatMap(({ happening, action, budget }, index): readonly Option[] => {
      const next = budget === null ? conditions : this.#conditions.spend(conditions, budget);
      if (next === ABSENT) return [];
      const bit = index < this.#width ? 1 << (node * this.#width + index) : 0;
      const detail = this.#actions.detailOf(happening, node);
      return [{ happening, action, detail, conditions: next, bit }];
    });
    paidFor[conditions] = options;
    return options;
  }

  /** Reads the local states of a node that are new since the last call. */
  #look(node: number): void {
    const locals = this.#outcomes.locals[node] as Table<Local>;
    const known = this.#nodes[node] as OptionsOfNode;
    while (known.size < locals.size) {
      const choices = this.#choicesIn(locals.value(known.size), node);
      const budgets = known.budgets.size;
      known.push(choices);
      if (known.budgets.size > budgets) this.#activeIn = [];
      if (choices.length > 0 && !this.#active.includes(node)) this.#active = [...this.#active, node].sort(ascending);
    }
  }

  #choicesIn(local: Local, node: number): readonly Choice[] {
    switch (local.status) {
      case "stopped":
      case "byzantine":
        return [];
      case "down":
        // Before its first start a node is down as well, but no such state is ever expanded.
        if (this.#conditions.line("crashRecovery").budget === 0) return [];
        return [this.#choice({ type: "start", isFirst: false }, "restart", null)];
      case "up": {
        const sizes = this.#flushSizes(local.behind?.unwritten.length ?? 0);
        return [
          ...this.timeoutsIn(local),
          ...sizes.map((steps) => this.#choice({ type: "persist", steps }, "persist", null)),
          ...this.#crashes("stop", this.#conditions.crashLine("crashStop", node), sizes),
          ...this.#crashes("crash", this.#conditions.crashLine("crashRecovery", node), sizes),
        ];
      }
    }
  }

  /** The running timers of a local state, even without a budget left. Timers with the budget 0 are not part of the model. */
  timeoutsIn(local: Local): readonly Choice[] {
    if (local.status !== "up") return [];
    const choices: Choice[] = [];
    for (let index = 0; index < local.timers.length; index++) {
      const choice = this.#timeoutOf(local.timers[index] as string);
      if (choice !== null) choices.push(choice);
    }
    return choices;
  }

  #timeoutOf(timer: string): Choice | null {
    const known = this.#timeouts.get(timer);
    if (known !== undefined) return known;
    const [choice = null] = this.#ifEver(
      this.#conditions.timeoutLine(timer),
      { type: "timeout", timer },
      `timeout ${timer}`,
    );
    this.#timeouts.set(timer, choice);
    return choice;
  }

  /** How many of so many unwritten steps the next flush may write: the oldest one, or several. */
  #flushSizes(unwritten: number): readonly number[] {
    if (unwritten === 0) return [];
    return Array.from({ length: this.#isGrouped ? unwritten : 1 }, (_, index) => index + 1);
  }

  #crashes(type: "crash" | "stop", budget: BudgetLine, flushSizes: readonly number[]): readonly Choice[] {
    const plain = this.#ifEver(budget, { type }, type);
    if (!this.#crashesDuringFlush) return plain;
    return [...plain, ...flushSizes.flatMap((written) => this.#ifEver(budget, { type, written }, type))];
  }

  #choice(happening: Happening, action: string, budget: BudgetLine | null): Choice {
    return { happening: this.#outcomes.happenings.intern(happening), action: this.#actions.named(action), budget };
  }

  #ifEver(budget: BudgetLine, happening: Happening, action: string): readonly Choice[] {
    return budget.budget === 0 ? [] : [this.#choice(happening, action, budget)];
  }
}

function ascending(a: number, b: number): number {
  return a - b;
}
