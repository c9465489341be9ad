/** Decides which reductions are sound for a state space, and begins a search again if one turns out not to be. */

import { ClusterSystem } from "../cluster/system.ts";
import type { Cursor } from "../engine/frontier.ts";
import { Explorer } from "../engine/explorer.ts";
import type { ActionCount, Ending, Limits } from "../engine/limits.ts";
import { REMAINDER } from "../engine/reads.ts";
import type { StatePredicate, System } from "../engine/system.ts";
import type { SymmetryReduction } from "../symmetry/index.ts";
import { enterLastStep } from "../trace/trace.ts";
import { DeadMessages } from "./dead-messages.ts";
import type { EquivalentLocals } from "./equivalent-locals.ts";
import { fullPath } from "./full-path.ts";
import { lastingProperties } from "./lasting-properties.ts";
import { reasonAgainstPruning } from "./obstacles.ts";
import { PrunedSystem } from "./pruned-system.ts";
import { ScoutedSystem } from "./scout.ts";
import { OFF_WITH_DEAD_MESSAGES, Shortcuts } from "./shortcuts.ts";

/** The reductions of a run, for its report: those that were on, and why others were off. */
export interface ReductionReport {
  readonly on: readonly string[];
  readonly off: readonly string[];
  /** Whether the states that were explored stand for known numbers of states, so that the counts are those of the full space. */
  readonly isCounted: boolean;
  /**
   * Set if symmetry was used, if only for a while, or a limit on depth has switched reductions off. Of a manifest's counts, only those
   * of the whole space can be compared then.
   */
  readonly isVariant?: true;
}

/** The result of a search as paths through the full system. */
export interface Findings {
  readonly ending: Ending | null;
  readonly reached: ReadonlyMap<string, readonly number[]>;
}

/**
 * A function has not returned in a reduced search, which also calls it with inputs that no run has. What the search has learnt may be
 * incomplete then, so it can't go on.
 */
export class LateGuess extends Error {}

/** See `fullPath`. */
type FullPath = (path: readonly number[], isAboutStep?: boolean) => readonly number[];

const DEAD_MESSAGES = "dead messages";

const SYMMETRY = "symmetry";

/** Why a declared symmetry may be of no use. */
const MIXED_EFFECTS = "effects wait for the disk in an order that does not follow from names alone";

const OFF_WITH_DEPTH_MAX: readonly string[] = [
  "immediate restarts and covered states: with them, a violation may lie deeper",
  "unread histories and equivalent local states: with them, a violation may lie deeper",
];

/** After a message was wrongly taken for dead, the search goes on to learn more, until it has found so many times more states. */
const LEARNING = 4;
/** So many states are explored without leaving out messages first: a small search ends there, and is faster so. */
const FULL_FIRST = 10_000;
/** Running ahead ends at so many times more states: there may be no end to what follows a violation. */
const SCOUTED = 20;

export class Reduction {
  readonly #system: System;
  readonly #limits: Limits;
  #dead: DeadMessages | null;
  /** Those of the search that is going on, if equivalent local states count as one there. */
  #deadHere: DeadMessages | null = null;
  #symmetry: SymmetryReduction | null;
  readonly #beganWithSymmetry: boolean;
  /** Why symmetry is off, if it is wanted and off. */
  #withoutSymmetry: readonly string[];
  readonly #off: string[] = [];
  /** The pruned system that is being explored, or null if it is the full one. */
  #pruned: PrunedSystem | null = null;
  /** The paths to `sometimes` properties that were reached before the pruned system was explored. */
  readonly #reached = new Map<string, readonly number[]>();
  /** Null if they are of no use. */
  #shortcuts: Shortcuts | null = null;
  /** Whether the search that is going on takes them. */
  #isShort = false;
  /** The violation that such a search has found, until the shortest one is found. */
  #found: Ending | null = null;
  #shortened: readonly string[] = [];
  /** The number of states after which a refuted search begins again; 0 if it is not refuted. */
  #learnsUntil = 0;
  #isScouting = false;
  readonly #fullFirst: number;
  /** Whether the first search is over, which is in full and ends at `#fullFirst` states. */
  #isLarge = false;
  /** Whether a call was stopped in its middle, since no time was left. */
  #isAbandoned = false;

  /**
   * @param symmetry that the state space declares, or why it has none; null if it is not wanted
   * @param isSymmetryAlone whether no other reduction is wanted
   * @param fullFirst the number of states to explore in full first; tests choose fewer
   */
  constructor(
    system: System,
    limits: Limits,
    symmetry: SymmetryReduction | string | null = null,
    isSymmetryAlone = false,
    fullFirst: number = FULL_FIRST,
  ) {
    this.#system = system;
    // A search that begins several times is faster if its visited set grows.
    this.#limits = { ...limits, statesExpected: 0 };
    this.#fullFirst = fullFirst;
    const obstacle = typeof symmetry === "string" ? symmetry : (symmetry?.obstacle ?? null);
    this.#symmetry = typeof symmetry === "string" || obstacle !== null ? null : symmetry;
    this.#beganWithSymmetry = this.#symmetry !== null;
    this.#withoutSymmetry = obstacle === null ? [] : [`${SYMMETRY}: ${obstacle}`];
    this.#dead = isSymmetryAlone ? null : this.#deadMessagesOf(system);
    if (this.#dead === null || !(system instanceof ClusterSystem)) return;
    if (limits.depthMax === undefined) this.#shortcuts = new Shortcuts(system, this.#symmetry !== null);
    else this.#shortened = OFF_WITH_DEPTH_MAX;
  }

  get report(): ReductionReport {
    const symmetry = this.#symmetry === null ? [] : [SYMMETRY];
    const shortcuts = this.#isShort ? this.#shortcuts : null;
    const on = this.#pruned === null ? symmetry : [DEAD_MESSAGES, ...(shortcuts?.on ?? []), ...symmetry];
    const isSmall = this.#dead !== null && !this.#isLarge && this.#off.length === 0;
    const off = isSmall ? [`${DEAD_MESSAGES}: a search of few states is faster in full`] : this.#off;
    const isVariant = this.#beganWithSymmetry || (this.#pruned !== null && this.#limits.depthMax !== undefined);
    return {
      ...(isVariant ? { isVariant } : {}),
      on,
      off: [
        ...off,
        ...(this.#off.length > 0 && this.#system instanceof ClusterSystem ? [OFF_WITH_DEAD_MESSAGES] : []),
        ...(this.#pruned === null ? [] : this.#shortened),
        ...(shortcuts?.off ?? []),
        ...this.#withoutSymmetry,
      ],
      isCounted: this.#pruned === null,
    };
  }

  /** Whether functions may be called with inputs that no run has. */
  get isGuessing(): boolean {
    return this.#isLarge && this.#off.length === 0;
  }

  /** Does without all reductions but symmetry. Call it before `begin`. @param lateness the message of a `LateGuess` */
  keepMessages(lateness: string): void {
    this.#dead = null;
    this.#shortcuts = null;
    this.#off.push(`${DEAD_MESSAGES}: ${lateness}. This reduction also tries inputs that no run has`);
  }

  /** Ends a search whose time ran out within a call. Its findings are dropped: to check them, that call might be made again. */
  abandon(explorer: Explorer): void {
    this.#isAbandoned = true;
    explorer.ending = { type: "limit", limit: "time-limit" };
    explorer.done = true;
  }

  /**
   * Call it before `findings`. A search that was stopped within a level has guesses left to make, and one of them may not return.
   *
   * @param returns makes calls, and tells whether they have returned in time
   */
  end({ ending }: Explorer, returns: (calls: () => void) => boolean): void {
    const wasStopped = ending?.type === "limit" && ending.limit !== "max-states" && ending.limit !== "max-depth";
    if (wasStopped && this.isGuessing) this.#isAbandoned ||= !returns(() => (this.#deadHere ?? this.#dead)?.catchUp());
  }

  /** The first search. */
  begin(): Explorer {
    if (this.#dead === null) return this.#explore(false);
    const system = this.#symmetry?.over(this.#system) ?? this.#system;
    return searchOf(system, { ...this.#limits, statesMax: Math.min(this.#fullFirst, this.#statesMax) });
  }

  /**
   * The search to continue with: the given one, unless it has to begin again. That is decided between two levels, or at its end,
   * since the counts must not depend on the machine's speed.
   */
  follow(explorer: Explorer): Explorer {
    if (!explorer.done && !explorer.isAtLevelEnd) return explorer;
    const next = this.#decide(explorer);
    if (next === explorer && !explorer.done) explorer.resume(Number.POSITIVE_INFINITY);
    return next;
  }

  #decide(explorer: Explorer): Explorer {
    if (this.#symmetry?.isRefuted === true) {
      this.#withoutSymmetry = [`${SYMMETRY}: ${MIXED_EFFECTS}`];
      this.#symmetry = null;
      return this.#isLarge ? this.#explore(this.#pruned !== null) : this.begin();
    }
    const dead = this.#dead;
    if (dead === null || this.#off.length > 0) return explorer;
    if (this.#isScouting) {
      const { done, ending } = explorer;
      if (!done || (ending?.type === "limit" && ending.limit !== "max-states")) return explorer;
      this.#isScouting = false;
      return this.#explore(true);
    }
    if (!this.#isLarge) {
      const { ending, distinct } = explorer;
      const isAtLimit = ending?.type === "limit" && ending.limit === "max-states" && distinct < this.#statesMax;
      return isAtLimit ? this.#reduce(dead, explorer) : explorer;
    }
    const { sometimes } = this.#system;
    const reader = lastingProperties(this.#system).find(readsMessages);
    if (reader !== undefined) {
      const name = reader === this.#system.constraint ? "the constraint" : reader.name;
      this.#off.push(`${DEAD_MESSAGES}: ${name} reads the messages in flight`);
      return this.#pruned === null ? explorer : this.#explore(false);
    }
    // Such a property has to be reached in the full system first.
    const reached = this.#pruned === null ? explorer.reached : this.#reached;
    const isReading = sometimes.some((property) => readsMessages(property) && !reached.has(property.name));
    if (this.#pruned === null) {
      if (isReading || explorer.done) return explorer;
      for (const [name, path] of explorer.reached) this.#reached.set(name, path);
      return this.#explore(true);
    }
    if (isReading) return this.#explore(false);
    if (this.#isRefuted) return this.#repeat(explorer);
    return this.#shortcuts === null ? explorer : this.#followShortcuts(this.#shortcuts, explorer);
  }

  /** Takes shortcuts as soon as no shortest trace is wanted any more, and gives them up if there is a violation or one is unsound. */
  #followShortcuts(shortcuts: Shortcuts, explorer: Explorer): Explorer {
    const { ending, distinct, reached } = explorer;
    if (!this.#isShort) {
      // A search that has just ended begins again too: whether it has does not depend on the states alone, and the counts have to.
      const isReached = this.#system.sometimes.every(({ name }) => reached.has(name) || this.#reached.has(name));
      if (ending !== null || distinct < this.#fullFirst || !isReached) return explorer;
      for (const [name, path] of this.findings(explorer).reached) this.#reached.set(name, path);
      return this.#explore(true);
    }
    // First, since a violation may exist only because of an unsound shortcut.
    if (ending !== null && ending.type !== "limit" && ending.path.length > 0 && this.#pruned !== null) {
      enterLastStep(this.#pruned, ending.path);
      shortcuts.restarts?.lookAtEnd();
    }
    const isRefuted = this.#system instanceof ClusterSystem && shortcuts.giveUp(this.#system);
    if (isRefuted || shortcuts.wereMisread) return this.#explore(true);
    if (ending !== null && ending.type !== "limit") {
      this.#found = this.findings(explorer).ending;
      const { on } = shortcuts;
      if (on.length > 0) this.#shortened = [`${on.join(" and ")}: the trace is shorter without them`];
      shortcuts.unread.end();
      this.#shortcuts = null;
      return this.#explore(true);
    }
    return explorer;
  }

  /** Whether the search that is going on has relied on something that is not so, by all that is known now. */
  get #isRefuted(): boolean {
    const dead = this.#deadHere ?? this.#dead;
    dead?.catchUp();
    return dead?.isRefuted === true || this.#shortcuts?.equivalents?.isRefuted === true;
  }

  get #statesMax(): number {
    return this.#limits.statesMax ?? Number.POSITIVE_INFINITY;
  }

  /** Runs ahead before the reduced search, and keeps what the one in full has found. */
  #reduce(dead: DeadMessages, explorer: Explorer): Explorer {
    this.#isLarge = true;
    for (const [name, path] of explorer.reached) this.#reached.set(name, path);
    if (!(this.#system instanceof ClusterSystem)) return this.#explore(true);
    this.#isScouting = true;
    // It has to meet the steps of states with exchanged names too.
    const system = this.#symmetry?.checked ?? this.#system;
    return searchOf(new ScoutedSystem(system, this.#system, dead), { statesMax: SCOUTED * this.#fullFirst });
  }

  /** The number of states that were found and not expanded, see `CoveredStates`. */
  get coveredStates(): number {
    return this.#isShort ? (this.#shortcuts?.covered?.count ?? 0) : 0;
  }

  /** How often each action was taken, with the restarts that were not transitions of their own. */
  actionsOf({ actionCounts }: Explorer): readonly ActionCount[] {
    const merged = this.#isShort ? (this.#shortcuts?.restarts?.merged ?? 0) : 0;
    return actionCounts.map((count) => (count.name === "restart" ? { ...count, taken: count.taken + merged } : count));
  }

  /** The findings of a search, as paths through the full system. The search can't go on afterwards. */
  findings({ ending, reached }: Pick<Explorer, "ending" | "reached">): Findings {
    if (this.#isAbandoned && this.isGuessing) {
      this.#shortcuts?.unread.end();
      return { ending: this.#found ?? ending, reached: this.#reached };
    }
    const pruned = this.#pruned;
    if (pruned === null) return { ending, reached: new Map([...this.#reached, ...reached]) };
    const full: FullPath = (path, isAboutStep) => fullPath(pruned, this.#system, path, isAboutStep);
    // A limit may end a refuted search. Its paths can't be run again: messages are back that had left the network.
    const paths = this.#isRefuted ? [] : [...reached];
    // A limit may also end it in the level in which a property first reads messages. That may hold only without the dead ones.
    const readers = this.#system.sometimes.filter(readsMessages).map(({ name }) => name);
    const own = paths.filter(([name]) => !readers.includes(name));
    const findings = {
      ending: endingOf(ending, this.#found, full),
      reached: new Map([...own.map(([name, path]) => [name, full(path)] as const), ...this.#reached]),
    };
    // States are shown with all histories.
    this.#shortcuts?.unread.end();
    return findings;
  }

  #explore(isPruned: boolean): Explorer {
    this.#learnsUntil = 0;
    this.#shortcuts?.unread.end();
    this.#pruned = null;
    this.#isShort = false;
    if (isPruned && this.#dead !== null && this.#system instanceof ClusterSystem) {
      const sometimes = this.#system.sometimes.filter(({ name }) => !this.#reached.has(name));
      const symmetry = this.#symmetry;
      const twinsOf = (state: Cursor): readonly Cursor[] => symmetry?.twinsOf(state) ?? [];
      const shortcuts = sometimes.length === 0 ? this.#shortcuts : null;
      this.#isShort = shortcuts !== null;
      const dead = this.#deadWith(this.#dead, shortcuts?.equivalents ?? null);
      this.#pruned = new PrunedSystem(this.#system, dead, sometimes, twinsOf, shortcuts);
    }
    const below = this.#pruned ?? this.#system;
    const system = this.#symmetry?.over(below) ?? below;
    if (this.#isShort) this.#shortcuts?.begin(system.always);
    return searchOf(system, this.#limits);
  }

  /** The dead messages of the next search. More of them are dead if equivalent local states count as one. */
  #deadWith(dead: DeadMessages, equivalents: EquivalentLocals | null): DeadMessages {
    if (this.#deadHere !== null) dead.hearFrom(this.#deadHere);
    dead.isRefuted = false;
    equivalents?.begin();
    this.#deadHere = equivalents?.areFound === true ? dead.among(equivalents) : null;
    return this.#deadHere ?? dead;
  }

  /** Begins a refuted search again, once it has learnt enough. */
  #repeat(explorer: Explorer): Explorer {
    const { distinct, done } = explorer;
    if (this.#learnsUntil === 0) this.#learnsUntil = distinct * LEARNING;
    return !done && distinct < this.#learnsUntil ? explorer : this.#explore(true);
  }

  /** Finds dead messages, unless that is not sound for the system. */
  #deadMessagesOf(system: System): DeadMessages | null {
    const reason = reasonAgainstPruning(system);
    if (reason !== null) this.#off.push(`${DEAD_MESSAGES}: ${reason}`);
    if (reason !== null || !(system instanceof ClusterSystem)) return null;
    // An answer is a transition, though it leads nowhere. These would miss it.
    const isMissed = system.step.length > 0 || system.quiescent.length > 0 || system.deadlock === "forbidden";
    return new DeadMessages(system, !isMissed, null, this.#symmetry?.steps ?? null);
  }
}

/** @param found a violation that was found before, for which a shorter trace was searched */
function endingOf(ending: Ending | null, found: Ending | null, full: FullPath): Ending | null {
  if (ending === null) return found;
  if (ending.type === "limit") return found ?? ending;
  // A crash that breaks a `step` or `nodeSteps` property is never merged with a restart.
  return { ...ending, path: full(ending.path, ending.type === "violated" && ending.kind === "refines") };
}

function readsMessages({ parts }: StatePredicate): boolean {
  return (parts & REMAINDER) !== 0;
}

/**
 * A search that pauses before each level. It has no recent states: what a reduction learns may depend on which successors are
 * recognized as known before they are written, and so may the reduced counts in users' manifests.
 */
function searchOf(system: System, limits: Limits): Explorer {
  const explorer = new Explorer(system, limits, true);
  explorer.recent = null;
  return explorer;
}
