import type { Notes } from "../engine/notes.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { NO_TASK } from "../engine/system.ts";
import type { Sink, System } from "../engine/system.ts";
import { OUTSIDE } from "./graph.ts";
import type { Graph } from "./graph.ts";
import { NO_RACE } from "./races.ts";
import type { TimerSink } from "./timer-sink.ts";

/** Passes successors on to the search, and records the transitions to them. */
export class TransitionSink implements Sink {
  /** No successor may be skipped: each transition counts, also one to a known state. */
  readonly passesOver = false;
  /** Where the search takes its next successor. Getters would be slow, so `#follow` copies them after each call that may move it. */
  words: Int32Array = new Int32Array(0);
  at = 0;
  readonly #system: System;
  readonly #graph: Graph;
  readonly #timers: TimerSink;
  readonly #isWithin: ((lo: number, hi: number) => boolean) | null;
  #sink: Sink | null = null;
  #records = false;

  constructor(system: System, graph: Graph, timers: TimerSink, isWithin: ((lo: number, hi: number) => boolean) | null) {
    this.#system = system;
    this.#graph = graph;
    this.#timers = timers;
    this.#isWithin = isWithin;
  }

  /** Starts with the next state, or with the initial ones. @param records whether its transitions are needed */
  begin(sink: Sink, records: boolean): void {
    this.#sink = sink;
    this.#records = records;
    this.#follow();
  }

  reserve(length: number): void {
    this.#search.reserve(length);
    this.#follow();
  }

  isKnown(): boolean {
    return false;
  }

  countSleeping(): never {
    throw new Error("A successor was skipped, but all are needed.");
  }

  emit(length: number, lo: number, hi: number, notes: Notes, action: number, detail: number): boolean {
    const isOffered = this.#isWithin === null || this.#isWithin(lo, hi);
    const isFound = isOffered && this.#search.emit(length, lo, hi, notes, action, detail);
    this.#follow();
    // The search numbers a state when it finds it, so the graph must do so even if it does not need the transition.
    const target = isFound ? this.#graph.numbers.of(lo, hi) : OUTSIDE;
    if (!isFound) {
      if (action === ABSENT) this.#graph.lacksBeginnings = true;
      else this.#graph.addCut();
    }
    if (!this.#records) return isFound;
    const { from, tasks } = this.#system;
    const changes = this.#timers.allow(action, detail);
    const time = tasks.taskOfTime?.() ?? NO_TASK;
    const race = tasks.raceOf?.(action, detail) ?? NO_RACE;
    if (time !== NO_TASK) this.#graph.addTransition(target, time, action, detail, race);
    if (lo === from.lo && hi === from.hi) return isFound;
    const task = changes ? tasks.taskOf(action, detail) : NO_TASK;
    // As time passes, each timer fires unless it is set again. Its own task would make it fire even then.
    const isOwed = time === NO_TASK || (tasks.isStrong(task) && task !== race.winner);
    if (isOwed) this.#graph.addTransition(target, task, action, detail, race);
    return isFound;
  }

  #follow(): void {
    const { words, at } = this.#search;
    this.words = words;
    this.at = at;
  }

  get #search(): Sink {
    if (this.#sink === null) throw new Error("There is no search to pass successors on to.");
    return this.#sink;
  }
}
