/**
 * Checks whether clients' operations on one key are linearizable: whether they could have happened in some order that agrees
 * with real time.
 *
 * A key is a register with a revision: each write gives it a higher revision than all before.
 */

import { findOrder } from "@quorate/checker/src/observers/order-search.ts";
import type { Remaining } from "@quorate/checker/src/observers/order-search.ts";

/** One client's operation on one key. Times are from one clock, in milliseconds. */
export type Operation = {
  readonly client: number;
  readonly call: number;
  /** Infinity if there was no answer: the operation may have happened at any time since, or not at all. */
  readonly end: number;
  readonly action: Action;
};

export type Action =
  /** `revision` is null if there was no answer. */
  | { readonly type: "put"; readonly value: string; readonly revision: number | null }
  | { readonly type: "delete"; readonly revision: number | null; readonly existed: boolean | null }
  /** Puts `value` if the key has the value `expected`. `succeeded` is null if there was no answer. */
  | {
      readonly type: "cas";
      readonly expected: string | null;
      readonly value: string;
      readonly succeeded: boolean | null;
      readonly revision: number | null;
    }
  | { readonly type: "get"; readonly value: string | null; readonly revision: number | null };

export type Verdict =
  | { readonly type: "ok" }
  /** `longest` is the longest order found. */
  | { readonly type: "violated"; readonly longest: readonly Operation[]; readonly stuckAt: readonly Operation[] }
  /** The search was stopped after so many steps. */
  | { readonly type: "unknown"; readonly steps: number };

/**
 * The register: its value, null if the key does not exist; the revision of its last change, null if it is unknown; and the
 * lowest revision that this change can have.
 */
type Register = { readonly value: string | null; readonly revision: number | null; readonly least: number };

const ABSENT: Register = { value: null, revision: 0, least: 0 };

/** The register after `action`, or null if the action could not have had its result. */
function apply(register: Register, action: Action): Register | null {
  switch (action.type) {
    case "get":
      return readOf(register, action);
    case "put":
      return changed(register, action.value, action.revision);
    case "delete": {
      const existed = register.value !== null;
      if (action.existed !== null && action.existed !== existed) return null;
      return existed ? changed(register, null, action.revision) : register;
    }
    case "cas": {
      const holds = register.value === action.expected;
      if (action.succeeded !== null && action.succeeded !== holds) return null;
      return holds ? changed(register, action.value, action.revision) : register;
    }
  }
}

/** Every change has its own revision, above that of the change before, even if it is unknown. */
function changed({ least }: Register, value: string | null, revision: number | null): Register | null {
  if (revision === null) return { value, revision: null, least: least + 1 };
  return revision > least ? { value, revision, least: revision } : null;
}

/** A read shows the revision of a change that had no answer. */
function readOf(register: Register, { value, revision }: Extract<Action, { type: "get" }>): Register | null {
  if (value !== register.value) return null;
  if (value === null || revision === register.revision) return register;
  const fits = register.revision === null && revision !== null && revision >= register.least;
  return fits ? { value, revision, least: revision } : null;
}

/**
 * Whether the operations on one key are linearizable.
 *
 * @param stepsMax after so many steps the verdict is `unknown`
 */
export function checkRegister(operations: readonly Operation[], stepsMax: number): Verdict {
  const result = findOrder<Register>(
    new Timeline(operations),
    {
      initial: ABSENT,
      after: (register, id) => {
        const next = apply(register, (operations[id] as Operation).action);
        return next === null ? [] : [next];
      },
      key: ({ value, revision, least }) => `${revision} ${least} ${value ?? ""}`,
    },
    stepsMax,
  );
  switch (result.type) {
    case "found":
      return { type: "ok" };
    case "unknown":
      return result;
    case "none": {
      const longest = result.longest.map(({ operation }) => operation);
      return {
        type: "violated",
        longest: longest.map((id) => operations[id] as Operation),
        stuckAt: operations.filter((_, id) => !longest.includes(id)).slice(0, 10),
      };
    }
  }
}

/** A call or an answer in the list of those that remain, in the order of time. `place` is its position in the whole list. */
type Node = {
  readonly id: number;
  readonly isCall: boolean;
  readonly place: number;
  before: Node | null;
  after: Node | null;
};

/** Operations by the times of their calls and answers. An operation precedes all that were called after its answer. */
class Timeline implements Remaining {
  readonly #operations: readonly Operation[];
  readonly #head: Node = { id: -1, isCall: false, place: -1, before: null, after: null };
  /** The call and the answer of each operation. */
  readonly #ends: (readonly [Node, Node])[] = [];
  /** The latest place of a call that was taken, after each `take`. */
  readonly #latest: number[] = [];
  #answered: number;

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
    this.#answered = operations.filter(({ end }) => end !== Infinity).length;
    const moments = operations.flatMap(({ call, end }, id) => [
      { at: call, isCall: true, id },
      { at: end, isCall: false, id },
    ]);
    // Calls come first if times are equal, since such operations may have happened in either order.
    moments.sort((a, b) => (a.at === b.at ? Number(b.isCall) - Number(a.isCall) : a.at - b.at));
    const calls = new Map<number, Node>();
    let last = this.#head;
    for (const [place, { isCall, id }] of moments.entries()) {
      const node: Node = { id, isCall, place, before: last, after: null };
      last.after = node;
      last = node;
      const call = calls.get(id);
      if (call === undefined) calls.set(id, node);
      else this.#ends[id] = [call, node];
    }
  }

  get isAnswered(): boolean {
    return this.#answered === 0;
  }

  /** All calls before the first answer. Deletions without an answer are all alike, so one of them is enough. */
  first(): readonly number[] {
    const ids: number[] = [];
    let hasOpenDeletion = false;
    for (let node = this.#head.after; node?.isCall === true; node = node.after) {
      const { action, end } = this.#operations[node.id] as Operation;
      const isOpenDeletion = action.type === "delete" && end === Infinity;
      if (!isOpenDeletion || !hasOpenDeletion) ids.push(node.id);
      hasOpenDeletion ||= isOpenDeletion;
    }
    return ids;
  }

  take(id: number): void {
    const [call, answer] = this.#ends[id] as readonly [Node, Node];
    for (const { before, after } of [call, answer]) {
      if (before !== null) before.after = after;
      if (after !== null) after.before = before;
    }
    this.#latest.push(Math.max(this.#latest.at(-1) ?? -1, call.place));
    if (this.#operations[id]?.end !== Infinity) this.#answered--;
  }

  putBack(id: number): void {
    const [call, answer] = this.#ends[id] as readonly [Node, Node];
    for (const node of [answer, call]) {
      if (node.before !== null) node.before.after = node;
      if (node.after !== null) node.after.before = node;
    }
    this.#latest.pop();
    if (this.#operations[id]?.end !== Infinity) this.#answered++;
  }

  /** Names the few calls that remain before the latest one taken: those that ran at the same time, or had no answer. */
  key(): string {
    const latest = this.#latest.at(-1) ?? -1;
    const left: number[] = [];
    for (let node = this.#head.after; node !== null && node.place < latest; node = node.after) {
      if (node.isCall) left.push(node.place);
    }
    return `${latest} ${left.join(",")}`;
  }
}
