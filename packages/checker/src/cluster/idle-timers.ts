/**
 * Finds out whether the timers of a synchronous cluster will ever change more than their clocks. It has to follow the clocks, since
 * a timer never fires if another one always sets it again in time.
 */

import type { Signature } from "@quorate/core";
import { ABSENT, PairMap } from "../engine/pair-map.ts";
import type { FingerprintedCursor } from "../engine/system.ts";
import { EMPTY_TUPLE, Tuples } from "../engine/tuples.ts";
import type { NodeEvent } from "./cluster.ts";
import type { Histories } from "./histories.ts";
import type { Outcomes } from "./outcomes.ts";
import type { ClusterLayout } from "./successors.ts";
import type { Clocks } from "./synchrony.ts";

interface Parts {
  readonly from: FingerprintedCursor;
  readonly layout: ClusterLayout;
  readonly outcomes: Outcomes;
  readonly histories: Histories;
  readonly clocks: Clocks;
}

/** A timer that may fire next, and the conditions at that moment. */
export interface Timeout {
  readonly moment: number;
  readonly node: number;
  readonly happening: number;
  readonly action: number;
  readonly detail: number;
  /** Whether it has to fire at that moment at the latest. */
  readonly isCertain: boolean;
}

const ACTIVE = 0;
const IDLE = 1;

export class IdleTimers {
  readonly #parts: Parts;
  readonly #timeoutsIn: (conditions: number) => readonly Timeout[];
  readonly #tuples = new Tuples();
  /** (local states and histories, conditions) to ACTIVE or IDLE. Without it, each tick before a long timer would follow all later ones. */
  readonly #known = new PairMap();
  /** By `Outcomes.rowOf` and happening: see `Outcomes.idleEventOf`. */
  readonly #events = new Map<string, NodeEvent<Signature> | null>();

  constructor(parts: Parts, timeoutsIn: (conditions: number) => readonly Timeout[]) {
    this.#parts = parts;
    this.#timeoutsIn = timeoutsIn;
  }

  /** Whether all timeouts that may follow the expanded state, which has these conditions, change only the clocks. */
  areIdle(now: number): boolean {
    const rest = this.#restOfState();
    /** The conditions ahead, each with those before it. */
    const ahead = new Map([[now, ABSENT]]);
    for (const conditions of ahead.keys()) {
      const known = this.#known.get(rest, conditions);
      if (known === IDLE) continue;
      const next = known === ACTIVE ? null : this.#after(conditions);
      if (next === null) {
        for (let at = conditions; at !== ABSENT; at = ahead.get(at) as number) this.#note(rest, at, ACTIVE);
        return false;
      }
      for (const later of next) if (!ahead.has(later)) ahead.set(later, conditions);
    }
    for (const conditions of ahead.keys()) this.#note(rest, conditions, IDLE);
    return true;
  }

  #note(rest: number, conditions: number, answer: number): void {
    if (this.#known.get(rest, conditions) === ABSENT) this.#known.add(rest, conditions, answer);
  }

  #restOfState(): number {
    const { from, layout } = this.#parts;
    const slots = from.words.subarray(from.at, from.at + layout.conditionsAt);
    return slots.reduce((tuple, word) => this.#tuples.extend(tuple, word), EMPTY_TUPLE);
  }

  /** The conditions after each of the next timeouts; null if one of them changes more. */
  #after(conditions: number): readonly number[] | null {
    const next: number[] = [];
    for (const timeout of this.#timeoutsIn(conditions)) {
      const event = this.#idleEventOf(timeout);
      if (event === null || this.#isHeard(event)) return null;
      next.push(this.#parts.clocks.afterEvent(timeout.moment, event));
    }
    return next;
  }

  #idleEventOf({ node, happening }: Timeout): NodeEvent<Signature> | null {
    const { from, outcomes } = this.#parts;
    const local = from.words[from.at + node] as number;
    const key = `${outcomes.rowOf(node, local)} ${happening}`;
    if (!this.#events.has(key)) this.#events.set(key, outcomes.idleEventOf(node, local, happening));
    return this.#events.get(key) ?? null;
  }

  #isHeard(event: NodeEvent<Signature>): boolean {
    const { from, layout, histories } = this.#parts;
    const own = from.words.subarray(from.at + layout.historyAt, from.at + layout.conditionsAt);
    return own.some((history, observer) => histories.wouldHear(observer, history, event));
  }
}
