/**
 * The search. It is breadth first, so that a counterexample is the shortest for its property; iterative, in slices, so that the
 * caller can show progress and stop it; and deterministic, so that every run finds the same counts.
 */

import { lastCall, SpecError } from "../values/purity.ts";
import type { ChunkFiles } from "../disk/chunk-files.ts";
import { KnownStates } from "../disk/known-states.ts";
import { Candidates, CANDIDATES_MAX, isWorthCollecting } from "./candidates.ts";
import { DividedSet } from "./divided-set.ts";
import type { Offer } from "./divided-set.ts";
import { FaultError, tooMany } from "./fault.ts";
import { IntList } from "./int-list.ts";
import type { ActionCount, Ending, LimitName, Limits } from "./limits.ts";
import { Frontier } from "./frontier.ts";
import type { Cursor } from "./frontier.ts";
import { brokenBeginning, brokenStep, PropertyEvaluator, UNREMARKABLE } from "./property-evaluator.ts";
import type { BrokenStep, Judgement } from "./property-evaluator.ts";
import type { Notes } from "./notes.ts";
import { emptyCursor, needsAllSuccessors } from "./system.ts";
import { Quiescence } from "./quiescence.ts";
import { ALL_PARTS } from "./reads.ts";
import { RecentStates } from "./recent-states.ts";
import type { Sink, StateDescription, System } from "./system.ts";
import { Stretch } from "./stretch.ts";
import type { FlatLoop } from "./stretch.ts";
import { SUCCESSORS_MAX, TraceLog } from "./trace-log.ts";
import { VisitedSet } from "./visited-set.ts";

const INITIAL = -1;

/** All that a search has found, between the expansions of two states. */
export interface SavedSearch {
  readonly counts: { readonly [count: string]: number };
  readonly isConstrained: boolean;
  readonly outdegrees: readonly number[];
  readonly reached: ReadonlyMap<string, readonly number[]>;
  readonly judge: ReturnType<PropertyEvaluator["save"]>;
  /** The capacity of the visited set, and the number of chunks of the frontier and of the trace log. */
  readonly capacity: number;
  readonly chunks: readonly [frontier: number, log: number];
  readonly arrays: readonly (Int32Array | Uint8Array | Uint16Array | Uint32Array | Float64Array)[];
}

// Long for a reason: V8 reads the fields of one object fastest, and each of these functions needs many of them.
/** Explores one system. Call `advance` until `done`. */
export class Explorer implements Sink {
  generated = 0;
  /** The generated successors that a sleep set identified as known, so that they were not computed. */
  passedOver = 0;
  /** Whether the constraint kept any state from being explored. How many is unknown, since some successors are skipped. */
  isConstrained = false;
  /** The number of quiescent states, if any property is about them. */
  quiescent = 0;
  /** Likewise the number of states in which runs stop only because timers have used up their budgets. */
  outOfBudget = 0;
  /** The states of the full space that the expanded ones stand for, and their successors, see `System.size`. */
  readonly full: { distinct: number; generated: number; quiescent: number } = {
    distinct: 0,
    generated: 0,
    quiescent: 0,
  };
  /** The length of the longest shortest path so far, in states. */
  depth = 0;
  ending: Ending | null = null;
  done = false;
  /** Whether the search waits for `resume`. One of several searches does before each level and when memory may run out. */
  isPaused = false;
  /** Whether it has expanded a whole level and waits for the other searches. */
  isAtLevelEnd = false;
  /** Whether it can be saved. A limit of states, or of time for a call, may end it in the middle of a state. */
  isBetweenStates = false;
  /** From so many states on it uses a flat loop. In a smaller search, compiling that takes longer than it saves. */
  flatFrom = 30_000;
  /** Spares the visited set most look-ups of known successors. Null for a search that does without. */
  recent: RecentStates | null = new RecentStates();

  readonly #system: System;
  /** Parts of the system. Systems are of many classes, so V8 reads their fields slowly. */
  readonly #from: System["from"];
  readonly #to: System["to"];
  readonly #constraint: System["constraint"];
  readonly #judgesSteps: boolean;
  readonly #judgesQuiescent: boolean;
  readonly #depthMax: number;
  /** The depth at which successors are only judged, and need not all be found. */
  readonly #depthOfJudging: number;
  #statesMax: number;
  #own = new VisitedSet();
  /** The states found so far: `#own`, until other searches add states too, or they are moved to the disk. */
  #visited: VisitedSet | DividedSet | KnownStates;
  /** If states are on the disk, or other searches find some too: by which action each one was found since the last comparison. */
  #unsure: IntList | null = null;
  readonly #statesExpected: number;
  readonly #frontier = new Frontier();
  /** Successors are written directly to their final place in the frontier, which they keep if they are new. */
  words: Int32Array = this.#frontier.words;
  at: number = this.#frontier.at;
  readonly #log = new TraceLog();
  /** The paths to the first states in which each `sometimes` property held. */
  readonly #reached = new Map<string, readonly number[]>();
  readonly #judge: PropertyEvaluator;
  /** The number of expanded states by their number of new successors. */
  outdegrees: number[] = [];
  /** The last state with a new successor, and how many it has so far. */
  #finder = INITIAL;
  #finds = 0;
  /** Whether successors are looked up together. Known ones are then written and judged too, so it only pays if there are few. */
  #collects = false;
  readonly #candidates = new Candidates();
  /** The number of successors that were among the recent states. */
  #recalled = 0;
  /** Null until the search is large enough, and if the system has none. */
  #flatLoop: FlatLoop | null = null;
  readonly #stretch: Stretch;
  #taken = new Float64Array(64);
  #found = new Float64Array(64);
  /** Whether known states can be skipped. With `step` properties they can't: those check every transition. */
  readonly #judgesByFingerprint: boolean;
  passesOver: boolean;
  readonly #forbidsDeadlock: boolean;
  readonly #quiescence: Quiescence;
  /** Whether the expanded state may be quiescent, judged by its successors so far. False if no property is about it. */
  #mayBeQuiescent = false;
  /** The expanded state's index in the order of discovery; or INITIAL. */
  #parent = INITIAL;
  #ordinal = 0;
  /** Whether predicates are being tested on the last successor; otherwise the next one is being computed. */
  #isJudging = false;
  /** The index of the next level's first state. */
  #levelEnd = 0;
  readonly #isOneOfSeveral: boolean;
  /** Whether the next level may begin. */
  #mayDescend = true;
  /** The number of waiting states that another search had found before. */
  #takenBack = 0;
  /** Whether the next level has to do without sleep sets. */
  #mustWake = false;
  /** The number of states after which the search pauses. */
  #room = Number.POSITIVE_INFINITY;

  /** @param isOneOfSeveral whether the search will be divided once there is enough work, see `divide` */
  constructor(system: System, limits: Limits = {}, isOneOfSeveral = false) {
    this.#system = system;
    this.#from = system.from;
    this.#to = system.to;
    this.#constraint = system.constraint;
    this.#judgesSteps = system.step.length + system.nodeStep.length + system.refines.length > 0;
    this.#judgesQuiescent = system.quiescent.length > 0;
    this.#isOneOfSeveral = isOneOfSeveral;
    this.#visited = this.#own;
    this.#statesExpected = limits.statesExpected ?? 0;
    this.#depthMax = limits.depthMax ?? Number.POSITIVE_INFINITY;
    const skips = limits.countsBeyondDepth === false && !isOneOfSeveral && !needsAllSuccessors(system);
    this.#depthOfJudging = skips ? this.#depthMax : Number.POSITIVE_INFINITY;
    this.#statesMax = limits.statesMax ?? Number.POSITIVE_INFINITY;
    this.#judge = new PropertyEvaluator(system);
    this.#judgesByFingerprint = system.step.length === 0;
    this.passesOver = this.#judgesByFingerprint;
    this.#quiescence = new Quiescence(system);
    // If a spec describes how its runs end, a state without successors is either a proper end or breaks that property.
    this.#forbidsDeadlock = system.deadlock === "forbidden" && system.quiescent.length === 0;
    this.#stretch = new Stretch({
      frontier: this.#frontier,
      candidates: this.#candidates,
      judge: this.#judge,
      log: this.#log,
      forbidsDeadlock: this.#forbidsDeadlock,
    });
  }

  /** The states that this search was the first to find. */
  get distinct(): number {
    return this.#visited.size;
  }

  /** The state that was expanded last, for reports; null before the first one. */
  get latest(): StateDescription | null {
    const { from } = this.#system;
    return from.length === 0 ? null : this.#system.describeState(from);
  }

  /** A hash of the waiting states and their order. */
  get queueHash(): number {
    return this.#frontier.hash();
  }

  /** The run of the state that was expanded last, see `DividedSet`; 0 until the search is divided. */
  get run(): number {
    return this.#visited instanceof DividedSet ? this.#visited.runOf(this.#parent) : 0;
  }

  get wantedParts(): number {
    return this.depth === this.#depthOfJudging ? this.#judge.parts | (this.#constraint?.parts ?? 0) : ALL_PARTS;
  }

  get queued(): number {
    return this.#frontier.size - this.#takenBack;
  }

  get reached(): ReadonlyMap<string, readonly number[]> {
    return this.#reached;
  }

  get actionCounts(): readonly ActionCount[] {
    return this.#system.actions.map((name, action) => ({
      name,
      taken: this.#taken[action] ?? 0,
      found: this.#found[action] ?? 0,
    }));
  }

  get memory(): { readonly visitedBytes: number; readonly frontierBytesMax: number; readonly traceBytes: number } {
    return {
      visitedBytes: this.#visited.bytes,
      frontierBytesMax: this.#frontier.bytesMax,
      traceBytes: this.#log.bytes,
    };
  }

  /** The smallest distance between two fingerprints found. */
  smallestGap(): number {
    return this.#visited.smallestGap();
  }

  /** The path to a state by its number in the order of discovery, until the search is divided. */
  pathTo(state: number): readonly number[] {
    return this.#log.path(state);
  }

  /** Expands at most `states` states, after the initial ones in the first call; fewer if it is still at work at `until`. */
  advance(states: number, until: number = Number.POSITIVE_INFINITY): void {
    this.isBetweenStates = false;
    try {
      if (this.depth === 0) this.#start();
      for (let left = states; left > 0 && !this.done && !this.isPaused; left--) {
        if (this.#flatLoop !== null) left -= this.#expandFlat(this.#flatLoop, left);
        this.#expand();
        if (lastCall.at >= until) break;
      }
    } catch (error) {
      this.#fail(error);
    }
    try {
      this.#settle();
    } catch (error) {
      this.#fail(error);
    }
    const { ending } = this;
    const isLimitOfDepth = ending?.type === "limit" && ending.limit === "max-depth";
    this.isBetweenStates = this.depth > 0 && (ending === null || isLimitOfDepth);
  }

  /**
   * Continues as one of several searches that have all reached the same level. Each expands its part of the waiting states, and
   * whatever it finds from there. The counts so far go to the first search.
   *
   * @param expected the approximate number of all states, if known
   */
  divide(part: number, parts: number, expected: number): DividedSet {
    const divided = new DividedSet(this.#own, part, parts, this.#keepPart(part, parts), expected);
    this.#own = new VisitedSet();
    this.#visited = divided;
    this.#unsure = new IntList();
    this.#statesMax = Number.POSITIVE_INFINITY;
    if (part !== 0) {
      this.generated = 0;
      this.passedOver = 0;
      this.#recalled = 0;
      this.isConstrained = false;
      this.quiescent = 0;
      this.outOfBudget = 0;
      this.full.distinct = 0;
      this.full.generated = 0;
      this.full.quiescent = 0;
      this.outdegrees.length = 0;
      this.#taken.fill(0);
      this.#found.fill(0);
    }
    return divided;
  }

  /**
   * Takes all states from the frontier, and puts back those of one part as if they had just been found.
   *
   * @returns for each state that waited, how many were put back until then
   */
  #keepPart(part: number, parts: number): Int32Array {
    this.#copyLatest();
    const state = emptyCursor();
    const kept = new Int32Array(this.#frontier.size);
    const first = this.#parent + 1;
    let size = 0;
    for (let at = 0; at < kept.length; at++) {
      this.#frontier.shift(state);
      // Neighbours have much in common, so each search gets one of them, and each is the first to choose in turn.
      if ((at + Math.floor(at / parts)) % parts === part) {
        this.reserve(state.length);
        this.words.set(state.words.subarray(state.at, state.at + state.length), this.at);
        this.#log.repeat(first + at);
        this.#frontier.push(state.length, state.lo, state.hi, state.notes);
        this.at = this.#frontier.at;
        size++;
      }
      kept[at] = size;
    }
    this.#levelEnd = this.#log.size - this.#frontier.size;
    this.#parent = this.#levelEnd - 1;
    return kept;
  }

  /** Call it before the frontier is put in order again, which overwrites the place of the state that was expanded last. */
  #copyLatest(): void {
    const { from } = this.#system;
    from.words = from.words.slice(from.at, from.at + from.length);
    from.at = 0;
  }

  /** What it has found since the last exchange, for the other searches. */
  offer(divided: DividedSet): Offer {
    const first = this.#log.size - divided.offered;
    return divided.offer((at) => this.#log.parentOf(first + at));
  }

  /** Takes back the states that were found before, after all searches have compared what was offered. */
  takeBack(divided: DividedSet): void {
    const actions = this.#unsure ?? new IntList();
    const first = this.#log.size - actions.length;
    const recount = this.#recounter();
    let taken = 0;
    for (let at = 0; at < actions.length; at++) {
      const isKnown = divided.isKnown(at);
      recount(this.#log.parentOf(first + at), isKnown);
      if (!isKnown) continue;
      const action = actions.at(at);
      this.#found[action] = (this.#found[action] as number) - 1;
      this.#log.takeBack(first + at);
      taken++;
    }
    recount(INITIAL, false);
    this.#takenBack += taken;
    actions.clear();
    divided.goOn(taken);
  }

  /**
   * This level's states were compared before all searches had finished it, so not in the order of one search. The next level then
   * has to do without sleep sets, see docs/decisions/0028.
   */
  cutLevel(): void {
    this.#mustWake = true;
  }

  /** Ends the search since no search has found anything new. */
  finish(): void {
    this.done = true;
  }

  /** Moves the fingerprints and the waiting states to the disk. Call it between the expansions of two states. */
  moveTo(known: KnownStates, files: ChunkFiles): void {
    known.take(this.#own);
    this.#own = new VisitedSet();
    this.#visited = known;
    this.#unsure = new IntList();
    this.#frontier.moveTo(files);
  }

  /**
   * Takes back the states that were found since the last call and had been found before, as the disk shows.
   *
   * @param isLast whether the search has ended, so that only its counts are needed
   * @throws WriteError if the disk takes no more. Nothing has changed then
   */
  sift(isLast = false): void {
    if (!(this.#visited instanceof KnownStates) || this.#unsure === null) return;
    const actions = this.#unsure;
    const known = this.#visited.sift(isLast);
    this.#unsure = null;
    const first = this.#log.size - actions.length;
    const { parents, ordinals } = this.#log.cut(first);
    this.#copyLatest();
    const state = emptyCursor();
    const recount = this.#recounter();
    const waiting = this.#frontier.size;
    for (let index = first + actions.length - waiting; index < first + actions.length; index++) {
      this.#frontier.shift(state);
      const at = index - first;
      if (at >= 0) {
        const parent = parents[at] as number;
        const isKnown = known.has(state.lo, state.hi);
        recount(parent, isKnown);
        if (isKnown) {
          const action = actions.at(at);
          if (action !== INITIAL) this.#found[action] = (this.#found[action] as number) - 1;
          continue;
        }
        this.#log.push(parent, ordinals[at] as number);
      }
      this.reserve(state.length);
      this.words.set(state.words.subarray(state.at, state.at + state.length), this.at);
      this.#frontier.push(state.length, state.lo, state.hi, state.notes);
      this.at = this.#frontier.at;
    }
    recount(INITIAL, false);
    actions.clear();
    this.#unsure = actions;
  }

  /**
   * Corrects the outdegrees after some states seemed new and were not. Call the result for each state found since the last
   * comparison, in their order, and at last for INITIAL.
   */
  #recounter(): (parent: number, isKnown: boolean) => void {
    /** The last parent, how many new successors it seemed to have, and how many of them it had. */
    let [last, seeming, fresh] = [INITIAL, 0, 0];
    return (parent, isKnown) => {
      if (parent !== last) {
        if (fresh < seeming) this.#moveOutdegree(seeming, fresh);
        // Not in one assignment from a list: V8 would make that list for every parent.
        last = parent;
        seeming = 0;
        fresh = 0;
      }
      seeming++;
      if (!isKnown) fresh++;
    };
  }

  #moveOutdegree(from: number, to: number): void {
    this.outdegrees[from] = (this.outdegrees[from] ?? 0) - 1;
    this.outdegrees[to] = (this.outdegrees[to] ?? 0) + 1;
  }

  /** Ends a pause. @param room the number of further states before the next one */
  resume(room: number): void {
    this.#room = this.#visited.size + room;
    if (this.isAtLevelEnd) {
      this.#mayDescend = true;
      if (this.#visited instanceof DividedSet) this.#visited.descend(this.#levelEnd);
    }
    this.isAtLevelEnd = false;
    this.isPaused = false;
  }

  /** The findings so far. Call it while `isBetweenStates`, and before the search is divided or moved to the disk. */
  save(): SavedSearch {
    const { tags, lanes, capacity } = this.#own.tables;
    const [frontier, log] = [this.#frontier.save(), this.#log.save()];
    const { generated, passedOver, quiescent, outOfBudget, depth, full } = this;
    return {
      counts: {
        generated,
        passedOver,
        quiescent,
        outOfBudget,
        depth,
        fullDistinct: full.distinct,
        fullGenerated: full.generated,
        distinct: this.#own.size,
        queued: this.#frontier.size,
        levelEnd: this.#levelEnd,
        expanded: this.#parent + 1,
      },
      isConstrained: this.isConstrained,
      outdegrees: this.outdegrees,
      reached: this.#reached,
      judge: this.#judge.save(),
      capacity,
      chunks: [frontier.length, log.parents.length],
      arrays: [this.#taken, this.#found, tags, lanes, ...frontier, ...log.parents, ...log.ordinals],
    };
  }

  /** Continues a search that was saved, in place of one that has not begun. */
  load({ counts, chunks: [frontier, log], arrays, ...saved }: SavedSearch): void {
    const { distinct = 0, queued = 0, levelEnd = 0, fullDistinct = 0, fullGenerated = 0 } = counts;
    const { generated = 0, passedOver = 0, quiescent = 0, outOfBudget = 0, depth = 0, expanded = levelEnd } = counts;
    Object.assign(this, { generated, passedOver, quiescent, outOfBudget, depth, isConstrained: saved.isConstrained });
    Object.assign(this.full, { distinct: fullDistinct, generated: fullGenerated, quiescent });
    this.outdegrees = [...saved.outdegrees];
    for (const [name, path] of saved.reached) this.#reached.set(name, path);
    this.#judge.load(saved.judge);
    const [taken, found, tags, lanes, ...rest] = arrays;
    this.#taken = taken as Float64Array<ArrayBuffer>;
    this.#found = found as Float64Array<ArrayBuffer>;
    this.#own.load({ tags: tags as Uint8Array, lanes: lanes as Int32Array, capacity: saved.capacity }, distinct);
    this.#frontier.load(rest.slice(0, frontier) as Int32Array[], queued);
    const parents = rest.slice(frontier, frontier + log) as Uint32Array[];
    this.#log.load(parents, rest.slice(frontier + log) as Uint16Array[], expanded + queued);
    this.#levelEnd = levelEnd;
    this.#parent = expanded - 1;
    // In the middle of a level, the pause before the next one is still to come.
    this.#mayDescend = !this.#isOneOfSeveral || expanded === levelEnd;
    // Which transitions may sleep depends on what refinements had read, and a new process does not know that. The waiting states
    // are those of the next level, and often the rest of this one.
    this.#mustWake = this.#system.refines.length > 0;
    this.passesOver = this.#judgesByFingerprint && !this.#mustWake;
  }

  stop(limit: LimitName): void {
    if (!this.done) this.#end({ type: "limit", limit });
  }

  /** Ends the search with a fault in the spec that no function threw. */
  giveUp(reason: string): void {
    this.#fail(new FaultError(reason));
  }

  reserve(length: number): void {
    if (!this.#frontier.hasRoom(length)) this.#settle();
    this.#frontier.reserve(length);
    this.words = this.#frontier.words;
    this.at = this.#frontier.at;
  }

  isKnown(lo: number, hi: number, action: number): boolean {
    if (this.done) return true;
    if (this.#mayBeQuiescent) this.#mayBeQuiescent = !this.#quiescence.isLeftBy(lo, hi, action);
    if (!this.#judgesByFingerprint) return false;
    const from = this.#from;
    // A step that changes nothing needs no look-up. Some models have more of them than of all others.
    const isThere = lo === from.lo && hi === from.hi;
    if (!isThere && !this.#recognizes(lo, hi)) return false;
    this.#count(action);
    return true;
  }

  /** Whether a state is known. While successors are looked up together, only recent ones are recognized. */
  #recognizes(lo: number, hi: number): boolean {
    const { recent } = this;
    if (recent !== null && recent.has(lo, hi)) {
      this.#recalled++;
      return true;
    }
    if (this.#collects || !this.#visited.has(lo, hi)) return false;
    recent?.add(lo, hi);
    return true;
  }

  hasFound(_state: Cursor, lo: number, hi: number): boolean {
    return this.#visited.has(lo, hi) || this.#candidates.has(lo, hi);
  }

  countSleeping(action: number): void {
    if (this.done) return;
    this.passedOver++;
    this.#count(action);
  }

  emit(length: number, lo: number, hi: number, notes: Notes, action: number, _detail: number): boolean {
    if (this.done) return false;
    const isInitial = action === INITIAL;
    if (this.#mayBeQuiescent) this.#mayBeQuiescent = !this.#quiescence.isLeftBy(lo, hi, action);
    this.#count(action);
    this.#pointAtLast(length);
    const broken = this.#judgesSteps ? this.#brokenStep(isInitial) : null;
    const within = this.#constraint === null || this.#constraint.test();
    if (!within) this.isConstrained = true;
    if (!within) {
      if (!this.#visited.has(lo, hi)) this.#judgeLast(isInitial);
    } else if (this.#collects || this.#visited.add(lo, hi)) {
      const { at } = this;
      this.recent?.add(lo, hi);
      this.#frontier.push(length, lo, hi, notes);
      this.at = this.#frontier.at;
      if (this.#collects) this.#candidates.add(lo, hi, at, this.#parent, this.#ordinal - 1, action);
      else this.#keep(this.#parent, this.#ordinal - 1, action);
      this.#judgeLast(isInitial);
    }
    if (broken !== null && !this.done) this.#violate(broken.kind, broken.name);
    this.#isJudging = false;
    const isAtLimit = this.#visited.size + this.#candidates.size >= this.#statesMax;
    if (this.#candidates.isFull || isAtLimit) this.#settle();
    if (this.#visited.size >= this.#statesMax) this.stop("max-states");
    return within;
  }

  /** Adds the candidates to the states found, unless they are known. */
  #settle(): void {
    this.#candidates.settle(this.#visited, this.#frontier, this.#keep);
  }

  /** Notes how a new state was found, which is in the frontier. */
  readonly #keep = (parent: number, ordinal: number, action: number): void => {
    this.#log.push(parent, ordinal);
    this.#unsure?.push(action);
    if (action === INITIAL) return;
    this.#found[action] = (this.#found[action] as number) + 1;
    if (parent !== this.#finder) this.#finds = 0;
    this.#finder = parent;
    this.#moveOutdegree(this.#finds, ++this.#finds);
  };

  #pointAtLast(length: number): void {
    const to = this.#to;
    to.words = this.words;
    to.at = this.at;
    to.length = length;
    this.#isJudging = true;
  }

  #brokenStep(isInitial: boolean): BrokenStep | null {
    return isInitial ? brokenBeginning(this.#system) : brokenStep(this.#system);
  }

  #judgeLast(isInitial: boolean): void {
    const judgement = this.#judge.judge(isInitial);
    if (judgement !== UNREMARKABLE) this.#note(judgement);
  }

  #note({ reached, violated }: Judgement): void {
    for (const { name } of reached) this.#reached.set(name, this.#pathToLast());
    if (violated !== null) this.#violate("always", violated.name);
  }

  /** Counts one successor of the expanded state, or one initial state. */
  #count(action: number): void {
    this.generated++;
    if (this.#ordinal++ >= SUCCESSORS_MAX) throw tooMany(action === INITIAL ? "initial states" : "successors");
    if (action === INITIAL) return;
    if (action >= this.#taken.length) this.#makeRoomFor(action);
    this.#taken[action] = (this.#taken[action] as number) + 1;
  }

  #makeRoomFor(action: number): void {
    const taken = new Float64Array(2 * action);
    const found = new Float64Array(2 * action);
    taken.set(this.#taken);
    found.set(this.#found);
    this.#taken = taken;
    this.#found = found;
  }

  #start(): void {
    this.#own.reserve(Math.min(this.#statesExpected, this.#statesMax));
    this.#system.initial(this);
    this.full.generated = this.#ordinal;
    this.#levelEnd = 0;
    this.#parent = INITIAL;
    if (!this.done && this.#frontier.size === 0) this.done = true;
  }

  #expand(): void {
    if (this.#frontier.size === 0) {
      this.done = true;
      return;
    }
    const index = this.#parent + 1;
    if (index === this.#levelEnd) {
      if (!this.#mayDescend) {
        this.isPaused = true;
        this.isAtLevelEnd = true;
        return;
      }
      if (this.depth >= this.#depthMax) return this.stop("max-depth");
      this.depth++;
      this.#levelEnd = this.#log.size;
      this.#mayDescend = !this.#isOneOfSeveral;
      this.passesOver = this.#judgesByFingerprint && !this.#mustWake;
      this.#mustWake = false;
      this.#chooseLookUps();
    }
    this.#parent = index;
    this.#ordinal = 0;
    this.#frontier.shift(this.#from);
    if (this.#takenBack > 0 && this.#log.isTakenBack(index)) {
      this.#takenBack--;
      return;
    }
    this.outdegrees[0] = (this.outdegrees[0] ?? 0) + 1;
    const { size } = this.#system;
    this.#mayBeQuiescent = this.#judgesQuiescent;
    this.#system.successors(this);
    if (this.#mayBeQuiescent && !this.done) this.#judgeQuiescent(index, size);
    this.full.distinct += size;
    this.full.generated += size * this.#ordinal;
    if (this.#forbidsDeadlock && this.#ordinal === 0 && !this.done) {
      this.#end({ type: "violated", kind: "deadlock", name: "deadlock", path: this.#log.path(index) });
    }
    if (index + 1 === this.#levelEnd) this.#settle();
    if (this.#frontier.size === 0) this.#endWithoutStates();
    if (this.#visited.size + this.#candidates.size >= this.#room) this.isPaused = true;
  }

  /** No state waits. If successors were left out, that does not show that there are none. */
  #endWithoutStates(): void {
    if (this.depth === this.#depthOfJudging && this.passedOver > 0) this.stop("max-depth");
    this.done = true;
  }

  /** Decides for the next level whether successors are looked up together, and whether by a flat loop. */
  #chooseLookUps(): void {
    const { size } = this.#visited;
    const hasConstraint = this.#constraint !== null;
    // A constraint leaves few transitions asleep, so only the recent states can keep most known successors away.
    const mayCollect = this.#judgesByFingerprint && (!hasConstraint || this.recent !== null);
    this.#collects = mayCollect && isWorthCollecting(size, this.generated - this.passedOver - this.#recalled);
    if (this.#collects && !hasConstraint && !this.#judgesQuiescent && size >= this.flatFrom)
      this.#flatLoop ??= this.#system.flatLoop?.() ?? null;
  }

  /** Lets the flat loop expand fewer than `left` states, and returns how many. The last one of a level is left to `#expand`. */
  #expandFlat(loop: FlatLoop, left: number): number {
    const stretch = this.#stretch;
    const first = this.#parent + 1;
    if (!stretch.isWorthTrying(first) || !this.#collects || !this.passesOver || this.#judge.testsAll) return 0;
    const end = Math.min(first + left, this.#levelEnd) - 1;
    stretch.taken = this.#taken;
    stretch.hasTakenBack = this.#takenBack > 0;
    // The loop must not reach a limit, which only `#expand` would notice.
    while (this.#visited.size + CANDIDATES_MAX < Math.min(this.#room, this.#statesMax)) {
      stretch.tryWith(loop, this.#parent + 1, end);
      this.#countStretch(stretch);
      if (!this.#candidates.isFull) break;
      this.#settle();
    }
    return this.#parent + 1 - first;
  }

  #countStretch({ next, expanded, generated, written }: Stretch): void {
    this.#takenBack -= next - (this.#parent + 1) - expanded;
    this.#parent = next - 1;
    this.at = this.#frontier.at;
    if (expanded > 0) this.outdegrees[0] = (this.outdegrees[0] ?? 0) + expanded;
    this.generated += generated;
    this.passedOver += generated - written;
    this.full.distinct += expanded;
    this.full.generated += generated;
  }

  #judgeQuiescent(index: number, size: number): void {
    const end = this.#quiescence.endHere();
    if (end === "budget") this.outOfBudget++;
    if (end !== "quiescent") return;
    this.quiescent++;
    this.full.quiescent += size;
    const name = this.#quiescence.firstBroken()?.name;
    if (name !== undefined) this.#end({ type: "violated", kind: "quiescent", name, path: this.#log.path(index) });
  }

  #violate(kind: "always" | "step" | "nodeStep" | "refines", name: string): void {
    this.#end({ type: "violated", kind, name, path: this.#pathToLast() });
  }

  /** The path to the last successor of the expanded state. */
  #pathToLast(): readonly number[] {
    const ordinal = this.#ordinal - 1;
    return this.#parent === INITIAL ? [ordinal] : [...this.#log.path(this.#parent), ordinal];
  }

  #end(ending: Ending): void {
    this.ending = ending;
    this.done = true;
  }

  /**
   * An error in the spec ends the search, with the path to the state that was being tested or expanded. Other errors are thrown
   * again. If the search has already ended, the first reason stays.
   */
  #fail(error: unknown): void {
    if (error instanceof RangeError && /allocation|array length/i.test(error.message)) return this.stop("memory");
    if (!(error instanceof SpecError)) throw error;
    if (this.done) return;
    const expanded = this.#parent === INITIAL ? [] : this.#log.path(this.#parent);
    const path = this.#isJudging ? this.#pathToLast() : expanded;
    this.#end({ type: "failed", error, path });
  }
}
