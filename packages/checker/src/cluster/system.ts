/**
 * A cluster in the engine's form.
 *
 * The slots of a state: a local state for each node, the number of requests for each client, a history for each observer, the
 * conditions (budgets and partition) and, with fifo order, a queue for each link. Without order, the messages in flight are the
 * bag.
 */

import type { Signature } from "@quorate/core";
import { emptyCursor } from "../engine/system.ts";
import { NO_NOTES, wake } from "../engine/notes.ts";
import type { Cursor } from "../engine/frontier.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { ALL_PARTS } from "../engine/reads.ts";
import type { Part } from "../engine/parts.ts";
import type {
  ActionDescription,
  FingerprintedCursor,
  Predicate,
  Sink,
  StateDescription,
  RunProperty,
  StatePredicate,
  System,
  SystemMemory,
  Tasks,
  TimerUse,
} from "../engine/system.ts";
import type { FlatLoop } from "../engine/stretch.ts";
import type { Table } from "../engine/table.ts";
import type { RefinementPredicate } from "../refinement/predicates.ts";
import type { FieldOrders } from "../values/field-orders.ts";
import type { Hasher } from "../values/hash.ts";
import type { MissingFields } from "../values/missing-fields.ts";
import { ClusterActions } from "./actions.ts";
import { duePlaces, lowestPlace, PLACES_A_WORD } from "./bag.ts";
import { ConditionsTable } from "./budgets.ts";
import type { BudgetLine } from "./budgets.ts";
import { Clients } from "./clients.ts";
import { networkOf } from "./cluster.ts";
import type { Cluster, Envelope } from "./cluster.ts";
import { DeliveryLoop } from "./delivery-loop.ts";
import { describeCluster, partsOf } from "./describe.ts";
import { clusterTasks } from "./fairness.ts";
import { Forgeries } from "./forgeries.ts";
import { Histories, observerSlots } from "./histories.ts";
import type { ObserverSlot } from "./histories.ts";
import { ClusterMemory } from "./memory.ts";
import { diskChoices, initialState } from "./initial-states.ts";
import { LastStateSink } from "./last-state-sink.ts";
import { Links } from "./links.ts";
import { NodeSteps } from "./node-steps.ts";
import { NodeViews } from "./node-views.ts";
import { NodeOptions } from "./options.ts";
import type { Option } from "./options.ts";
import { OtherSteps } from "./other-steps.ts";
import { IMPOSSIBLE, IS_IDLE, NOTHING_HAPPENS, Outcomes, RECORD } from "./outcomes.ts";
import { clusterPredicates } from "./predicates.ts";
import type { StepJudge } from "./outcomes.ts";
import { RefinedParts } from "./refined-parts.ts";
import { Sides } from "./sides.ts";
import { NONE, SuccessorWriter } from "./successors.ts";
import { SynchronousPhase } from "./synchronous-phase.ts";
import { Clocks } from "./synchrony.ts";
import { timersSet } from "./timers.ts";
import { UnforgedMessages } from "./unforged.ts";
import { Unsent } from "./unsent.ts";
import type { ClusterLayout } from "./successors.ts";

// Long for a reason: it has everything that can happen in a cluster side by side.
export class ClusterSystem implements System, ClusterLayout {
  readonly from: FingerprintedCursor = emptyCursor();
  readonly to: FingerprintedCursor = emptyCursor();
  readonly always: readonly StatePredicate[];
  readonly step: readonly StatePredicate[];
  readonly nodeStep: readonly Predicate[];
  readonly refines: readonly RefinementPredicate[];
  readonly sometimes: readonly StatePredicate[];
  readonly quiescent: readonly StatePredicate[];
  readonly runs: readonly RunProperty[];
  readonly tasks: Tasks;
  readonly constraint: StatePredicate | null;
  readonly deadlock: "forbidden" | "allowed";
  readonly isMirrored = false;
  readonly size = 1;

  readonly options: Cluster["options"];
  readonly nodeNames: readonly string[];
  readonly outcomes: Outcomes;
  readonly nodeViews: NodeViews;
  readonly conditions: ConditionsTable;
  readonly observers: readonly ObserverSlot[];
  readonly histories: Histories;
  readonly links: Links | null;
  readonly clientAt: number;
  readonly historyAt: number;
  readonly conditionsAt: number;
  readonly linksAt: number;
  readonly slots: number;

  readonly #writer: SuccessorWriter;
  readonly #clients: Clients;
  readonly #actions: ClusterActions;
  readonly #options: NodeOptions;
  readonly #sides: Sides;
  /** Whether each delivery takes its message out of the network; and whether none does. */
  readonly #consumes: boolean;
  readonly #keepsAll: boolean;
  /** Whether equal messages in flight are one. */
  readonly isSet: boolean;
  /** The messages that may be forged. */
  readonly forged: readonly Envelope<Signature>[];
  readonly #forgeries: Forgeries;
  /** Null without `faults.duringSend`. */
  readonly #unsent: Unsent | null;
  readonly #loss: BudgetLine;
  readonly #duplication: BudgetLine;
  readonly #cuts: boolean;
  /** The conditions after a loss, and after a duplication, in the state at `from`; ABSENT if there can be none. */
  #lost: number = ABSENT;
  #duplicated: number = ABSENT;
  /** The phase after the cluster has become synchronous; null if it never does. */
  readonly #synchronous: SynchronousPhase | null;
  readonly #hasher: Hasher;
  /** Whether to look for transitions that need not be computed. */
  #sleeps: boolean;

  /**
   * @param hasher computes the states' fingerprints
   * @param forged the messages that may be forged
   * @param checksPurity see `Outcomes`
   */
  constructor(cluster: Cluster, hasher: Hasher, forged: readonly Envelope<Signature>[] = [], checksPurity = true) {
    const { options } = cluster;
    const network = networkOf(options);
    this.options = options;
    this.nodeNames = Object.keys(options.nodes);
    const breaks: StepJudge = (node, before, after) => nodeSteps.isBroken(node, before, after);
    this.outcomes = new Outcomes(options, hasher, breaks, checksPurity);
    this.nodeViews = new NodeViews(this.nodeNames, this.outcomes);
    const nodeSteps = new NodeSteps(options.nodeSteps, this.nodeViews, hasher.fieldOrders, hasher.missingFields);
    this.nodeStep = nodeSteps.predicates(this.nodeNames.length, this.from, this.to);
    this.#hasher = hasher;
    this.conditions = new ConditionsTable(options, hasher);
    this.links = network.order === "fifo" ? new Links(this.nodeNames, this.outcomes, hasher) : null;
    this.#consumes = network.consumes === true;
    // Equal messages are one in a set, so a delivery that consumes it would lose the others.
    const mayMerge = !this.#consumes || network.loss === "unlimited";
    const isSet = network.order === "none" && network.duplication === "unlimited" && mayMerge;
    this.isSet = isSet;
    this.#keepsAll = isSet && !this.#consumes;
    this.#loss = this.conditions.line("loss");
    this.#duplication = this.conditions.line("duplication");
    this.#sleeps = !isSet && forged.length === 0;
    this.#cuts = (options.faults?.partitions ?? 0) !== 0;
    this.#sides = new Sides(this.nodeNames);
    const cast = { nodes: this.nodeNames, clients: Object.keys(options.clients ?? {}), sides: this.#sides };
    this.#actions = new ClusterActions(this.outcomes, cast);
    this.#options = new NodeOptions(
      this.outcomes,
      this.#actions,
      this.conditions,
      options.persistence,
      options.faults?.duringFlush,
    );

    this.observers = observerSlots(options.observers ?? {}, hasher);
    this.#clients = new Clients(options, this.outcomes, hasher);

    this.clientAt = this.nodeNames.length;
    this.historyAt = this.clientAt + this.#clients.counts.length;
    this.conditionsAt = this.historyAt + this.observers.length;
    this.linksAt = this.conditionsAt + 1;
    this.slots = this.linksAt + (this.links?.count ?? 0);

    const histories = new Histories(this.observers, this.outcomes);
    this.histories = histories;
    this.#writer = new SuccessorWriter({
      from: this.from,
      layout: this,
      outcomes: this.outcomes,
      histories,
      conditions: this.conditions.table,
      counts: this.#clients.counts,
      links: this.links,
      isSet,
      options: this.#options,
    });

    const { from, outcomes } = this;
    this.forged = forged;
    const { missingFields } = hasher;
    const unforged = missingFields && new UnforgedMessages(forged, options.lies !== undefined, outcomes, missingFields);
    this.#forgeries = new Forgeries(forged, { from, outcomes, actions: this.#actions, writer: this.#writer, unforged });
    this.#unsent =
      options.faults?.duringSend === true
        ? new Unsent({ from, layout: this, outcomes, links: this.links, actions: this.#actions, writer: this.#writer })
        : null;
    this.#synchronous = this.#synchronousPhase();

    const predicates = clusterPredicates(this, hasher);
    this.always = predicates.always;
    this.step = predicates.step;
    this.sometimes = predicates.sometimes;
    this.quiescent = predicates.quiescent;
    this.runs = predicates.runs;
    this.tasks = clusterTasks(
      options,
      this.#actions,
      () => this.#synchronous?.takesTime === true,
      () => this.#synchronous?.dueTimeouts ?? [],
      () => this.#synchronous?.isOptional === true,
    );
    this.constraint = predicates.constraint;
    const refined = new RefinedParts(predicates.refines, { from, layout: this, outcomes, histories });
    this.refines = refined.refinements;
    if (this.refines.length > 0) this.#writer.refine(refined);
    this.deadlock = options.deadlock ?? "allowed";
  }

  #synchronousPhase(): SynchronousPhase | null {
    const { options, from, outcomes, links } = this;
    if (options.synchrony === undefined || links === null) return null;
    const clocks = new Clocks(options.synchrony, this.conditions, outcomes, options.fairness?.timeout === "strong");
    // No spread: V8 would give the record another shape in each search, and compile the code that reads it again.
    return new SynchronousPhase({
      from,
      layout: this,
      outcomes,
      histories: this.histories,
      links,
      writer: this.#writer,
      actions: this.#actions,
      options: this.#options,
      clients: this.#clients,
      clocks,
      forgeries: this.#forgeries,
      unsent: this.#unsent,
      writesLater: (options.persistence ?? "synchronous") !== "synchronous",
    });
  }

  get isSuspect(): boolean {
    return this.#writer.isSuspect;
  }

  get isNodeStepBroken(): boolean {
    return this.#writer.isNodeStepBroken;
  }

  /** Whether messages may be forged. */
  get hasForgeries(): boolean {
    return this.#forgeries.arePossible;
  }

  /** From now on, no transition sleeps if messages may be lost or duplicated. */
  wakeBesideFaults(): void {
    this.#sleeps &&= this.#loss.budget === 0 && this.#duplication.budget === 0;
  }

  get calls(): number {
    return this.outcomes.calls;
  }

  initial(sink: Sink): void {
    for (const locals of diskChoices(this)) {
      Object.assign(this.from, initialState(this, locals, this.isSet));
      Object.assign(this.from.notes, NO_NOTES);
      // Nothing sleeps or is suspect at the start, whatever was expanded before.
      this.#writer.sleepers.begin(NO_NOTES);
      this.#writer.wantedParts = ALL_PARTS;
      this.#writer.isSuspect = false;
      this.#writer.isNodeStepBroken = false;
      if (this.options.synchrony?.since === "start") this.#synchronise();
      const { words, length, lo, hi } = this.from;
      sink.reserve(length);
      sink.words.set(words.subarray(0, length), sink.at);
      sink.emit(length, lo, hi, NO_NOTES, ABSENT, 0);
    }
  }

  /** Makes the initial state at `from` synchronous. */
  #synchronise(): void {
    const after = new LastStateSink();
    this.#synchronous?.begin(after, this.conditions.initial);
    const { words, length, lo, hi } = after;
    Object.assign(this.from, { words, length, lo, hi });
  }

  get actions(): readonly string[] {
    this.#actions.meetAll();
    return this.#actions.names;
  }

  successors(sink: Sink): void {
    const { words, at } = this.from;
    const conditions = words[at + this.conditionsAt] as number;
    const cut = this.#cuts ? this.conditions.cut(conditions) : null;
    const sleeps = this.#sleeps && sink.passesOver;
    this.#writer.wantedParts = sink.wantedParts ?? ALL_PARTS;
    if (this.#writer.refined?.look() === "grown") wake(this.from.notes);
    // Sleep sets don't carry over if a constraint may have excluded the other state.
    const goesOn = sleeps && this.constraint === null;
    this.#writer.sleepers.begin(goesOn ? this.from.notes : NO_NOTES);
    if (this.#synchronous?.isOn(conditions) === true) return this.#synchronous.successors(sink, conditions);
    if (this.#loss.budget !== 0) this.#lost = this.conditions.spend(conditions, this.#loss);
    if (this.#duplication.budget !== 0) this.#duplicated = this.conditions.spend(conditions, this.#duplication);
    if (this.links === null) this.#bagDeliveries(sink, conditions, cut, sleeps);
    else this.#linkDeliveries(this.links, sink, conditions, cut, sleeps);
    this.#unsent?.successors(sink, conditions);
    this.#nodeOptions(sink, conditions, sleeps);
    if (this.#clients.counts.length > 0) this.#requests(sink, conditions);
    if (this.#cuts) this.#partitions(sink, conditions, cut !== null);
    if (this.#forgeries.arePossible) this.#forgeries.successors(sink, cut, [conditions], (now) => now);
    this.#synchronous?.begin(sink, conditions);
  }

  flatLoop(): FlatLoop | null {
    // The loop needs a bag. That excludes links, which always consume their messages, and so synchrony as well.
    if (!this.#sleeps || this.#consumes || this.#cuts || this.#unsent !== null) return null;
    const otherSteps = new OtherSteps(this, this.conditions, this.#options, this.#clients);
    return new DeliveryLoop(this, this.#actions, otherSteps, this.#writer.refined);
  }

  isBudgeted(action: number): boolean {
    return this.#actions.isBudgeted(action);
  }

  timers(): TimerUse {
    const { timeouts, synchrony } = this.options;
    return {
      budgets: typeof timeouts === "object" ? timeouts : null,
      lengths: synchrony?.timers ?? null,
      set: timersSet(this.outcomes.locals),
    };
  }

  timeouts(sink: Sink): void {
    const conditions = this.from.words[this.from.at + this.conditionsAt] as number;
    if (this.#synchronous?.isOn(conditions) === true) return this.#synchronous.timeouts(sink, conditions);
    for (const [node, locals] of this.outcomes.locals.entries()) {
      const local = this.from.words[this.from.at + node] as number;
      for (const { happening, action } of this.#options.timeoutsIn(locals.value(local))) {
        const outcome = this.outcomes.happen(node, local, happening);
        const detail = this.#actions.detailOf(happening, node);
        this.#emit(sink, node, ~happening, outcome, NONE, conditions, action, detail);
      }
    }
  }

  get isSynchronous(): boolean {
    return this.#synchronous?.isOn(this.from.words[this.from.at + this.conditionsAt] as number) === true;
  }

  get parts(): readonly Part[] {
    return partsOf(this);
  }

  get fieldOrders(): FieldOrders {
    return this.#hasher.fieldOrders;
  }

  get missingFields(): MissingFields | null {
    return this.#hasher.missingFields;
  }

  get memory(): SystemMemory {
    return new ClusterMemory(this, this.#actions);
  }

  describeState(cursor: Cursor): StateDescription {
    return describeCluster(this, cursor);
  }

  describeAction(action: number, detail: number): ActionDescription {
    return this.#actions.describe(action, detail);
  }

  #bagDeliveries(sink: Sink, conditions: number, cut: readonly boolean[] | null, sleeps: boolean): void {
    const { words, at, length } = this.from;
    const passesIgnored = this.#lost === ABSENT && !this.#consumes;
    for (let first = this.slots; first < length; first += PLACES_A_WORD) {
      const maySleep = sleeps && first === this.slots;
      const asleep = maySleep ? this.from.notes.asleep : 0;
      for (let due = duePlaces(this.from, first, this.outcomes, passesIgnored); due !== 0; due &= due - 1) {
        const bit = due & -due;
        const place = first + lowestPlace(due);
        const envelope = words[at + place] as number;
        // Equal messages have the same fates.
        if (place > this.slots && envelope === words[at + place - 1]) continue;
        const found = this.#fates(sink, envelope, place, (asleep & bit) !== 0, conditions, cut);
        if (found && maySleep) this.#writer.sleepers.putPlaceToSleep(place - first);
      }
    }
  }

  #linkDeliveries(links: Links, sink: Sink, conditions: number, cut: readonly boolean[] | null, sleeps: boolean): void {
    const { words, at } = this.from;
    const asleep = sleeps ? this.from.notes.asleep : 0;
    for (let link = 0; link < links.count; link++) {
      const envelope = links.head(link, words[at + this.linksAt + link] as number);
      if (envelope === ABSENT) continue;
      const bit = link < PLACES_A_WORD ? 1 << link : 0;
      const found = this.#fates(sink, envelope, this.linksAt + link, (asleep & bit) !== 0, conditions, cut);
      if (found && sleeps && bit !== 0) this.#writer.sleepers.putPlaceToSleep(link);
    }
  }

  /**
   * Emits what can happen to one message: loss, delivery, delivery of a duplicate.
   *
   * @param place of the word that contains the message, or the queue with the message at its head
   * @param isAsleep whether its delivery is in the sleep set
   * @returns whether its delivery can be added to the sleep set
   */
  #fates(
    sink: Sink,
    envelope: number,
    place: number,
    isAsleep: boolean,
    conditions: number,
    cut: readonly boolean[] | null,
  ): boolean {
    const lost = this.#lost;
    const duplicated = this.#duplicated;
    if (isAsleep && lost === ABSENT && duplicated === ABSENT) {
      sink.countSleeping(this.#actions.delivery(envelope));
      return false;
    }
    const { outcomes, from } = this;
    const receiver = outcomes.receivers[envelope] as number;
    const outcome = outcomes.receive(receiver, from.words[from.at + receiver] as number, envelope);
    if (lost !== ABSENT)
      this.#emit(sink, NONE, 0, NOTHING_HAPPENS, place, lost, this.#actions.message("lose", envelope), envelope);
    if (outcome === IMPOSSIBLE) return false;
    if (cut !== null && cut[outcomes.senders[envelope] as number] !== cut[receiver]) return false;
    if (outcome === NOTHING_HAPPENS) {
      if (this.#consumes)
        this.#emit(sink, NONE, 0, outcome, place, conditions, this.#actions.delivery(envelope), envelope);
      return false;
    }
    const action = this.#actions.delivery(envelope);
    if (isAsleep) sink.countSleeping(action);
    const taken = this.#keepsAll ? NONE : place;
    const found = !isAsleep && this.#emit(sink, receiver, envelope, outcome, taken, conditions, action, envelope);
    if (duplicated === ABSENT || this.#keepsAll || outcomes.records[outcome * RECORD + IS_IDLE] === 1) return found;
    this.#emit(
      sink,
      receiver,
      envelope,
      outcome,
      NONE,
      duplicated,
      this.#actions.message("duplicate", envelope),
      envelope,
    );
    return found;
  }

  #nodeOptions(sink: Sink, conditions: number, sleeps: boolean): void {
    const { words, at } = this.from;
    const active = this.#options.activeIn(conditions);
    const { sleepers } = this.#writer;
    const asleep = sleeps ? this.from.notes.asleepOptions : 0;
    for (let which = 0; which < active.length; which++) {
      const node = active[which] as number;
      const local = words[at + node] as number;
      const options = this.#options.of(node, local, conditions);
      for (let index = 0; index < options.length; index++) {
        const option = options[index] as Option;
        const { action, bit } = option;
        if ((asleep & bit) !== 0) {
          sink.countSleeping(action);
          continue;
        }
        const outcome = this.outcomes.happen(node, local, option.happening);
        const { happening, detail } = option;
        const found = this.#emit(sink, node, ~happening, outcome, NONE, option.conditions, action, detail);
        if (found && sleeps) sleepers.putOptionToSleep(bit);
      }
    }
  }

  #requests(sink: Sink, conditions: number): void {
    const { words, at } = this.from;
    const clients = this.#clients;
    for (let client = 0; client < clients.counts.length; client++) {
      const made = words[at + this.clientAt + client] as number;
      const request = clients.next(client, made);
      if (request === ABSENT) continue;
      const nodes = clients.nodesOf(client);
      for (let index = 0; index < nodes.length; index++) {
        const node = nodes[index] as number;
        const outcome = this.outcomes.happen(node, words[at + node] as number, request);
        if (outcome === IMPOSSIBLE) continue;
        const action = this.#actions.request(request);
        const detail = this.#actions.detailOfRequest(request, node, client);
        const count = clients.countAfter(client, made);
        this.#writer.emit(sink, node, ~request, outcome, NONE, conditions, client, count, action, detail);
      }
    }
  }

  #partitions(sink: Sink, conditions: number, isCut: boolean): void {
    if (isCut) {
      const healed = this.conditions.withSide(conditions, null);
      this.#emit(sink, NONE, 0, NOTHING_HAPPENS, NONE, healed, this.#actions.named("heal"), 0);
      return;
    }
    const left = this.conditions.spend(conditions, this.conditions.line("partitions"));
    if (left === ABSENT) return;
    for (let index = 0; index < this.#sides.count; index++) {
      const next = this.conditions.withSide(left, this.#sides.at(index));
      this.#emit(sink, NONE, 0, NOTHING_HAPPENS, NONE, next, this.#actions.named("partition"), index);
    }
  }

  #emit(
    sink: Sink,
    node: number,
    what: number,
    outcome: number,
    place: number,
    conditions: number,
    action: number,
    detail: number,
  ): boolean {
    return this.#writer.emit(sink, node, what, outcome, place, conditions, NONE, 0, action, detail);
  }

  /** The table for the ids in a slot. */
  tableOf(slot: number): Table<unknown> {
    if (slot < this.clientAt) return this.outcomes.locals[slot] as Table<unknown>;
    if (slot < this.historyAt) return this.#clients.counts[slot - this.clientAt] as Table<number>;
    if (slot < this.conditionsAt) return (this.observers[slot - this.historyAt] as ObserverSlot).table;
    if (slot < this.linksAt || this.links === null) return this.conditions.table;
    return this.links.table(slot - this.linksAt);
  }
}
