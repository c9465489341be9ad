/**
 * Finds local states of a node that nothing can tell apart any more. For instance, a proposer that never retries has nothing left to
 * do once it has sent its proposal, and it does not matter whether it was rejected.
 *
 * The classes are guessed: the local states in one react alike to all messages that were ever sent to the node, and to the requests
 * that were made to it there. `EquivalenceCheck` compares them wherever the search relies on it, and takes a local state out of its
 * class if it reacts differently. Then the search has to begin again.
 */

import { diskOf } from "../cluster/local.ts";
import type { Local } from "../cluster/local.ts";
import type { ClusterSystem } from "../cluster/system.ts";
import { IdMap } from "../engine/id-map.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { partOf } from "../engine/reads.ts";
import { EMPTY_TUPLE, Tuples } from "../engine/tuples.ts";
import type { Table } from "../engine/table.ts";
import { encode } from "../values/encode.ts";
import { partsRead } from "./lasting-properties.ts";
import { FAILS, NO_REACTION, Reactions } from "./reactions.ts";

/** Finding the classes may take so many calls of protocols' functions. */
const CALLS_MAX = 100_000;

/**
 * Dividing a node's classes may take so many rounds, and more until it has looked at so many local states and reactions. A counter needs a
 * round for each of its values.
 */
const [ROUNDS_MIN, LOOKS_MAX] = [64, 500_000];

/** In place of the next local state, if a function fails: with the present one, a class of its own. */
const FAILED = -(2 ** 30);

/** What changes a local state, what it sends, and the next one. It is negative if the search has not found it, see `Reactions.after`. */
interface KnownReaction {
  readonly happening: number;
  readonly sent: number;
  readonly next: number;
}

export class EquivalentLocals {
  /** Whether local states that count as one have reacted differently. */
  isRefuted = false;
  readonly reactions: Reactions;
  readonly #system: ClusterSystem;
  readonly #isAfterRestart: (node: number, local: number) => boolean;
  /** The parts of a state that contain its nodes. */
  readonly #nodeParts: number;
  /** By node: each local state to the one that stands for it, if that is another one. */
  #standIns: readonly IdMap[] = [];
  /** The local states that each of these stands for, itself included, by node and local state, see `Outcomes.rowOf`. */
  #members: ReadonlyMap<number, readonly number[]> = new Map();
  /** Those that are in no class, since they have turned out to differ. */
  readonly #apart = new Set<number>();

  /** @param isAfterRestart whether a node may be in a local state because it has just restarted */
  constructor(system: ClusterSystem, isAfterRestart: (node: number, local: number) => boolean) {
    this.#system = system;
    this.reactions = new Reactions(system);
    this.#isAfterRestart = isAfterRestart;
    this.#nodeParts = system.nodeNames.reduce((parts, _, node) => parts | partOf(node), 0);
  }

  get areFound(): boolean {
    return this.#members.size > 0;
  }

  /** Whether a property reads nodes. It may tell such local states apart. */
  get areRead(): boolean {
    return (partsRead(this.#system) & this.#nodeParts) !== 0;
  }

  /** Begins a search: finds the classes, by all that is known so far. */
  begin(): void {
    const { nodeNames, outcomes } = this.#system;
    const members = new Map<number, readonly number[]>();
    this.isRefuted = false;
    this.#standIns = nodeNames.map(() => new IdMap());
    this.#members = members;
    const calls = outcomes.locals.reduce((sum, { size }) => sum + size * outcomes.envelopes.size, 0) / nodeNames.length;
    if (this.areRead || calls > CALLS_MAX) return;
    for (const node of nodeNames.keys()) {
      for (const all of grouped(this.#classesOf(node))) {
        // `Restarts` looks for the local state that a restart leads to. There is only one in a class, since its disks are equal.
        const standIn =
          all.length === 1 ? undefined : (all.find((local) => this.#isAfterRestart(node, local)) ?? all[0]);
        if (standIn === undefined) continue;
        for (const local of all) if (local !== standIn) this.#standIns[node]?.set(local, standIn);
        members.set(outcomes.rowOf(node, standIn), all);
      }
    }
  }

  /** The local state that stands for this one. */
  of(node: number, local: number): number {
    const standIn = (this.#standIns[node] as IdMap).get(local);
    return standIn === ABSENT ? local : standIn;
  }

  /** All local states that one stands for. */
  membersOf(node: number, local: number): readonly number[] {
    return this.#members.get(this.#system.outcomes.rowOf(node, local)) ?? [local];
  }

  /** Whether a step leads to an equivalent local state, and breaks no property of node steps. */
  isIdle(node: number, before: number, after: number): boolean {
    return this.of(node, before) === this.of(node, after) && this.keepsSteps(node, before, after);
  }

  keepsSteps(node: number, before: number, after: number): boolean {
    const { nodeViews, options } = this.#system;
    if (before === after) return true;
    const views = [nodeViews.view(node, before), nodeViews.view(node, after)] as const;
    try {
      return Object.values(options.nodeSteps ?? {}).every((holds) => holds(views[0], views[1]));
    } catch {
      return false;
    }
  }

  /** Takes a local state out of its class. */
  separate(node: number, local: number): void {
    this.#apart.add(this.#system.outcomes.rowOf(node, local));
    this.isRefuted = true;
  }

  /** By local state: the number of its class. The first classes are divided until all in one react alike. If that takes too long, each has its own. */
  #classesOf(node: number): readonly number[] {
    const table = this.#system.outcomes.locals[node] as Table<Local>;
    const reactions = this.#reactionsAt(node);
    let classes = numbered(table.values.map((local, id) => this.#firstClassOf(node, local, id)));
    const looksInRound = reactions.reduce((sum, own) => sum + 1 + own.length, 0);
    for (let [size, rounds] = [0, 0]; rounds < Math.max(ROUNDS_MIN, LOOKS_MAX / looksInRound); rounds++) {
      const marks = new Tuples();
      classes = numbered(reactions.map((own, local) => markOf(classes[local] as number, own, classes, marks)));
      const divided = new Set(classes).size;
      if (divided === size) return classes;
      size = divided;
    }
    return [...classes.keys()];
  }

  /** By local state: its reactions, apart from those that leave it as it is. */
  #reactionsAt(node: number): readonly (readonly KnownReaction[])[] {
    const { outcomes } = this.#system;
    const happenings = this.#happeningsAt(node);
    const requests = this.#requestsTo(node);
    const { reactions } = this;
    return (outcomes.locals[node] as Table<Local>).values.map((_, local) => {
      const found: KnownReaction[] = [];
      const add = (happening: number): void => {
        const reaction = reactions.of(node, local, happening);
        if (reaction === NO_REACTION) return;
        const next = reaction === FAILS ? FAILED - local : reactions.after(node, local, reaction);
        const sent = reaction === FAILS ? 0 : reactions.sentBy(reaction);
        if (next !== local || sent !== 0) found.push({ happening, sent, next });
      };
      happenings.forEach(add);
      for (const request of requests) if (outcomes.recall(node, local, ~request) !== ABSENT) add(request);
      return found;
    });
  }

  /** Local states with different disks differ after a crash. */
  #firstClassOf(node: number, local: Local, id: number): string {
    if (local.status !== "up" || this.#apart.has(this.#system.outcomes.rowOf(node, id))) return `only ${id}`;
    const { crashRecovery = 0, crashStop = 0 } = this.#system.options.faults ?? {};
    return crashRecovery === 0 && crashStop === 0 ? "" : encode(diskOf(local));
  }

  /** The messages that were ever sent to a node, and its timeouts. */
  #happeningsAt(node: number): readonly number[] {
    const { outcomes, conditions } = this.#system;
    const { envelopes, happenings, receivers } = outcomes;
    const messages = envelopes.values.flatMap((_, id) => (receivers[id] === node ? [outcomes.receiptOf(id)] : []));
    const timeouts = happenings.values.flatMap((happening, id) =>
      happening.type === "timeout" && conditions.timeoutLine(happening.timer).budget !== 0 ? [id] : [],
    );
    return [...messages, ...timeouts];
  }

  #requestsTo(node: number): readonly number[] {
    const { options, outcomes, nodeNames } = this.#system;
    return Object.values(options.clients ?? {}).flatMap(({ to, requests }) =>
      to.some((name) => name === nodeNames[node])
        ? requests.map((request) => outcomes.happenings.intern({ type: "request", request }))
        : [],
    );
  }
}

/** The positions of equal numbers. */
function grouped(numbers: readonly number[]): readonly (readonly number[])[] {
  const groups: number[][] = [];
  for (const [at, number] of numbers.entries()) (groups[number] ??= []).push(at);
  return groups;
}

/**
 * One number for a local state's class and its reactions, by the classes that they lead to. A silent one within the class is as good
 * as none.
 */
function markOf(own: number, reactions: readonly KnownReaction[], classes: readonly number[], marks: Tuples): number {
  let mark = marks.extend(EMPTY_TUPLE, own);
  for (const { happening, sent, next } of reactions) {
    const after = next < 0 ? next : (classes[next] as number);
    if (sent === 0 && after === own) continue;
    mark = marks.extend(marks.extend(marks.extend(mark, happening), sent), after);
  }
  return mark;
}

/** Numbers equal keys alike, from 0 on. */
function numbered(keys: readonly (string | number)[]): readonly number[] {
  const numbers = new Map<string | number, number>();
  return keys.map((key) => {
    const number = numbers.get(key) ?? numbers.size;
    numbers.set(key, number);
    return number;
  });
}
