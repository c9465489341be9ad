/**
 * Clients that read and write registers, each client one request at a time. A register is a single key, or several keys that are
 * always written by one transaction and therefore always have the same value and revision. So one check covers both: the
 * operations on a register must be linearizable, and its keys must never differ.
 */

import { sized } from "../values.ts";
import { checkHistories, checkLaterReads, residueOf } from "../judges.ts";
import type { Judge, Written } from "../judges.ts";
import type { Action, Operation } from "../linearizability.ts";
import { eventually } from "../stage.ts";
import { violationsOf } from "./client-kind.ts";
import type { Counts, Site, Verdict, Workload } from "./client-kind.ts";
import { Connections, repeatUntil } from "./connections.ts";
import { DividedError, perform, registerOf } from "./register.ts";
import type { Register, Shape } from "./register.ts";

export type RegistersOptions = {
  readonly judge: Judge;
  readonly shapes: readonly Shape[];
  readonly clients: number;
  /** The pause between two requests of a client. There is enough concurrency, since there are many clients. */
  readonly restMs: number;
  /** How many of a hundred requests compare before they write. Such a request also contains the expected value. */
  readonly comparing: number;
  /** Whether the registers stay until the end of the run, where they are read again. */
  readonly areKept: boolean;
};

const TIMEOUT_MS = 2_000;
const READ_MS = 30_000;

export class Registers implements Workload {
  readonly #site: Site;
  readonly #options: RegistersOptions;
  #registers: readonly Register[] = [];
  #history: ReadonlyMap<string, Operation[]> = new Map();
  /** The values with which later reads of earlier rounds' registers must agree. */
  readonly #kept = new Map<Register, readonly Operation[]>();
  /** Reads and deletions that found a register's keys different. */
  #divided: string[] = [];
  #value = 0;
  #answered = 0;
  #unanswered = 0;

  constructor(site: Site, options: RegistersOptions) {
    this.#site = site;
    this.#options = options;
  }

  get counts(): Counts {
    return { answered: this.#answered, unanswered: this.#unanswered };
  }

  async work(prefix: string, stop: AbortSignal): Promise<void> {
    const { shapes, clients, restMs } = this.#options;
    this.#begin(new Map(shapes.map((shape, at) => [registerOf(`${prefix}${at}`, shape), []])));
    const working = Array.from({ length: clients }, async (_, client) => {
      const connections = new Connections(this.#site, TIMEOUT_MS);
      await repeatUntil(stop, restMs, () => {
        const register = this.#site.random.pick(this.#registers);
        return this.#perform(connections, null, client, register, this.#choose());
      });
      connections.close();
    });
    await Promise.all(working);
  }

  async conclude(): Promise<void> {
    // The seed may have chosen no large value yet, so each round ends with the largest ones.
    await this.#onEach(this.#registers.flatMap(withLargestOnly), null, "put");
    await this.#readAll();
    if (!this.#options.areKept) await this.#onEach(this.#registers, null, "delete");
  }

  written(): Written {
    const operations = this.#registers.flatMap((register) =>
      (this.#history.get(register.name) ?? []).map(({ action }) => ({ register, action })),
    );
    return {
      changes: operations.flatMap(({ register, action }) => {
        const change = changeOf(action);
        return change === null ? [] : register.keys.map((key) => ({ key, ...change }));
      }),
      values: operations.flatMap(({ action }) =>
        action.type === "put" || (action.type === "cas" && action.succeeded !== false) ? [action.value] : [],
      ),
      deletions: operations.flatMap(({ register, action }) =>
        action.type === "delete" && action.existed === null ? register.keys : [],
      ),
    };
  }

  judge(): Verdict {
    const { judge, areKept } = this.#options;
    const { events } = this.#site.timeline;
    for (const register of areKept ? this.#registers : []) {
      this.#kept.set(register, residueOf(this.#history.get(register.name) ?? []));
    }
    return this.#withDivided(checkHistories(judge, this.#history, events));
  }

  /** Checks that the last values of all rounds are still there. */
  async finish(): Promise<Verdict> {
    this.#begin(this.#kept);
    await this.#readAll();
    if (this.#unseenReads().length > 0) await this.#site.timeline.catchUp(READ_MS);
    const { judge } = this.#options;
    const { violations, unknown } = checkLaterReads(judge, this.#history);
    return this.#withDivided({ violations: [...violations, ...violationsOf(judge, this.#unseenReads())], unknown });
  }

  /** Last reads that disagree with the watchers. Without this check, any unanswered deletion would explain the loss of its key. */
  #unseenReads(): readonly string[] {
    return this.#registers.flatMap(({ name, keys: [key = name] }) =>
      (this.#history.get(name) ?? []).flatMap(({ action }) => {
        if (action.type !== "get") return [];
        if (this.#site.timeline.statesOf(key).some(({ value }) => value === action.value)) return [];
        return [`${name}: a last read found ${action.value ?? "nothing"}, but the watchers saw no such change`];
      }),
    );
  }

  #withDivided({ violations, unknown }: Verdict): Verdict {
    return { violations: [...violations, ...violationsOf(this.#options.judge, this.#divided)], unknown };
  }

  #begin(begun: ReadonlyMap<Register, readonly Operation[]>): void {
    this.#registers = [...begun.keys()];
    this.#history = new Map([...begun].map(([{ name }, operations]) => [name, [...operations]]));
    this.#divided = [];
  }

  /** Reads every register at every member. */
  async #readAll(): Promise<void> {
    for (const name of this.#site.cluster.names) await this.#onEach(this.#registers, name, "get");
  }

  /** @throws Error (by rejection) if the member does not answer */
  async #onEach(registers: readonly Register[], member: string | null, type: Action["type"]): Promise<void> {
    const connections = new Connections(this.#site, READ_MS);
    try {
      for (const register of registers) {
        await eventually(async () => {
          const isAnswered = await this.#perform(connections, member, -1, register, type);
          if (!isAnswered) throw new Error(`${member ?? "a member"} does not answer a ${type} of ${register.name}.`);
        });
      }
    } finally {
      connections.close();
    }
  }

  #choose(): Action["type"] {
    const chance = this.#site.random.integer(1, 100);
    if (chance <= this.#options.comparing) return "cas";
    if (chance <= 50) return "put";
    return chance <= 95 ? "get" : "delete";
  }

  /** Resolves with true if there was an answer. */
  async #perform(
    connections: Connections,
    member: string | null,
    client: number,
    register: Register,
    type: Action["type"],
  ): Promise<boolean> {
    const call = performance.now();
    const unanswered = this.#prepare(register, type);
    const record = (action: Action, end: number): void => {
      this.#history.get(register.name)?.push({ client, call, end, action });
    };
    try {
      const connection = member === null ? connections.any() : connections.to(member);
      record(await perform(connection, register, unanswered, this.#site.random), performance.now());
      this.#answered += 1;
      return true;
    } catch (error) {
      if (error instanceof DividedError) this.#divided.push(error.message);
      else this.#unanswered += 1;
      // It is unknown whether the operation happened. An unanswered read has no information.
      if (unanswered.type !== "get") record(unanswered, Infinity);
      return error instanceof DividedError;
    }
  }

  /** The action before its result is known. Values are never used twice, so that each identifies its write. */
  #prepare(register: Register, type: Action["type"]): Action {
    switch (type) {
      case "get":
        return { type, value: null, revision: null };
      case "put":
        return { type, value: this.#newValue(register), revision: null };
      case "delete":
        return { type, revision: null, existed: null };
      case "cas": {
        const expected = this.#lastValue(register.name);
        return { type, expected, value: this.#newValue(register), succeeded: null, revision: null };
      }
    }
  }

  #newValue({ name, sizes }: Register): string {
    this.#value += 1;
    const text = `${name} ${this.#value}`;
    return sizes === null ? text : sized(text, this.#site.random.pick(sizes));
  }

  /** A value that the register probably has. */
  #lastValue(register: string): string | null {
    const last = this.#history.get(register)?.findLast(({ action }) => action.type === "put" || action.type === "get");
    if (last === undefined) return null;
    return last.action.type === "put" || last.action.type === "get" ? last.action.value : null;
  }
}

/** The register, with only the largest size for its values. None if their sizes are not chosen. */
function withLargestOnly(register: Register): readonly Register[] {
  return register.sizes === null ? [] : [{ ...register, sizes: [Math.max(...register.sizes)] }];
}

/** The change made by an acknowledged operation; null if it changed nothing or the result is unknown. */
function changeOf(action: Action): { readonly value: string | null; readonly revision: number } | null {
  if (action.type === "get" || action.revision === null) return null;
  const { revision } = action;
  if (action.type === "delete") return action.existed === true ? { value: null, revision } : null;
  if (action.type === "cas" && action.succeeded !== true) return null;
  return { value: action.value, revision };
}
