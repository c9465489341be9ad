/**
 * Lets each crashed node restart at once, so that states in which it is down are not explored.
 *
 * While a node is down, it can only restart, and the other nodes can do the same things before and after that. So each state with
 * the node down has a counterpart in which it has just restarted, and nothing else differs. The counterparts are explored. The
 * properties are evaluated in the states that are left out as well, see `look`.
 */

import { diskOf } from "../cluster/local.ts";
import type { Local } from "../cluster/local.ts";
import { IS_BROKEN, NEXT, RECORD, SENDS_FROM, SENDS_TO } from "../cluster/outcomes.ts";
import type { ClusterSystem } from "../cluster/system.ts";
import type { Cursor } from "../engine/frontier.ts";
import { IdMap } from "../engine/id-map.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { PropertyEvaluator } from "../engine/property-evaluator.ts";
import { partOf, REMAINDER, slotsOf } from "../engine/reads.ts";
import type { StatePredicate } from "../engine/system.ts";
import type { Table } from "../engine/table.ts";
import { WordsCache } from "../engine/words-cache.ts";
import { SpecError } from "../values/purity.ts";

/** For each state, the properties may be evaluated with so many different sets of nodes down. */
const SETS_MAX = 1_024;

export class Restarts {
  /** Whether a state that was left out matters: it breaks a property, or an observer's history depends on when a node restarts. */
  isRefuted = false;
  /** The number of restarts that were not transitions of their own. */
  merged = 0;
  readonly #system: ClusterSystem;
  readonly #nodes: number;
  readonly #restart: number;
  /** The number of nodes that can be down at once. */
  readonly #downMax: number;
  /** See `triedNodes`. */
  readonly #tried: readonly number[];
  /** By node and local state: the outcome of the restart that leads there from a crash and leaves no other trace; or zero. */
  readonly #restarts = new IdMap();
  /** The restarts that are known of all twins. */
  readonly #shared = new IdMap();
  /** By action: 1 if it is a crash, 0 if not. */
  readonly #crashes = new IdMap();
  #evaluator: PropertyEvaluator | null = null;
  #always: readonly StatePredicate[] = [];
  /** The parts that these have read, and the states that were looked at, without their messages. */
  #partsRead = 0;
  #looked = new WordsCache([]);
  /** A state that differs from all others in all slots. */
  readonly #nowhere: Cursor;
  /** Whether no state that is left out has been evaluated yet. */
  #isFirst = true;
  /** A state that is left out. */
  #words = new Int32Array(64);

  /** The parts of a state in which those that are left out may differ from the explored ones. */
  readonly parts: number;

  constructor(system: ClusterSystem) {
    this.#system = system;
    this.parts = system.nodeNames.reduce((parts, _, node) => parts | partOf(node), REMAINDER);
    this.#nodes = system.nodeNames.length;
    this.#nowhere = { words: new Int32Array(system.slots).fill(ABSENT), at: 0, length: system.slots };
    this.#restart = system.outcomes.happenings.intern({ type: "start", isFirst: false });
    this.#downMax = downMaxOf(system);
    this.#tried = triedNodes(system);
  }

  /** Begins a search. @param always the properties to evaluate in the states that are left out */
  begin(always: readonly StatePredicate[]): void {
    const { from, to } = this.#system;
    this.#always = always;
    this.#lookAtParts();
    this.#evaluator = always.length === 0 ? null : new PropertyEvaluator({ from, to, always, sometimes: [] });
    this.#isFirst = true;
    this.merged = 0;
  }

  /** The outcome of the restart that may follow at once on the transition to the state at `at`; zero if there is none. */
  after(words: Int32Array, at: number, action: number, detail: number): number {
    if (action === ABSENT || !this.#isCrash(action, detail) || this.#system.isNodeStepBroken) return 0;
    const { outcomes } = this.#system;
    const node = detail % this.#nodes;
    const outcome = outcomes.happen(node, words[at + node] as number, this.#restart);
    const next = outcomes.records[outcome * RECORD + NEXT] as number;
    if (this.#restartTo(node, next) !== outcome) return 0;
    this.merged++;
    return outcome;
  }

  /** Whether the restarts of twins have to be computed too, see `learn`: `after` has returned this one for the first time. */
  isNew(restart: number): boolean {
    if (this.#shared.get(restart) !== ABSENT) return false;
    this.#shared.set(restart, 1);
    return true;
  }

  /** Whether a node is in a local state right after such a restart. */
  leadsTo(node: number, local: number): boolean {
    return this.#restartTo(node, local) !== 0;
  }

  /** Computes the restarts of all nodes that are down in a state. */
  learn({ words, at }: Cursor): void {
    for (let node = 0; node < this.#nodes; node++) {
      this.#system.outcomes.happen(node, words[at + node] as number, this.#restart);
    }
  }

  #isCrash(action: number, detail: number): boolean {
    const known = this.#crashes.get(action);
    if (known !== ABSENT) return known === 1;
    const isCrash = this.#system.describeAction(action, detail).name === "crash";
    this.#crashes.set(action, isCrash ? 1 : 0);
    return isCrash;
  }

  /**
   * Evaluates the properties in all states that are left out in favour of the one at `from`: some of its nodes are still down.
   *
   * @param twinsOf the states that a state stands for, see src/symmetry
   */
  look(twinsOf: (state: Cursor) => readonly Cursor[]): void {
    const { from } = this.#system;
    if (this.#always.some(({ parts }) => (parts & ~this.#partsRead) !== 0)) this.#lookAtParts();
    if (this.#looked.has(from, this.#nowhere)) return;
    this.#looked.add(from);
    const { words, at, length } = from;
    if (length > this.#words.length) this.#words = new Int32Array(2 * length);
    let isCopied = false;
    for (let node = 0; node < this.#nodes; node++) {
      if (this.#restartTo(node, words[at + node] as number) === 0) continue;
      if (!isCopied) for (let word = 0; word < length; word++) this.#words[word] = words[at + word] as number;
      isCopied = true;
    }
    if (!isCopied) return;
    // No state in which the node is down is compared with its twins, so an observer might hear only their restarts.
    for (const twin of twinsOf(from)) this.#hear(twin);
    this.#evaluator?.catchUp();
    try {
      this.#bringDown(0, this.#downMax);
    } catch (error) {
      // Some of these states may be out of reach, so an error need not be the spec's. A search without this reduction shows it.
      if (!(error instanceof SpecError)) throw error;
      this.isRefuted = true;
    }
  }

  /**
   * Checks the state at `to`, in which a search has ended before `look` came to it. If an observer hears a restart that led there, the
   * full system has no such state.
   */
  lookAtEnd(): void {
    this.#hear(this.#system.to);
  }

  /** Checks that no observer hears a restart that may have led to a state. */
  #hear({ words, at }: Cursor): void {
    const { historyAt, histories } = this.#system;
    const own = histories.idOf(words, at + historyAt);
    for (let node = 0; node < this.#nodes; node++) {
      const restart = this.#restartTo(node, words[at + node] as number);
      if (restart !== 0 && this.#isHeard(restart, own)) this.isRefuted = true;
    }
  }

  /** Begins to note the states that were looked at, by all that the results depend on: nodes, histories, and what properties read. */
  #lookAtParts(): void {
    const { nodeNames, historyAt, conditionsAt } = this.#system;
    const own = [...nodeNames.keys(), ...Array.from({ length: conditionsAt - historyAt }, (_, at) => historyAt + at)];
    this.#partsRead = this.#always.reduce((all, { parts }) => all | parts, 0);
    this.#looked = new WordsCache([...new Set([...own, ...slotsOf(this.#partsRead)])]);
  }

  #bringDown(first: number, left: number): void {
    const { outcomes } = this.#system;
    for (let at = first; at < this.#tried.length; at++) {
      const node = this.#tried[at] as number;
      const local = this.#words[node] as number;
      const restart = this.#restartTo(node, local);
      if (restart === 0) continue;
      this.#words[node] = Math.floor((outcomes.before[restart] as number) / this.#nodes);
      this.#evaluate(restart);
      if (left > 1) this.#bringDown(at + 1, left - 1);
      this.#words[node] = local;
    }
  }

  #evaluate(restart: number): void {
    const { from, to, historyAt, histories } = this.#system;
    from.notes.histories ||= histories.idOf(from.words, from.at + historyAt);
    if (this.#isHeard(restart, from.notes.histories)) this.isRefuted = true;
    if (this.#evaluator === null) return;
    to.words = this.#words;
    to.at = 0;
    to.length = from.length;
    if (this.#evaluator.judge(this.#isFirst).violated !== null) this.isRefuted = true;
    this.#isFirst = false;
  }

  /** Whether a restart changes these histories. An error counts as a change: a search without this reduction shows whether it can happen. */
  #isHeard(restart: number, histories: number): boolean {
    try {
      return this.#system.histories.after(histories, restart) !== histories;
    } catch (error) {
      if (error instanceof SpecError) return true;
      throw error;
    }
  }

  #restartTo(node: number, local: number): number {
    const row = this.#system.outcomes.rowOf(node, local);
    const known = this.#restarts.get(row);
    if (known !== ABSENT) return known;
    const found = this.#findRestart(node, local);
    this.#restarts.set(row, found);
    return found;
  }

  /**
   * The restart that leads to a local state and sends nothing. It must leave the disk as it was: then the local state alone shows
   * from where the node has restarted.
   */
  #findRestart(node: number, local: number): number {
    const { outcomes } = this.#system;
    const table = outcomes.locals[node] as Table<Local>;
    const value = table.value(local);
    if (value.status !== "up") return 0;
    const down = table.intern({ status: "down", disk: diskOf(value) });
    try {
      // The node may never restart from this disk, so an error of the protocol or of a property does not count.
      const changed = outcomes.preview(node, down, outcomes.happenings.value(this.#restart));
      if (changed === null || table.find(changed.local) !== local) return 0;
      const outcome = outcomes.happen(node, down, this.#restart);
      const { records } = outcomes;
      const at = outcome * RECORD;
      const isSilent = records[at + SENDS_FROM] === records[at + SENDS_TO] && records[at + IS_BROKEN] === 0;
      return isSilent ? outcome : 0;
    } catch (error) {
      if (error instanceof SpecError) return 0;
      throw error;
    }
  }
}

function downMaxOf({ options, nodeNames }: ClusterSystem): number {
  const { crashRecovery = 0 } = options.faults ?? {};
  return crashRecovery === "unlimited" ? nodeNames.length : crashRecovery;
}

/** Whether there are too many ways in which some of so many nodes can be down. */
function areTooMany(system: ClusterSystem, nodes: number): boolean {
  let sets = 0;
  for (let size = 1, ofSize = 1; size <= Math.min(nodes, downMaxOf(system)); size++) {
    ofSize = (ofSize * (nodes - size + 1)) / size;
    sets += ofSize;
  }
  return sets > SETS_MAX;
}

/**
 * The nodes that are down in the states that are looked at. Those that may crash would be enough. But a property that fails without one of the
 * others switches the reduction off, and the counts in users' manifests follow from that.
 */
function triedNodes(system: ClusterSystem): readonly number[] {
  const all = [...system.nodeNames.keys()];
  if (!areTooMany(system, all.length)) return all;
  return all.filter((node) => system.conditions.crashLine("crashRecovery", node).budget !== 0);
}

/** Why nodes that have crashed can't restart at once; empty if no node restarts, and null if they can. */
export function reasonAgainstRestarts(system: ClusterSystem): string | null {
  const { options, step, constraint, deadlock } = system;
  const { crashRecovery = 0 } = options.faults ?? {};
  if (crashRecovery === 0) return "";
  if (constraint !== null) return "the constraint may exclude a state in which a node is down";
  const [claim] = step;
  if (claim !== undefined) return `${claim.name} is about whole transitions`;
  if (areTooMany(system, triedNodes(system).length)) return "too many nodes can be down at once";
  // A state may have no successor only because no crash is left.
  return deadlock === "forbidden" ? "deadlocks are forbidden" : null;
}
