/**
 * A cluster without its dead messages: they leave the network as soon as they are dead. Crashed nodes may restart at once, and
 * equivalent local states count as one.
 */

import type { ClusterSystem } from "../cluster/system.ts";
import type { Cursor } from "../engine/frontier.ts";
import { NO_NOTES, Notes } from "../engine/notes.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { RowMap } from "../engine/row-map.ts";
import type { Sink, StatePredicate } from "../engine/system.ts";
import type { Table } from "../engine/table.ts";
import { HI, LO, NEXT, RECORD } from "../cluster/outcomes.ts";
import type { CoveredStates } from "./covered-states.ts";
import type { DeadMessages } from "./dead-messages.ts";
import { EquivalenceCheck } from "./equivalence-check.ts";
import type { EquivalentLocals } from "./equivalent-locals.ts";
import { Layer } from "./layer.ts";
import type { Restarts } from "./restarts.ts";
import type { Shortcuts } from "./shortcuts.ts";

export class PrunedSystem extends Layer<ClusterSystem> {
  readonly #dead: DeadMessages;
  readonly #shortcuts: Shortcuts | null;
  readonly #check: EquivalenceCheck | null;
  readonly #twinsOf: (state: Cursor) => readonly Cursor[];
  readonly #sink: PrunedSink;

  /**
   * @param sometimes the properties that are still to be reached
   * @param twinsOf the states that a state stands for, see src/symmetry
   * @param shortcuts if traces need not be the shortest ones
   */
  constructor(
    system: ClusterSystem,
    dead: DeadMessages,
    sometimes: readonly StatePredicate[],
    twinsOf: (state: Cursor) => readonly Cursor[] = () => [],
    shortcuts: Shortcuts | null = null,
  ) {
    super(system, { sometimes });
    // Sleep sets change the counts of a reduced search, and users' manifests have those without them for such networks.
    system.wakeBesideFaults();
    this.#dead = dead;
    this.#shortcuts = shortcuts;
    this.#twinsOf = twinsOf;
    const equivalents = shortcuts?.equivalents?.areFound === true ? shortcuts.equivalents : null;
    this.#check = equivalents === null ? null : new EquivalenceCheck(system, equivalents);
    this.#sink = new PrunedSink(system, dead, twinsOf, shortcuts, equivalents);
  }

  override get isMirrored(): boolean {
    return this.#sink.isMirrored;
  }

  /** The nodes that are down in a state. */
  downIn(words: Int32Array): readonly number[] {
    const { locals } = this.below.outcomes;
    return [...locals.keys()].filter((node) => locals[node]?.value(words[node] as number).status === "down");
  }

  /**
   * Whether a step only uses up a budget or a message, in a search with equivalent local states. The local state in the full system
   * may not have that step, and no later step needs it.
   */
  isNeedless(before: Int32Array, after: Int32Array): boolean {
    if (this.#check === null) return false;
    const { conditions, conditionsAt, slots } = this.below;
    const isCut = (words: Int32Array): boolean => conditions.cut(words[conditionsAt] as number) !== null;
    const count = (words: Int32Array, message: number): number =>
      words.subarray(slots).filter((other) => other === message).length;
    return (
      after.subarray(0, conditionsAt).every((word, slot) => word === before[slot]) &&
      isCut(before) === isCut(after) &&
      after.subarray(slots).every((message) => count(after, message) <= count(before, message))
    );
  }

  override initial(sink: Sink): void {
    this.below.initial(this.#sink.before(sink));
  }

  override successors(sink: Sink): void {
    this.#dead.catchUp();
    if (this.#shortcuts?.covered?.has(sink) === true) return;
    this.#check?.look();
    this.#shortcuts?.restarts?.look(this.#twinsOf);
    this.below.successors(this.#sink.before(sink));
  }

  override timeouts(sink: Sink): void {
    this.below.timeouts(this.#sink.before(sink));
  }
}

class PrunedSink implements Sink {
  /** Whether the last successor has lost a message that the expanded state did not have. */
  isMirrored = false;
  readonly #system: ClusterSystem;
  readonly #dead: DeadMessages;
  readonly #twinsOf: (state: Cursor) => readonly Cursor[];
  readonly #restarts: Restarts | null;
  readonly #covered: CoveredStates | null;
  readonly #equivalents: EquivalentLocals | null;
  readonly #notes = new Notes();
  /** The messages that a state was found for in which their receiver gets them for the first time, by its local state. */
  readonly #expected = new RowMap();
  /** The successor's fingerprint. */
  #lo = 0;
  #hi = 0;
  #next: Sink | null = null;

  constructor(
    system: ClusterSystem,
    dead: DeadMessages,
    twinsOf: (state: Cursor) => readonly Cursor[],
    shortcuts: Shortcuts | null,
    equivalents: EquivalentLocals | null,
  ) {
    this.#system = system;
    this.#equivalents = equivalents;
    this.#dead = dead;
    this.#twinsOf = twinsOf;
    this.#restarts = shortcuts?.restarts ?? null;
    this.#covered = shortcuts?.covered ?? null;
  }

  /** This sink, before another one. */
  before(sink: Sink): this {
    this.#next = sink;
    return this;
  }

  get #sink(): Sink {
    if (this.#next === null) throw new Error("There is no search to give successors to.");
    return this.#next;
  }

  get words(): Int32Array {
    return this.#sink.words;
  }

  get at(): number {
    return this.#sink.at;
  }

  get passesOver(): boolean {
    return this.#sink.passesOver;
  }

  reserve(length: number): void {
    this.#sink.reserve(length);
  }

  isKnown(): boolean {
    return false;
  }

  countSleeping(action: number): void {
    this.#sink.countSleeping(action);
  }

  emit(length: number, lo: number, hi: number, notes: Notes, action: number, detail: number): boolean {
    const next = this.#sink;
    const { words, at } = next;
    const dead = this.#dead;
    const { slots, outcomes } = this.#system;
    const { envelopes } = outcomes;
    this.#lo = lo;
    this.#hi = hi;
    const hasRestarted = this.#restartAtOnce(length, action, detail);
    const isMerged =
      this.#equivalents !== null && !this.#system.isNodeStepBroken && this.#mergeLocals(this.#equivalents);
    if (hasRestarted && this.#isAsBefore(detail % outcomes.nodes, notes)) {
      this.#repeat(length, notes, action, detail);
      return false;
    }
    lo = this.#lo;
    hi = this.#hi;
    dead.look(words, at);
    let end = slots;
    // A sleep set is about the local state that was replaced: the bit of its crash may be that of a timeout in the other one.
    const kept = isMerged ? NO_NOTES : notes;
    let { asleep, needsComparison } = kept;
    for (let index = slots; index < length; index++) {
      const envelope = words[at + index] as number;
      if (dead.isDead(envelope)) {
        lo = (lo - (envelopes.lo[envelope] as number)) | 0;
        hi = (hi - (envelopes.hi[envelope] as number)) | 0;
        asleep = withoutPlace(asleep, end - slots);
        needsComparison = withoutPlace(needsComparison, end - slots);
      } else {
        words[at + end++] = envelope;
      }
    }
    const covered = action === ABSENT || !next.passesOver ? null : this.#covered;
    if (
      covered?.isInVain(words, at, end) === true ||
      covered?.isWithoutMessage(words, at, end, lo, hi, next) === true
    ) {
      // It has to be counted: a sleeping transition that leads there is, and paths consist of ordinals.
      next.countSleeping(action);
      return false;
    }
    this.isMirrored = end < length;
    if (action !== ABSENT && !this.#system.isSuspect && next.isKnown(lo, hi, action)) return true;
    const isHeard = dead.hear(words, at, notes.histories);
    if (isHeard) {
      for (const twin of this.#twinsOf({ words, at, length: end })) dead.hear(twin.words, twin.at, 0);
    }
    if (this.#isRefuted && !isHeard && action !== ABSENT && !this.#showsNew(words, at, end)) {
      next.countSleeping(action);
      return false;
    }
    const own = this.#notes;
    own.asleep = asleep;
    own.needsComparison = needsComparison;
    own.asleepOptions = kept.asleepOptions;
    own.histories = notes.histories;
    return next.emit(end, lo, hi, own, action, detail);
  }

  /** Whether the search has to begin again, and only goes on to learn more. */
  get #isRefuted(): boolean {
    return this.#dead.isRefuted || this.#equivalents?.isRefuted === true;
  }

  /** Whether a node was never at its place, or may receive a message there that it never did. */
  #showsNew(words: Int32Array, at: number, length: number): boolean {
    const { outcomes, slots } = this.#system;
    let isNew = this.#dead.isNew();
    for (let index = at + slots; index < at + length; index++) {
      const message = words[index] as number;
      const receiver = outcomes.receivers[message] as number;
      const local = words[at + receiver] as number;
      const row = outcomes.rowOf(receiver, local);
      if (outcomes.recall(receiver, local, message) !== ABSENT || this.#expected.get(row, message) !== ABSENT) continue;
      this.#expected.add(row, message, 0);
      isNew = true;
    }
    return isNew;
  }

  /** Lets a node restart that has just crashed, if it may. */
  #restartAtOnce(length: number, action: number, detail: number): boolean {
    const { words, at } = this.#sink;
    const restart = this.#restarts === null ? 0 : this.#restarts.after(words, at, action, detail);
    if (restart === 0) return false;
    // No such state is expanded, so the restarts of its twins would never be known.
    if (this.#restarts?.isNew(restart) === true) {
      for (const twin of this.#twinsOf({ words, at, length })) this.#restarts.learn(twin);
    }
    const { records, nodes } = this.#system.outcomes;
    words[at + (detail % nodes)] = records[restart * RECORD + NEXT] as number;
    this.#lo = (this.#lo + (records[restart * RECORD + LO] as number)) | 0;
    this.#hi = (this.#hi + (records[restart * RECORD + HI] as number)) | 0;
    return true;
  }

  /** Replaces local states by those that stand for them. @returns whether there was one */
  #mergeLocals(equivalents: EquivalentLocals): boolean {
    const { words, at } = this.#sink;
    let isMerged = false;
    const { locals, nodes } = this.#system.outcomes;
    for (let node = 0; node < nodes; node++) {
      const local = words[at + node] as number;
      const standIn = equivalents.of(node, local);
      if (standIn === local) continue;
      const { lo, hi } = locals[node] as Table<unknown>;
      words[at + node] = standIn;
      this.#lo = (this.#lo + (lo[standIn] as number) - (lo[local] as number)) | 0;
      this.#hi = (this.#hi + (hi[standIn] as number) - (hi[local] as number)) | 0;
      isMerged = true;
    }
    return isMerged;
  }

  /** Whether a node and all histories are as in the expanded state. */
  #isAsBefore(node: number, { histories }: Notes): boolean {
    const { words, at } = this.#sink;
    const { from } = this.#system;
    return from.words[from.at + node] === words[at + node] && histories === from.notes.histories;
  }

  /**
   * Puts the expanded state in place of a successor that differs from it only in having a crash less left, and so is covered by it.
   * It has to be counted: a sleeping crash is, and paths consist of ordinals.
   */
  #repeat(length: number, notes: Notes, action: number, detail: number): void {
    const next = this.#sink;
    if (next.passesOver) return next.countSleeping(action);
    const { from, conditionsAt } = this.#system;
    next.words[next.at + conditionsAt] = from.words[from.at + conditionsAt] as number;
    this.isMirrored = false;
    if (!next.isKnown(from.lo, from.hi, action)) next.emit(length, from.lo, from.hi, notes, action, detail);
  }
}

/** The bits of places, after one place was taken out. */
function withoutPlace(bits: number, place: number): number {
  if (place >= 32 || bits === 0) return bits;
  const before = (1 << place) - 1;
  return (bits & before) | ((bits >>> 1) & ~before);
}
