/**
 * Coordinates several searches. All expand a level before any begins the next, and compare what they have found in between, so
 * every state is found at the same depth as by one search, and counts are equal. Of several violations in a level, the one in the
 * first run is reported, whichever search was faster.
 */

import type { Limits, LimitName } from "../engine/limits.ts";
import type { RunResult } from "../run.ts";
import { areAlike } from "../trace/sample-paths.ts";
import { mergeResults } from "./merge.ts";
import type { Order, Report } from "./share.ts";

/** In place of a run: all searches are past it. */
const AT_ONCE = -1;
/** In place of a run: no search gets past it. */
export const NOT_CALLED: number = 2 ** 31 - 1;

/** A search that waits. */
interface Waiting {
  readonly report: Report;
  readonly tell: (order: Order) => void;
}

export class Coordinator {
  /** Whether the searches share the work yet. Before, all do the same. */
  isDivided = false;
  readonly #parts: number;
  readonly #statesMax: number;
  readonly #call: (afterRun: number) => void;
  readonly #endCall: () => void;
  readonly #waiting = new Map<number, Waiting>();
  readonly #results = new Map<number, RunResult>();
  /** The number of states when all had finished a level, and whether they all have finished this one. */
  #distinct = 0;
  #isWholeLevel = true;
  #limit: LimitName | null = null;
  #calledAfter = NOT_CALLED;
  /** The search with the first violation or fault so far, and its run. */
  #finder: { readonly part: number; readonly run: number } | null = null;

  /** @param call makes all searches wait as soon as they are past a run, until `endCall` */
  constructor(parts: number, limits: Limits, call: (afterRun: number) => void, endCall: () => void) {
    this.#parts = parts;
    this.#statesMax = limits.statesMax ?? Number.POSITIVE_INFINITY;
    this.#call = call;
    this.#endCall = endCall;
  }

  /** Called when a search waits. @returns its next order, once that is decided */
  meet(part: number, report: Report): Promise<Order> {
    return new Promise((tell) => {
      this.#waiting.set(part, { report, tell });
      if (report.type === "found") {
        if (report.findingRun !== undefined) this.#endAfter(part, report.findingRun);
        else if (report.limit !== null) this.stop(report.limit);
        // It has reached its limit of states, or was itself called to wait.
        else if (!report.isAtLevelEnd && this.#finder === null) this.#callAfter(AT_ONCE);
      }
      this.#consider();
    });
  }

  /** Called when a search has ended. */
  end(part: number, result: RunResult): void {
    this.#results.set(part, result);
    // Before the division, all searches reach the same end by themselves, unless one ran out of time or memory.
    const { limit } = result;
    if (!this.isDivided && (limit === "time-limit" || limit === "memory")) this.stop(limit);
    this.#consider();
  }

  /** Ends all searches at once. */
  stop(limit: LimitName): void {
    this.#limit ??= limit;
    this.#callAfter(AT_ONCE);
  }

  /** The combined result, once all searches have ended. */
  result(): RunResult {
    // Of several findings, that of the first result counts.
    const place = (part: number): number => (part === this.#finder?.part ? -1 : part);
    const results = [...this.#results].sort(([a], [b]) => place(a) - place(b)).map(([, result]) => result);
    if (this.isDivided) return mergeResults(results);
    const ended = results.find(({ limit }) => limit === null);
    return ended ?? results.find(({ fullHeap }) => fullHeap !== undefined) ?? (results[0] as RunResult);
  }

  /** Whether the searches that have ended mean the same by a state, as far as their sample paths show. */
  get areAlike(): boolean {
    const [first = [], ...others] = [...this.#results.values()].map(({ samplePaths }) => samplePaths ?? []);
    return others.every((other) => areAlike(first, other));
  }

  /** Ends all searches once they have done the runs before a finding, in which they may still make an earlier one. */
  #endAfter(part: number, run: number): void {
    if (this.#finder === null || run < this.#finder.run) this.#finder = { part, run };
    this.#limit ??= "interrupted";
    this.#callAfter(run);
  }

  #callAfter(run: number): void {
    this.#calledAfter = Math.min(this.#calledAfter, run);
    this.#call(this.#calledAfter);
  }

  /** Once all searches wait or have ended, decides how they continue. */
  #consider(): void {
    if (this.#waiting.size === 0 || this.#waiting.size + this.#results.size < this.#parts) return;
    this.#calledAfter = NOT_CALLED;
    this.#endCall();
    const waiting = [...this.#waiting].sort(([a], [b]) => a - b).map(([, search]) => search);
    this.#waiting.clear();
    const order = this.#orderAfter(waiting.map(({ report }) => report));
    for (const { tell } of waiting) tell(order);
  }

  #orderAfter(reports: readonly Report[]): Order {
    const found = reports.filter((report) => report.type === "found");
    if (found.length > 0) {
      this.#isWholeLevel = found.every(({ isAtLevelEnd }) => isAtLevelEnd);
      return { type: "compare", offers: found.map(({ offer }) => offer) };
    }
    const compared = reports.filter((report) => report.type === "compared");
    if (compared.some(({ isMemoryFull }) => isMemoryFull)) this.#limit ??= "memory";
    if (this.#limit !== null) return { type: "stop", limit: this.#limit };
    if (compared.length === 0) {
      // One has ended where the others went on: a call took too long there, and its part of the work would never be done.
      if (this.#results.size > 0) return { type: "stop", limit: "interrupted" };
      const hashes = new Set(reports.flatMap((report) => (report.type === "undivided" ? [report.queueHash] : [])));
      if (hashes.size > 1) return { type: "differ" };
      this.isDivided = true;
      return { type: "divide" };
    }
    const distinct = compared.reduce((sum, report) => sum + report.distinct, 0);
    if (distinct >= this.#statesMax) return { type: "stop", limit: "max-states" };
    if (this.#isWholeLevel) {
      const comparesOrders = compared.some(({ dependsOnOrder }) => dependsOnOrder === true);
      const extent = {
        depth: compared.reduce((most, report) => Math.max(most, report.extent.depth), 0),
        isOutOfBudget: compared.some((report) => report.extent.isOutOfBudget),
        isConstrained: compared.some((report) => report.extent.isConstrained),
      };
      if (distinct === this.#distinct) return { type: "end", extent, ...(comparesOrders ? { comparesOrders } : {}) };
      this.#distinct = distinct;
    }
    const room = Math.max(1, Math.floor((this.#statesMax - distinct) / this.#parts));
    return { type: "go", room, tables: compared.map(({ tables }) => tables), isNextLevel: this.#isWholeLevel };
  }
}
