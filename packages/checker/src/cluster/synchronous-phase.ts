/** The transitions of a cluster that has become synchronous: messages arrive before time passes, and shorter timers fire first. */

import { IdMap } from "../engine/id-map.ts";
import { NO_NOTES } from "../engine/notes.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { EMPTY_TUPLE, Tuples } from "../engine/tuples.ts";
import type { FingerprintedCursor, Sink } from "../engine/system.ts";
import type { Table } from "../engine/table.ts";
import type { ClusterActions } from "./actions.ts";
import type { Clients } from "./clients.ts";
import type { Forgeries } from "./forgeries.ts";
import type { Histories } from "./histories.ts";
import { IdleTimers } from "./idle-timers.ts";
import type { Timeout } from "./idle-timers.ts";
import type { Links } from "./links.ts";
import type { Local } from "./local.ts";
import type { NodeOptions } from "./options.ts";
import { IMPOSSIBLE, NOTHING_HAPPENS } from "./outcomes.ts";
import type { Outcomes } from "./outcomes.ts";
import { NONE } from "./successors.ts";
import type { ClusterLayout, SuccessorWriter } from "./successors.ts";
import type { Clocks } from "./synchrony.ts";
import type { Unsent } from "./unsent.ts";

/** The parts of the cluster that it uses. */
interface Parts {
  readonly from: FingerprintedCursor;
  readonly layout: ClusterLayout;
  readonly outcomes: Outcomes;
  readonly histories: Histories;
  readonly links: Links;
  readonly writer: SuccessorWriter;
  readonly actions: ClusterActions;
  readonly options: NodeOptions;
  readonly clients: Clients;
  readonly clocks: Clocks;
  readonly forgeries: Forgeries;
  readonly unsent: Unsent | null;
  /** Whether a step can wait for the disk. */
  readonly writesLater: boolean;
}

export class SynchronousPhase {
  readonly #parts: Parts;
  /** By conditions. */
  readonly #timeouts: (readonly Timeout[] | undefined)[] = [];
  /** The conditions with which the phase begins, by the tuple of the conditions before and each node's running timers. */
  readonly #beginnings = new IdMap();
  readonly #tuples = new Tuples();
  /** By node and local state, see `Outcomes.rowOf`: its running timers, as one number. */
  readonly #running = new IdMap();
  readonly #timerLists = new Map<string, number>();
  readonly #idleTimers: IdleTimers;
  #takesTime = false;
  /** The conditions at the moment of the event that is being emitted. */
  #moment = 0;
  /** The timeout that is being emitted, if it comes while the cluster is busy. */
  #simultaneous: Timeout | null = null;

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#idleTimers = new IdleTimers(parts, (conditions) => this.#timeoutsIn(conditions));
  }

  /** Whether it has begun in these conditions. */
  isOn(conditions: number): boolean {
    return this.#parts.clocks.areRunning(conditions);
  }

  /** While a successor is emitted: whether time passes in its transition. Requests don't count, since they can't go on for ever. */
  get takesTime(): boolean {
    const { from, layout } = this.#parts;
    return this.#takesTime && this.isOn(from.words[from.at + layout.conditionsAt] as number);
  }

  /** While a successor is emitted: the timeouts that could happen at the moment of its event. */
  get dueTimeouts(): readonly Timeout[] {
    const { from, layout } = this.#parts;
    const conditions = from.words[from.at + layout.conditionsAt] as number;
    // The others were due when time last passed, and that transition has recorded it.
    if (this.#simultaneous?.isCertain === true) return [this.#simultaneous];
    if (!this.isOn(conditions) || this.#isBusy()) return [];
    return this.#timeoutsIn(conditions).filter(({ moment }) => moment === this.#moment);
  }

  /** While a successor is emitted: whether it is the timeout of a timer that may be due only later, and so need not fire while no time passes. */
  get isOptional(): boolean {
    return this.#simultaneous?.isCertain === false;
  }

  /** Emits the transition by which it begins. */
  begin(sink: Sink, conditions: number): void {
    const { writer, actions, clocks } = this.#parts;
    if (clocks.since === "recovery" && this.#isAnyDown()) return;
    const next = this.#beginning(conditions);
    // If it begins at the start, this transition never happens, and the report should not list it.
    const action = clocks.since === "start" ? ABSENT : actions.named("synchronise");
    writer.emit(sink, NONE, 0, NOTHING_HAPPENS, NONE, next, NONE, 0, action, 0);
  }

  #isAnyDown(): boolean {
    for (let node = 0; node < this.#parts.outcomes.nodes; node++) if (this.#local(node).status === "down") return true;
    return false;
  }

  /** The conditions with which the phase would begin in the expanded state. */
  #beginning(conditions: number): number {
    const { outcomes, clocks } = this.#parts;
    let tuple = this.#tuples.extend(EMPTY_TUPLE, conditions);
    for (let node = 0; node < outcomes.nodes; node++) tuple = this.#tuples.extend(tuple, this.#timersOf(node));
    const known = this.#beginnings.get(tuple);
    if (known !== ABSENT) return known;
    const nodes = outcomes.locals.map(({ place }, node) => [place.slice("node ".length), this.#local(node)] as const);
    const next = clocks.begin(conditions, nodes);
    this.#beginnings.set(tuple, next);
    return next;
  }

  #timersOf(node: number): number {
    const { from, outcomes } = this.#parts;
    const row = outcomes.rowOf(node, from.words[from.at + node] as number);
    const known = this.#running.get(row);
    if (known !== ABSENT) return known;
    const local = this.#local(node);
    const list = JSON.stringify(local.status === "up" ? local.timers : []);
    const number = this.#timerLists.get(list) ?? this.#timerLists.size;
    this.#timerLists.set(list, number);
    this.#running.set(row, number);
    return number;
  }

  #local(node: number): Local {
    const { from, outcomes } = this.#parts;
    return (outcomes.locals[node] as Table<Local>).value(from.words[from.at + node] as number);
  }

  successors(sink: Sink, conditions: number): void {
    this.#parts.writer.sleepers.begin(NO_NOTES);
    const { clocks, forgeries, unsent } = this.#parts;
    const isBusy = this.#isBusy();
    // No time passes while the cluster is busy.
    const moments = isBusy ? [conditions] : clocks.momentsOfOthers(conditions);
    this.#takesTime = false;
    this.#deliveries(sink, conditions);
    if (clocks.since === "start") unsent?.successors(sink, conditions);
    this.#nodeOptions(sink, conditions, moments);
    if (isBusy) this.#simultaneousTimeouts(sink, conditions);
    else this.#nextTimeouts(sink, conditions);
    this.#takesTime = false;
    this.#requests(sink, moments);
    if (!forgeries.arePossible) return;
    // A liar is not in step with any timer, whatever the phases.
    forgeries.successors(sink, null, isBusy ? moments : clocks.allMoments(conditions), (moment, outcome) => {
      this.#takesTime = moment !== conditions;
      this.#moment = moment;
      return clocks.after(moment, outcome);
    });
  }

  /** Whether a timeout may come next. Only then does a crash count as time: otherwise it would have to happen. */
  #awaitsTimer(conditions: number): boolean {
    return this.#parts.clocks.hasTimers(conditions) && !this.#isBusy();
  }

  #deliveries(sink: Sink, conditions: number): void {
    const { from, layout, outcomes, links, writer, actions, clocks } = this.#parts;
    const { words, at } = from;
    for (let link = 0; link < links.count; link++) {
      const place = layout.linksAt + link;
      const envelope = links.head(link, words[at + place] as number);
      if (envelope === ABSENT) continue;
      const receiver = outcomes.receivers[envelope] as number;
      const outcome = outcomes.receive(receiver, words[at + receiver] as number, envelope);
      const action = actions.delivery(envelope);
      // It would otherwise wait for a node that is down, and so would all that are sent after it.
      if (outcome === IMPOSSIBLE) {
        writer.emit(sink, NONE, 0, NOTHING_HAPPENS, place, conditions, NONE, 0, action, envelope);
        continue;
      }
      const next = clocks.after(conditions, outcome);
      writer.emit(sink, receiver, envelope, outcome, place, next, NONE, 0, action, envelope);
    }
  }

  /** Flushes and restarts; also crashes, if the cluster has been synchronous since the start. */
  #nodeOptions(sink: Sink, conditions: number, moments: readonly number[]): void {
    const { from, outcomes, writer, options, clocks } = this.#parts;
    for (const node of options.activeIn(conditions)) {
      const local = from.words[from.at + node] as number;
      for (const option of options.of(node, local, conditions)) {
        const { type } = outcomes.happenings.value(option.happening);
        const isCrash = type === "crash" || type === "stop";
        if (isCrash ? clocks.since !== "start" : type !== "persist" && type !== "start") continue;
        const outcome = outcomes.happen(node, local, option.happening);
        // A crash sets no timer, so the time may as well pass after it. A write is made at once.
        for (const moment of type === "start" ? moments : [option.conditions]) {
          const next = clocks.after(moment, outcome);
          this.#moment = type === "start" ? moment : conditions;
          // Once the last timer is gone, time passes without a transition.
          this.#takesTime = isCrash
            ? !clocks.hasTimers(next) && this.#awaitsTimer(conditions)
            : type === "start" && moment !== conditions;
          writer.emit(sink, node, ~option.happening, outcome, NONE, next, NONE, 0, option.action, option.detail);
        }
      }
    }
  }

  /** Whether messages are in flight, or writes on their way to a disk. No time passes before them. */
  #isBusy(): boolean {
    const { from, layout, outcomes, links, writesLater } = this.#parts;
    if (links.hasMessages(from.words, from.at + layout.linksAt)) return true;
    if (!writesLater) return false;
    for (let node = 0; node < outcomes.nodes; node++) {
      const local = this.#local(node);
      if (local.status === "up" && local.behind !== null) return true;
    }
    return false;
  }

  /** Emits the timeouts that may come next, unless they and all later ones change only the clocks. */
  timeouts(sink: Sink, conditions: number): void {
    if (this.#isBusy()) this.#simultaneousTimeouts(sink, conditions);
    else if (!this.#idleTimers.areIdle(conditions)) this.#nextTimeouts(sink, conditions);
  }

  /** Call it only if the cluster is not busy. */
  #nextTimeouts(sink: Sink, conditions: number): void {
    // Timers have a length, so time passes in a run in which they fire again and again.
    this.#takesTime = true;
    for (const timeout of this.#timeoutsIn(conditions)) this.#fire(sink, timeout);
  }

  /** The timeouts that need no time to pass, if the spec lets them come while the cluster is busy. */
  #simultaneousTimeouts(sink: Sink, conditions: number): void {
    if (!this.#parts.clocks.areSimultaneous) return;
    this.#takesTime = false;
    try {
      for (const timeout of this.#timeoutsIn(conditions)) {
        this.#simultaneous = timeout;
        if (timeout.moment === conditions) this.#fire(sink, timeout);
      }
    } finally {
      this.#simultaneous = null;
    }
  }

  #fire(sink: Sink, { moment, node, happening, action, detail }: Timeout): void {
    const { from, outcomes, writer, clocks } = this.#parts;
    const outcome = outcomes.happen(node, from.words[from.at + node] as number, happening);
    this.#moment = moment;
    writer.emit(sink, node, ~happening, outcome, NONE, clocks.after(moment, outcome), NONE, 0, action, detail);
  }

  #timeoutsIn(conditions: number): readonly Timeout[] {
    const { outcomes, actions, clocks } = this.#parts;
    return (this.#timeouts[conditions] ??= clocks.momentsOfTimers(conditions).flatMap((moment) =>
      clocks.due(moment).map(({ node: name, timer, isCertain }): Timeout => {
        const node = outcomes.nodeIndex(name);
        const happening = outcomes.happenings.intern({ type: "timeout", timer });
        const action = actions.named(`timeout ${timer}`);
        return { moment, node, happening, action, detail: actions.detailOf(happening, node), isCertain };
      }),
    ));
  }

  #requests(sink: Sink, moments: readonly number[]): void {
    const { from, layout, outcomes, writer, actions, clients, clocks } = this.#parts;
    const { words, at } = from;
    for (let client = 0; client < clients.counts.length; client++) {
      const made = words[at + layout.clientAt + client] as number;
      const request = clients.next(client, made);
      if (request === ABSENT) continue;
      for (const node of clients.nodesOf(client)) {
        const outcome = outcomes.happen(node, words[at + node] as number, request);
        if (outcome === IMPOSSIBLE) continue;
        const detail = actions.detailOfRequest(request, node, client);
        const count = clients.countAfter(client, made);
        for (const moment of moments) {
          const next = clocks.after(moment, outcome);
          this.#moment = moment;
          writer.emit(sink, node, ~request, outcome, NONE, next, client, count, actions.request(request), detail);
        }
      }
    }
  }
}
