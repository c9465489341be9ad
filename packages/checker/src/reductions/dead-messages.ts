/**
 * Finds dead messages: those that can't change anything any more, however long they are in flight.
 *
 * A message is dead if at each place that its receiver can still reach, see `LocalGraph`, the receiver ignores it, or answers
 * only with messages that are dead themselves, and no observer hears of it.
 *
 * The graph grows during the search. If a message was taken for dead and is not, states are missing: the search is refuted, and
 * has to begin again with all that is known by then.
 */

import type { ClusterSystem } from "../cluster/system.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { RowMap } from "../engine/row-map.ts";
import type { NodeStep, TwinSteps } from "../symmetry/twin-steps.ts";
import { answerTo } from "./answers.ts";
import type { EquivalentLocals } from "./equivalent-locals.ts";
import { LocalGraph } from "./local-graph.ts";
import { Reactions } from "./reactions.ts";
import { UnheardEvents } from "./unheard-events.ts";

/** The answers to a message from a place on; null if the message may change something. */
type Answers = readonly number[] | null;

/** An answer may itself be answered, and so on, so many times. */
const ROUNDS_MAX = 4;

/** In place of a sender's place: it may be anywhere, so any new answer refutes the search. */
const ANYWHERE = 0x3fff_ffff;

export class DeadMessages {
  /** Whether a message was taken for dead and is not. */
  isRefuted = false;
  readonly #system: ClusterSystem;
  readonly #graph: LocalGraph;
  readonly #nodes: number;
  /** Whether a message that is answered may be dead. */
  readonly #allowsAnswers: boolean;
  readonly #unheard: UnheardEvents;
  readonly #equivalents: EquivalentLocals | null;
  readonly #twins: TwinSteps | null;
  readonly #reactions: Reactions;
  /** The place of each node in the last state looked at. */
  readonly #places: Int32Array;
  readonly #isVisited: boolean[] = [];
  /** The answer of a node in one local state, by number; and the pairs that depend on it. */
  readonly #answersOnce: Answers[] = [];
  readonly #dependents: number[][] = [];
  readonly #numbers = new RowMap();
  /** The pairs of a place and a message that are decided, and by place all of them. */
  readonly #pairs = new RowMap();
  readonly #pairsAt: number[][] = [];
  /** By pair: the place, the message, the answers, and the places of the sender when such a message left the network. */
  readonly #placeOf: number[] = [];
  readonly #messages: number[] = [];
  readonly #answers: Answers[] = [];
  readonly #uses = new RowMap();
  readonly #senders: number[][] = [];

  /**
   * @param equivalents if local states that nothing can tell apart count as one
   * @param twins if states count as one that differ only in names
   */
  constructor(
    system: ClusterSystem,
    allowsAnswers: boolean,
    equivalents: EquivalentLocals | null = null,
    twins: TwinSteps | null = null,
  ) {
    this.#twins = twins;
    this.#system = system;
    this.#equivalents = equivalents;
    this.#reactions = equivalents?.reactions ?? new Reactions(system);
    this.#graph = new LocalGraph(system, equivalents);
    this.#nodes = system.nodeNames.length;
    this.#places = new Int32Array(this.#nodes);
    this.#allowsAnswers = allowsAnswers;
    this.#unheard = new UnheardEvents(system.histories);
  }

  /** Chooses the state for `isDead`. */
  look(words: Int32Array, at: number): void {
    this.#graph.locate(words, at, this.#places);
  }

  /** Whether a message is dead in the state last looked at. */
  isDead(message: number, round = 0): boolean {
    const place = this.#places[this.#system.outcomes.receivers[message] as number] as number;
    const known = this.#pairs.get(place, message);
    const pair = known === ABSENT ? this.#meet(place, message) : known;
    const answers = this.#answers[pair] as Answers;
    if (answers === null || round === ROUNDS_MAX) return false;
    for (let index = 0; index < answers.length; index++) {
      if (!this.isDead(answers[index] as number, round + 1)) return false;
    }
    // In the last round, any further answer would bring the message back, even one that its sender ignores.
    const sender = round === ROUNDS_MAX - 1 ? ANYWHERE : this.#senderOf(message);
    // Most messages die once for each pair of places.
    if (this.#uses.get(pair, sender) === ABSENT) this.#use(pair, sender);
    return true;
  }

  /** The place of a message's sender in the state last looked at. */
  #senderOf(message: number): number {
    return this.#places[this.#system.outcomes.senders[message] as number] as number;
  }

  /** Notes that a message has left the network while its sender was at this place. */
  #use(pair: number, sender: number): void {
    this.#uses.add(pair, sender, 0);
    (this.#senders[pair] ??= []).push(sender);
  }

  /** Whether a node is at a place in the state last looked at where it was in no state before. */
  isNew(): boolean {
    let isNew = false;
    for (const place of this.#places) {
      if (this.#isVisited[place] === true) continue;
      this.#isVisited[place] = true;
      isNew = true;
    }
    return isNew;
  }

  /** Adds the steps that were computed since the last call. */
  catchUp(): void {
    for (const place of this.#graph.catchUp()) {
      for (const pair of this.#pairsAt[place] ?? []) this.#lookAhead(pair);
    }
  }

  /**
   * Adds the histories of a state that was found. They may show that an observer hears of a message that was taken for dead.
   *
   * @param histories their number, see `Histories.idOf`; 0 if it is not known
   * @returns whether a node was never at its place with these histories
   */
  hear(words: Int32Array, at: number, histories: number): boolean {
    if (!this.#allowsAnswers) return false;
    const id = histories === 0 ? this.#system.histories.idOf(words, at + this.#system.historyAt) : histories;
    let isNew = false;
    for (let node = 0; node < this.#nodes; node++) {
      const row = (words[at + node] as number) * this.#nodes + node;
      if (this.#unheard.hasMet(row, id)) continue;
      isNew = true;
      this.#meetHistories(row, id);
    }
    return isNew;
  }

  /** The same, if equivalent local states count as one. */
  among(equivalents: EquivalentLocals): DeadMessages {
    const merged = new DeadMessages(this.#system, this.#allowsAnswers, equivalents, this.#twins);
    merged.hearFrom(this);
    merged.catchUp();
    return merged;
  }

  /** Adds the histories that another one has heard of. */
  hearFrom(other: DeadMessages): void {
    for (const [row, met] of other.#unheard.all) {
      const node = row % this.#nodes;
      const local = (row - node) / this.#nodes;
      for (const member of other.#equivalents?.membersOf(node, local) ?? [local]) {
        const own = this.#graph.rowOf(node, member);
        for (const histories of met) if (!this.#unheard.hasMet(own, histories)) this.#meetHistories(own, histories);
      }
    }
  }

  #meetHistories(row: number, histories: number): void {
    for (const heard of this.#unheard.meet(row, histories)) {
      this.#answersOnce[heard] = null;
      for (const pair of this.#dependents[heard] ?? []) this.#learn(pair, null);
    }
  }

  /** Decides on a message at a place, and at all that can follow. */
  #meet(place: number, message: number): number {
    const first = this.#add(place, message);
    const met = [first];
    for (const pair of met) {
      if (this.#answers[pair] === null) continue;
      for (const next of this.#graph.after(this.#placeOf[pair] as number)) {
        if (this.#pairs.get(next, message) === ABSENT) met.push(this.#add(next, message));
      }
    }
    for (const pair of met) this.#lookAhead(pair);
    return first;
  }

  /** Adds the answers at the next places to those of a pair. */
  #lookAhead(pair: number): void {
    const message = this.#messages[pair] as number;
    for (const next of this.#graph.after(this.#placeOf[pair] as number)) {
      if (this.#answers[pair] === null) return;
      const known = this.#pairs.get(next, message);
      this.#learn(pair, this.#answers[known === ABSENT ? this.#meet(next, message) : known] as Answers);
    }
  }

  /** Adds a pair, with the answer at this one place. */
  #add(place: number, message: number): number {
    const pair = this.#placeOf.push(place) - 1;
    this.#pairs.add(place, message, pair);
    (this.#pairsAt[place] ??= []).push(pair);
    this.#messages.push(message);
    const row = this.#graph.rows[place] as number;
    const known = this.#numbers.get(row, message);
    const number = known === ABSENT ? this.#ask(row, message) : known;
    this.#answers.push(this.#answersOnce[number] as Answers);
    (this.#dependents[number] ??= []).push(pair);
    return pair;
  }

  /** Finds the answer of a node in one local state. */
  #ask(row: number, message: number): number {
    const number = this.#answersOnce.length;
    this.#numbers.add(row, message, number);
    const node = row % this.#nodes;
    const local = (row - node) / this.#nodes;
    let all: Answers = [];
    for (const member of this.#equivalents?.membersOf(node, local) ?? [local]) {
      const step = { node, local: member, what: message };
      const answers = this.#quietAnswers(step, row, number);
      all = union(all, answers !== null && this.#isSameInTwins(step, answers, number) ? answers : null);
    }
    this.#answersOnce.push(all);
    return number;
  }

  /** The answers to a delivery, unless it changes its node, or an observer hears of it in the local state `row`. */
  #quietAnswers({ node, local, what }: NodeStep, row: number, number: number): Answers {
    const isIdle = (before: number, after: number): boolean =>
      before === after || this.#equivalents?.isIdle(node, before, after) === true;
    const answer = answerTo(this.#system.outcomes, this.#reactions, node, local, what, isIdle);
    if (answer === null) return null;
    const isQuiet = answer.event === null || (this.#allowsAnswers && this.#unheard.add(row, answer.event, number));
    return isQuiet ? answer.messages : null;
  }

  /** A message that has left the network is never delivered, so the search would not notice if it did more in a twin. */
  #isSameInTwins(step: NodeStep, answers: readonly number[], number: number): boolean {
    const twins = this.#twins;
    if (twins === null) return true;
    const formsOf = (messages: readonly number[], permutation: number): string =>
      messages
        .map((message) => twins.messageAfter(message, permutation))
        .sort((a, b) => a - b)
        .join();
    for (let permutation = 1; permutation < twins.count; permutation++) {
      const twin = twins.twinOf(step, permutation);
      const others = this.#quietAnswers(twin, this.#system.outcomes.rowOf(twin.node, twin.local), number);
      if (others === null || formsOf(others, 0) !== formsOf(answers, permutation)) return false;
    }
    return true;
  }

  /** Whether the messages that were taken for dead still are, although there are more answers to them. */
  #isStillDead(pair: number, known: Answers, answers: Answers): boolean {
    const senders = this.#senders[pair];
    if (senders === undefined) return true;
    if (answers === null) return false;
    const { receivers, senders: sendersOf } = this.#system.outcomes;
    const sender = sendersOf[this.#messages[pair] as number];
    return answers.every((answer) => {
      if (known?.includes(answer) === true) return true;
      if (receivers[answer] !== sender || senders.includes(ANYWHERE)) return false;
      return senders.every((place) => this.#isIgnoredFrom(place, answer));
    });
  }

  /** Whether an answer is ignored from a place on. If that changes, the search is refuted. */
  #isIgnoredFrom(place: number, answer: number): boolean {
    const known = this.#pairs.get(place, answer);
    const pair = known === ABSENT ? this.#meet(place, answer) : known;
    if (this.#answers[pair]?.length !== 0) return false;
    if (this.#uses.get(pair, ANYWHERE) === ABSENT) this.#use(pair, ANYWHERE);
    return true;
  }

  /** Adds answers that are possible later on, to a pair and to all pairs from which it can be reached. */
  #learn(pair: number, answers: Answers): void {
    const tasks: { readonly pair: number; readonly answers: Answers }[] = [{ pair, answers }];
    for (let task = tasks.pop(); task !== undefined; task = tasks.pop()) {
      const known = this.#answers[task.pair] as Answers;
      const all = union(known, task.answers);
      if (all === known) continue;
      this.#answers[task.pair] = all;
      this.isRefuted ||= !this.#isStillDead(task.pair, known, all);
      const message = this.#messages[task.pair] as number;
      for (const place of this.#graph.before(this.#placeOf[task.pair] as number)) {
        const before = this.#pairs.get(place, message);
        if (before !== ABSENT) tasks.push({ pair: before, answers: all });
      }
    }
  }
}

/** All answers of both; the first itself if it has all of them. */
function union(known: Answers, more: Answers): Answers {
  if (known === null || more === null) return null;
  const fresh = more.filter((message) => !known.includes(message));
  return fresh.length === 0 ? known : [...known, ...fresh];
}
