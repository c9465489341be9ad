/** The refinements of a spec, as predicates over transitions. */

import { emptyCursor } from "../engine/system.ts";
import type { Cursor } from "../engine/frontier.ts";
import { withoutViews } from "../engine/named.ts";
import { ABSENT, PairMap } from "../engine/pair-map.ts";
import type { Recorder } from "../engine/recorder.ts";
import type { Predicate, System } from "../engine/system.ts";
import { Tracked } from "../engine/tracked.ts";
import { checkedRecord } from "../model/changes.ts";
import type { FullState, Model, Variables } from "../model/model.ts";
import type { Properties } from "../properties.ts";
import { didYouMean } from "@quorate/core/words";
import type { FieldOrders } from "../values/field-orders.ts";
import { givenAtOnce, show } from "../values/purity.ts";
import { AbstractModel } from "./abstract-model.ts";
import type { AbstractSystem, Misfit } from "./abstract-model.ts";
import { LastState } from "./last-state.ts";
import type { Refinement } from "./refinement.ts";

/** Whether the step from the state at `from` to the one at `to` is possible in the abstract model, or changes nothing there. */
export interface RefinementPredicate extends Predicate {
  /** The parts of a state that the mapping has read so far, see `Tracked.parts`. A step that changes none is always possible. */
  readonly parts: number;
  /** Reads the state at `from`. */
  look(): void;
  /** The number of the abstract state for a state of the system. */
  mapped(state: Cursor): number;
  /** Whether a step between two such abstract states is possible, or they are the same. */
  allows(before: number, after: number): boolean;
  /** Whether the model begins in the state at `to`. */
  isBeginning(): boolean;
  /** Why the last step, or the initial state at `to`, does not fit. */
  misfit(isInitial: boolean): Misfit;
}

/**
 * @param open the engine's form of an abstract model
 * @param beginsAnywhere whether the system's initial states are in the middle of a run, as after a prefix
 */
export function refinementsOf<View>(
  refines: Properties<View>["refines"],
  recorder: Recorder,
  system: Pick<System, "from" | "to" | "describeState">,
  orders: FieldOrders,
  view: (cursor: Cursor, readsWhole: () => boolean) => View,
  open: (model: Model) => AbstractSystem,
  beginsAnywhere = false,
): readonly RefinementPredicate[] {
  return Object.entries(refines ?? {}).map(([name, refinement]) => {
    const abstract = new AbstractModel(open(refinement.model));
    return refinementOf(name, refinement, abstract, { recorder, system, orders, view, beginsAnywhere });
  });
}

function refinementOf<View>(
  name: string,
  { model, as, steps = 1 }: Refinement<View>,
  abstract: AbstractModel,
  parts: {
    readonly recorder: Recorder;
    readonly system: Pick<System, "from" | "to" | "describeState">;
    readonly orders: FieldOrders;
    readonly view: (cursor: Cursor, readsWhole: () => boolean) => View;
    readonly beginsAnywhere: boolean;
  },
): RefinementPredicate {
  const { system, recorder, orders, beginsAnywhere } = parts;
  const reader = `refinement ${name}`;
  const stepsMax = steps === "unlimited" ? Number.POSITIVE_INFINITY : steps;
  // One function reads the states on both sides of a step, so both share what is remembered.
  const here = emptyCursor();
  const state = parts.view(here, () => tracked.readsWhole);
  const given = (): string => `the state ${show([system.describeState(here)])}`;
  const call = (): FullState<Variables> => wholeState(givenAtOnce(as(state)), model.variables);
  const keep = (mapped: FullState<Variables>): number => abstract.idOf(mapped, reader);
  const tracked: Tracked<FullState<Variables>, number> = new Tracked(reader, recorder, call, keep, { given, orders });
  const stateAt = ({ words, at, length }: Cursor): number => {
    here.words = words;
    here.at = at;
    here.length = length;
    return tracked.evaluate();
  };
  return new TrackedRefinement(name, { system, abstract, tracked, stateAt, stepsMax, beginsAnywhere });
}

/** A class, since V8 is slow with objects that have getters of their own. */
class TrackedRefinement implements RefinementPredicate {
  readonly name: string;
  readonly #system: Pick<System, "from" | "to">;
  readonly #abstract: AbstractModel;
  readonly #tracked: Tracked<FullState<Variables>, number>;
  readonly #stateAt: (cursor: Cursor) => number;
  readonly #stepsMax: number;
  readonly #beginsAnywhere: boolean;
  /** (state before, state after) to whether the step is possible. */
  readonly #known = new PairMap();
  /** The last state before a step. */
  readonly #last = new LastState();

  /** @param parts among them, the number of the abstract state for a state */
  constructor(
    name: string,
    parts: {
      readonly system: Pick<System, "from" | "to">;
      readonly abstract: AbstractModel;
      readonly tracked: Tracked<FullState<Variables>, number>;
      readonly stateAt: (cursor: Cursor) => number;
      readonly stepsMax: number;
      readonly beginsAnywhere: boolean;
    },
  ) {
    this.name = name;
    this.#system = parts.system;
    this.#abstract = parts.abstract;
    this.#tracked = parts.tracked;
    this.#stateAt = parts.stateAt;
    this.#stepsMax = parts.stepsMax;
    this.#beginsAnywhere = parts.beginsAnywhere;
  }

  get parts(): number {
    return this.#tracked.parts;
  }

  test(): boolean {
    const before = this.#before();
    const { to } = this.#system;
    return this.#last.recall(to) !== ABSENT || this.allows(before, this.#stateAt(to));
  }

  mapped(state: Cursor): number {
    return this.#stateAt(state);
  }

  allows(before: number, after: number): boolean {
    if (before === after) return true;
    const remembered = this.#known.get(before, after);
    if (remembered !== ABSENT) return remembered === 1;
    const isPossible = this.#abstract.leads(before, after, this.#stepsMax);
    this.#known.add(before, after, isPossible ? 1 : 0);
    return isPossible;
  }

  look(): void {
    this.#stateAt(this.#system.from);
  }

  #before(): number {
    const { from } = this.#system;
    const known = this.#last.recall(from);
    if (known !== ABSENT) return known;
    const found = this.#stateAt(from);
    this.#last.keep(from, found, this.#tracked.lastParts);
    return found;
  }

  isBeginning(): boolean {
    return this.#abstract.isInitial(this.#stateAt(this.#system.to)) || this.#beginsAnywhere;
  }

  misfit(isInitial: boolean): Misfit {
    return this.#abstract.misfit(isInitial ? null : this.#stateAt(this.#system.from), this.#stateAt(this.#system.to));
  }
}

/** A mapping's result, after the checks: plain, with a value for each variable of the abstract model and for no other. */
function wholeState(mapped: unknown, variables: Model["variables"]): FullState<Variables> {
  const due = "a value for each variable of the abstract model";
  const state = checkedRecord(withoutViews(mapped) as { readonly [name: string]: unknown }, "", due);
  const names = Object.keys(variables);
  const stray = Object.keys(state).find((name) => !names.includes(name));
  if (stray !== undefined) {
    throw new TypeError(
      `it returned ${stray}, and the abstract model has no such variable.${didYouMean(stray, names)} There are ${names.join(", ")}`,
    );
  }
  for (const [name, variable] of Object.entries(variables)) {
    const content = state[name];
    if (content === undefined) throw new TypeError(`it returned no ${name}, a variable of the abstract model`);
    if (variable.kind === "set" && !Array.isArray(content)) {
      throw new TypeError(`it returned no list for ${name}, a set of the abstract model`);
    }
    if (variable.kind !== "function") continue;
    const values = checkedRecord(content as { readonly [key: string]: unknown }, ` for ${name}`, "a value by key");
    const keys = Object.keys(values);
    const missing = variable.keys.find((key) => !keys.includes(key) || values[key] === undefined);
    const unknown = keys.find((key) => !variable.keys.includes(key));
    if (missing === undefined && unknown === undefined) continue;
    const fault = missing === undefined ? `a value for ${unknown}` : `no value for ${missing}`;
    throw new TypeError(`it returned ${fault} in ${name}, whose keys are ${variable.keys.join(", ")}`);
  }
  return state;
}
