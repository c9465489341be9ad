/** The part of one search among several that share a state space: what it reports, and the orders it receives. */

import type { DividedSet, Offer } from "../engine/divided-set.ts";
import type { Explorer } from "../engine/explorer.ts";
import type { LimitName } from "../engine/limits.ts";
import type { FingerprintTables } from "../engine/visited-set.ts";
import { SubjectError } from "../subject-error.ts";
import type { FieldOrders } from "../values/field-orders.ts";

const DIFFERENT =
  "its threads find other states, or find them in another order. Each thread loads the spec: remove what differs each " +
  "time, such as Math.random() or the time, or run it without --workers";

/** The facts that the second search of `kept-messages.ts` depends on. Each search makes it, so all need those of the whole. */
export interface Extent {
  readonly depth: number;
  /** Whether a run stops only because timers have used up their budgets. */
  readonly isOutOfBudget: boolean;
  /** Whether the constraint has excluded a state. */
  readonly isConstrained: boolean;
}

/** What a waiting search reports. All wait with the same type of report. */
export type Report =
  /** The work may be divided. Until then, all must have found the same: each takes its states by their places in the queue. */
  | { readonly type: "undivided"; readonly queueHash: number }
  | {
      readonly type: "found";
      readonly offer: Offer;
      /** Whether it has expanded a whole level. If not, it was called to wait, or has reached its limit of states. */
      readonly isAtLevelEnd: boolean;
      /** The limit that has ended it before the others. */
      readonly limit: LimitName | null;
      /** If a violation or a fault of the spec has ended it: in which run, see `DividedSet`. */
      readonly findingRun?: number;
    }
  | {
      /** It has compared its part of what was offered, unless memory ran out, and now knows so many states there. */
      readonly type: "compared";
      readonly distinct: number;
      readonly tables: FingerprintTables;
      readonly isMemoryFull: boolean;
      /** Whether it knows a function that depends on the order of fields. */
      readonly dependsOnOrder?: boolean;
      readonly extent: Extent;
    };

/** An order to a waiting search. */
export type Order =
  | { readonly type: "divide" }
  /** The searches have not found the same, so they can't divide the work. */
  | { readonly type: "differ" }
  | { readonly type: "compare"; readonly offers: readonly Offer[] }
  | {
      readonly type: "go";
      /** It may find at most so many more states. */
      readonly room: number;
      /** What each search has compared. */
      readonly tables: readonly FingerprintTables[];
      /** Whether all have finished the level. */
      readonly isNextLevel: boolean;
    }
  /** All states were expanded. If a function depends on the order of fields, the results have to show the orders. */
  | { readonly type: "end"; readonly extent: Extent; readonly comparesOrders?: true }
  | { readonly type: "stop"; readonly limit: LimitName };

/** The others, as far as a search needs to know them. */
export interface Share {
  /** This search's number, from 0 on, and the number of searches. */
  readonly part: number;
  readonly parts: number;
  /**
   * The number of waiting states at which the work is divided. Until then each search explores the same states in the same
   * order: that is faster than to start with one search and send its states to the others.
   */
  readonly divideAt: number;
  /** Whether a search that has come to this run is called to wait. */
  isCalled(run?: number): boolean;
  /** Waits for the others. */
  meet(report: Report): Promise<Order>;
}

/** Synchronises one search with the others. */
export class SharedSearch {
  readonly #explorer: Explorer;
  readonly #share: Share;
  readonly #statesExpected: number;
  readonly #fieldOrders: FieldOrders | undefined;
  #states: DividedSet | null = null;
  #isOver = false;
  /** See the order `end`. */
  comparesOrders = false;

  /** @param statesExpected the approximate number of all states, if known: from the division on, there is memory for them */
  constructor(explorer: Explorer, share: Share, statesExpected = 0, fieldOrders?: FieldOrders) {
    this.#explorer = explorer;
    this.#share = share;
    this.#statesExpected = statesExpected;
    this.#fieldOrders = fieldOrders;
  }

  get isDivided(): boolean {
    return this.#states !== null;
  }

  get hasToWait(): boolean {
    return this.#explorer.isPaused || this.#share.isCalled(this.#explorer.run);
  }

  /** Whether it has to meet the others before the next level. */
  get isDue(): boolean {
    return this.isDivided || this.#share.isCalled() || this.#explorer.queued >= this.#share.divideAt;
  }

  /** Waits for the others if necessary. */
  async keepInStep(): Promise<void> {
    const explorer = this.#explorer;
    if (explorer.done || !this.hasToWait) return;
    if (this.#states !== null) return this.#exchange(this.#states);
    if (!this.isDue) {
      explorer.resume(Number.POSITIVE_INFINITY);
      return;
    }
    const order = await this.#share.meet({ type: "undivided", queueHash: explorer.queueHash });
    if (order.type === "differ") throw new SubjectError(DIFFERENT, false);
    if (order.type === "stop") {
      explorer.stop(order.limit);
      return;
    }
    this.#states = explorer.divide(this.#share.part, this.#share.parts, this.#statesExpected);
    await this.#goOn(this.#states, false);
  }

  /** Called when the search has nothing more to expand, or was stopped. It still compares what the others find until they end. */
  async end(): Promise<void> {
    while (this.#states !== null && !this.#isOver) await this.#exchange(this.#states);
  }

  async #exchange(states: DividedSet): Promise<void> {
    const { done, ending, isAtLevelEnd, run } = this.#explorer;
    const order = await this.#share.meet({
      type: "found",
      offer: this.#explorer.offer(states),
      isAtLevelEnd: done || isAtLevelEnd,
      limit: ending?.type === "limit" ? ending.limit : null,
      ...(ending === null || ending.type === "limit" ? {} : { findingRun: run }),
    });
    await this.#goOn(states, order.type === "compare" && !hasRoomFor(() => states.compare(order.offers)));
  }

  /** Waits until all have compared their parts. */
  async #goOn(states: DividedSet, isMemoryFull: boolean): Promise<void> {
    const explorer = this.#explorer;
    const { ownSize: distinct, ownTables: tables } = states;
    const dependsOnOrder = this.#fieldOrders?.hasDependent === true;
    const { depth, outOfBudget, isConstrained } = explorer;
    const extent = { depth, isOutOfBudget: outOfBudget > 0, isConstrained };
    const order = await this.#share.meet({ type: "compared", distinct, tables, isMemoryFull, dependsOnOrder, extent });
    explorer.takeBack(states);
    if (order.type === "go") {
      states.use(order.tables);
      if (!order.isNextLevel) explorer.cutLevel();
      if (order.isNextLevel || !explorer.isAtLevelEnd) explorer.resume(order.room);
      return;
    }
    this.#isOver = true;
    this.comparesOrders = order.type === "end" && order.comparesOrders === true;
    // A search that has expanded all of its own states is incomplete too, if the others have not.
    if (order.type === "stop") explorer.ending ??= { type: "limit", limit: order.limit };
    if (order.type === "end") {
      explorer.depth = order.extent.depth;
      if (order.extent.isOutOfBudget) explorer.outOfBudget ||= 1;
      explorer.isConstrained = order.extent.isConstrained;
    }
    explorer.finish();
  }
}

/** Does work that enlarges tables. @returns false if memory ran out */
function hasRoomFor(work: () => void): boolean {
  try {
    work();
    return true;
  } catch (error) {
    if (error instanceof RangeError) return false;
    throw error;
  }
}
