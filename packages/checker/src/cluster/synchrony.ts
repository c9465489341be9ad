/** Partial synchrony: the time that is left on each running timer, once the cluster is synchronous. */

import type { Signature } from "@quorate/core";
import { smallest } from "../extremes.ts";
import { IdMap } from "../engine/id-map.ts";
import { ABSENT, PairMap } from "../engine/pair-map.ts";
import { Table } from "../engine/table.ts";
import { isEqual } from "../values/equal.ts";
import { Hasher } from "../values/hash.ts";
import type { ConditionsTable, Time, TimeLeft } from "./budgets.ts";
import type { NodeEvent, Synchrony } from "./cluster.ts";
import type { Local } from "./local.ts";
import type { Outcomes } from "./outcomes.ts";

/** A timer that fires next. */
interface DueTimer {
  readonly node: string;
  readonly timer: string;
  /** False for one that was running when the cluster became synchronous, and may as well fire later. */
  readonly isCertain: boolean;
}

/** What an event does to the timers of its node: whether none keeps running, and then which are set or cleared, in order. */
interface TimerChange {
  readonly node: string;
  readonly clearsAll: boolean;
  readonly steps: readonly { readonly type: "setTimer" | "clearTimer"; readonly timer: string }[];
}

/** In place of the number of a change: the timers stay as they are. No table has so many changes. */
const NO_CHANGE = 2 ** 30 - 2;

export class Clocks {
  readonly #lengths: Synchrony<Signature>["timers"];
  readonly #lengthsAt: NonNullable<Synchrony<Signature>["timersAt"]>;
  /**
   * The greatest common divisor of all lengths, in steps of which time passes. Shorter steps would be further states, and no further
   * order of events: lengths in milliseconds would make a search endless.
   *
   * With strongly fair timers it is half of that. It then matters whether an event comes just before a timer is due or at that moment,
   * and with whole steps no event could come within the shortest length.
   */
  readonly #unit: number;
  readonly since: NonNullable<Synchrony<Signature>["since"]>;
  readonly areSimultaneous: boolean;
  readonly #phases: NonNullable<Synchrony<Signature>["phases"]>;
  readonly #conditions: ConditionsTable;
  readonly #outcomes: Outcomes;
  /** They are not part of states, so they have a hasher of their own. */
  readonly #changes = new Table<TimerChange>("a change of timers", new Hasher(0, false));
  readonly #changeByOutcome = new IdMap();
  /** (conditions, change) to the conditions after it. */
  readonly #after = new PairMap();
  /** By conditions, see `allMoments`. */
  readonly #moments: (readonly number[] | undefined)[] = [];
  /** By conditions. */
  readonly #areRunning: (boolean | undefined)[] = [];
  readonly #hasTimers: (boolean | undefined)[] = [];

  /** @param isStrong whether timers are strongly fair */
  constructor(
    { timers, timersAt = {}, simultaneous = false, since = "sometime", phases = "any" }: Synchrony<Signature>,
    conditions: ConditionsTable,
    outcomes: Outcomes,
    isStrong: boolean,
  ) {
    this.#lengths = timers;
    this.#lengthsAt = timersAt;
    const lengths = [timers, ...Object.values(timersAt)].flatMap((own = {}) =>
      Object.values(own).flatMap((length) => length ?? []),
    );
    this.#unit = (lengths.length === 0 ? 1 : lengths.reduce(commonDivisor)) / (isStrong ? 2 : 1);
    this.since = since;
    this.areSimultaneous = simultaneous;
    this.#phases = phases;
    this.#conditions = conditions;
    this.#outcomes = outcomes;
  }

  /** Whether the cluster is synchronous. */
  areRunning(conditions: number): boolean {
    return (this.#areRunning[conditions] ??= this.#timeLeft(conditions) !== null);
  }

  /** Whether any timer is running that will fire. */
  hasTimers(conditions: number): boolean {
    return (this.#hasTimers[conditions] ??= Object.values(this.#timeLeft(conditions) ?? {}).some(
      (timers) => Object.keys(timers).length > 0,
    ));
  }

  /** The conditions once it is: no faults are left, unless it always was. */
  begin(conditions: number, nodes: readonly (readonly [name: string, local: Local])[]): number {
    const { left } = this.#conditions.table.value(conditions);
    const isStart = this.since === "start";
    const timeLeft = nodes.map(([name, local]) => {
      const lengths = (local.status === "up" ? local.timers : []).flatMap((timer) => {
        const length = this.#lengthOf(name, timer);
        return length === undefined ? [] : [[timer, this.#phases === "equal" ? length : { atMost: length }] as const];
      });
      return [name, Object.fromEntries(lengths)] as const;
    });
    return this.#conditions.table.intern({
      left: isStart ? left : Object.fromEntries(Object.keys(left).map((budget) => [budget, 0])),
      side: null,
      timeLeft: Object.fromEntries(timeLeft),
    });
  }

  /** The conditions after an outcome, which may set, clear or use up timers of its node. */
  after(conditions: number, outcome: number): number {
    return this.#afterChange(conditions, this.#changeOf(outcome));
  }

  /** The same for an event that has no outcome yet. */
  afterEvent(conditions: number, event: NodeEvent<Signature>): number {
    return this.#afterChange(conditions, this.#numberOf(timerChangeOf(event)));
  }

  #numberOf(change: TimerChange): number {
    return change.clearsAll || change.steps.length > 0 ? this.#changes.intern(change) : NO_CHANGE;
  }

  #afterChange(conditions: number, change: number): number {
    if (change === NO_CHANGE) return conditions;
    const known = this.#after.get(conditions, change);
    if (known !== ABSENT) return known;
    const next = this.#changed(conditions, this.#changes.value(change));
    this.#after.add(conditions, change, next);
    return next;
  }

  /** The conditions at each moment at which a timer may fire next. If all times are known, there is only one. */
  momentsOfTimers(conditions: number): readonly number[] {
    return this.#phases === "equal"
      ? [this.#later(conditions, this.#deadline(conditions))]
      : this.allMoments(conditions);
  }

  /** The same for what has no time of its own: requests and restarts. */
  momentsOfOthers(conditions: number): readonly number[] {
    return this.#phases === "equal" ? [conditions] : this.allMoments(conditions);
  }

  /** The conditions at each moment from now until the next timer has to fire. */
  allMoments(conditions: number): readonly number[] {
    return (this.#moments[conditions] ??= Array.from(
      { length: this.#deadline(conditions) / this.#unit + 1 },
      (_, step) => this.#later(conditions, step * this.#unit),
    ));
  }

  /** The timers that may fire at one of these moments. */
  due(conditions: number): readonly DueTimer[] {
    return Object.entries(this.#timeLeft(conditions) ?? {}).flatMap(([node, timers]) =>
      Object.entries(timers).flatMap(([timer, left]) => {
        const isCertain = (typeof left === "object" ? left.atMost : left) === 0;
        return isCertain || typeof left === "object" ? [{ node, timer, isCertain }] : [];
      }),
    );
  }

  /** The time until the next timer has to fire; 0 if none is running. */
  #deadline(conditions: number): number {
    const all = Object.values(this.#timeLeft(conditions) ?? {}).flatMap((timers) => Object.values(timers));
    return all.length === 0 ? 0 : smallest(all.map((left) => Number(typeof left === "object" ? left.atMost : left)));
  }

  /** The conditions after some time. */
  #later(conditions: number, time: number): number {
    if (time === 0) return conditions;
    const later = Object.entries(this.#timeLeft(conditions) ?? {}).map(([node, timers]) => {
      const left = Object.entries(timers).map(
        ([timer, now]) =>
          [timer, typeof now === "object" ? { atMost: minus(now.atMost, time) } : minus(now, time)] as const,
      );
      return [node, Object.fromEntries(left)] as const;
    });
    return this.#conditions.withTimeLeft(conditions, Object.fromEntries(later));
  }

  #timeLeft(conditions: number): TimeLeft | null {
    return this.#conditions.table.value(conditions).timeLeft ?? null;
  }

  /** The number of what an outcome does to the timers of its node. Thousands of outcomes do the same few things. */
  #changeOf(outcome: number): number {
    const known = this.#changeByOutcome.get(outcome);
    if (known !== ABSENT) return known;
    const event = this.#outcomes.events[outcome] ?? null;
    const change = event === null ? NO_CHANGE : this.#numberOf(timerChangeOf(event));
    this.#changeByOutcome.set(outcome, change);
    return change;
  }

  #changed(conditions: number, change: TimerChange): number {
    const timeLeft = this.#timeLeft(conditions);
    if (timeLeft === null) return conditions;
    const { node, clearsAll, steps } = change;
    const before = timeLeft[node];
    const timers = steps.reduce<TimeLeft[string]>(
      (so, { type, timer }) => (type === "setTimer" ? this.#set(so, node, timer) : without(so, timer)),
      clearsAll ? {} : (before ?? {}),
    );
    // Most events leave the timers as they are, and to compare one node's is faster than to hash those of all.
    if (isEqual(timers, before)) return conditions;
    return this.#conditions.withTimeLeft(conditions, { ...timeLeft, [node]: timers });
  }

  /** A timer without a length never fires. */
  #set(timers: TimeLeft[string], node: string, timer: string): TimeLeft[string] {
    const length = this.#lengthOf(node, timer);
    return length === undefined ? timers : { ...timers, [timer]: length };
  }

  #lengthOf(node: string, timer: string): number | undefined {
    return this.#lengthsAt[node]?.[timer] ?? this.#lengths[timer];
  }
}

function timerChangeOf(event: NodeEvent<Signature>): TimerChange {
  const { node } = event;
  if (event.type === "crash") return { node, clearsAll: true, steps: [] };
  const input = event.type === "input" ? event.input : null;
  const fired = input?.type === "timeout" ? [{ type: "clearTimer", timer: input.timer } as const] : [];
  const effects = event.effects.filter((effect) => effect.type === "setTimer" || effect.type === "clearTimer");
  return { node, clearsAll: event.type === "start", steps: [...fired, ...effects] };
}

function minus(left: Time, time: number): Time {
  const rest = Number(left) - time;
  return Number.isInteger(rest) ? rest : String(rest);
}

function without(timers: TimeLeft[string], timer: string): TimeLeft[string] {
  return Object.fromEntries(Object.entries(timers).filter(([other]) => other !== timer));
}

/** The greatest one. */
function commonDivisor(a: number, b: number): number {
  return b === 0 ? a : commonDivisor(b, a % b);
}
