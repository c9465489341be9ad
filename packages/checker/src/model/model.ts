/** `model` is a state machine over named variables with named, parameterised actions, in the style of TLA+. */

import type { Plain } from "@quorate/core";
import { STRENGTHS } from "../liveness/tasks.ts";
import type { Strength } from "../liveness/tasks.ts";
import { anything, each, fields, func, list, oneOf } from "../options.ts";
import { PROPERTY_CHECKS } from "../properties.ts";
import type { Properties } from "../properties.ts";
import { didYouMean } from "@quorate/core/words";
import { checkSymmetry } from "../symmetry/declaration.ts";
import { checkValencyOfModel } from "../valency/claim.ts";
import type { Symmetry } from "../symmetry/declaration.ts";

/**
 * A variable's types: of its value in a state, of a change, and of its initial value. The field exists only for the type
 * checker.
 */
interface Typed<State, Change, Full> {
  readonly types?: { readonly state: State; readonly change: Change; readonly full: Full };
}

/** A variable with one plain value. */
export interface ValueVariable<T> extends Typed<T, T, T> {
  readonly kind: "value";
  readonly initial: T;
}

/** A function variable: a plain value for each key of a fixed list. */
export interface FunctionVariable<K extends string, T> extends Typed<
  { readonly [key in K]: T },
  { readonly [key in K]?: T },
  { readonly [key in K]: T }
> {
  readonly kind: "function";
  readonly keys: readonly K[];
  initial(key: K): T;
}

/** A change of a set. */
export interface SetChange<T> {
  readonly add?: readonly T[];
  readonly remove?: readonly T[];
}

/** A set variable. */
export interface SetVariable<T> extends Typed<PlainSet<T>, SetChange<T>, readonly T[]> {
  readonly kind: "set";
  readonly initial: readonly T[];
}

export type Variable = ValueVariable<unknown> | FunctionVariable<string, unknown> | SetVariable<unknown>;
export type Variables = { readonly [name: string]: Typed<unknown, unknown, unknown> };

/** A variable with one value, `initial` at first. */
export function value<T>(initial: T): ValueVariable<T> {
  return { kind: "value", initial };
}

/**
 * A variable that maps each of `keys` to a value. `initial` is the first value for all keys, or a function that gives it for
 * each.
 */
export function functionOf<K extends string, T>(
  keys: readonly K[],
  initial: T | ((key: K) => T),
): FunctionVariable<K, T> {
  const initialOf = typeof initial === "function" ? (initial as (key: K) => T) : () => initial;
  return { kind: "function", keys, initial: initialOf };
}

/** A set variable, with the items `initial` at first. */
export function setOf<T>(initial: readonly T[] = []): SetVariable<T> {
  return { kind: "set", initial };
}

/** A set in a state: a list of its items, in the order of their canonical encodings. */
export interface PlainSet<T> extends ReadonlyArray<T> {
  has(item: T): boolean;
  readonly size: number;
}

/** A state, as actions and properties read it. */
export type ModelState<V extends Variables> = { readonly [N in keyof V]: NonNullable<V[N]["types"]>["state"] };

/** The changes of a transition. Other variables keep their values, and function variables change only at the given keys. */
export type Update<V extends Variables> = { readonly [N in keyof V]?: NonNullable<V[N]["types"]>["change"] };

/** A complete state, for `initial`. */
export type FullState<V extends Variables> = { readonly [N in keyof V]: NonNullable<V[N]["types"]>["full"] };

/** The domains of an action's parameters: `{ r: ["r1", "r2"] }` means "there is an r in r1, r2". */
export type Domains = { readonly [parameter: string]: readonly Plain[] };

/** One choice of an action's parameters. */
export type Choice<D extends Domains> = { readonly [P in keyof D]: D[P][number] };

/** An action's result: `undefined` if it is not enabled, or one update for each way in which it can happen. */
export type Next<V extends Variables> = Update<V> | readonly Update<V>[] | undefined;

/**
 * An action. As in TLC, each way and each choice of parameters counts as a generated state, even if they lead to the same
 * state.
 */
export interface Action<V extends Variables> {
  readonly exists: Domains;
  next(state: ModelState<V>, choice: { readonly [parameter: string]: Plain }): Next<V>;
}

/** Creates an action, with or without parameters. */
export interface ActionMaker<V extends Variables> {
  (next: (state: ModelState<V>) => Next<V>): Action<V>;
  <const D extends Domains>(exists: D, next: (state: ModelState<V>, choice: Choice<D>) => Next<V>): Action<V>;
}

export interface ModelOptions<V extends Variables> extends Properties<ModelState<V>> {
  // With NoInfer, TypeScript finds the variables' types first, and does not widen a returned "a" to a string.
  /** The initial states; by default, one with the variables' initial values. */
  readonly initial?: NoInfer<() => Iterable<FullState<V>>>;
  readonly actions: (action: ActionMaker<V>) => { readonly [name: string]: Action<V> };
  /**
   * Which actions must happen in the end: all of them, or some by name; the others need never happen. Each choice of an action's
   * parameters must happen by itself; the ways that it returns count as one. `eventually` and `leadsTo` need it.
   */
  readonly fairness?: Strength | { readonly [action: string]: Strength };
  /** States that do not satisfy it are checked, but neither counted as distinct nor explored, as with TLC's CONSTRAINT. */
  readonly constraint?: (state: ModelState<V>) => boolean;
  /**
   * Whether a state without successors is an error. By default it is, as in TLC, but never if `quiescent` properties describe
   * how runs end.
   */
  readonly deadlock?: "forbidden" | "allowed";
  /** Interchangeable names, so that states that differ only in them can be explored as one. */
  readonly symmetry?: Symmetry;
}

/** A model without its type parameters, for the engine and the naive explorer. */
export interface Model {
  readonly kind: "model";
  readonly variables: { readonly [name: string]: Variable };
  readonly actions: { readonly [name: string]: Action<Variables> };
  readonly options: ModelOptions<Variables>;
}

const checkVariables = each((variable, place) => {
  each(anything)(variable, place);
  oneOf("value", "function", "set")((variable as Partial<Variable>).kind, `${place}.kind`);
});

// oxlint-disable-next-line spread/arguments -- a few fixed words
const strength = oneOf(...STRENGTHS);

const checkOptions = fields<ModelOptions<Variables>>({
  ...PROPERTY_CHECKS,
  initial: func,
  actions: func,
  fairness: (value, place) => (typeof value === "object" ? each(strength) : strength)(value, place),
  constraint: func,
  deadlock: oneOf("forbidden", "allowed"),
  symmetry: checkSymmetry,
});

const checkActions = each((action, place) => {
  if (typeof action === "function") {
    const name = place.split(".").at(-1);
    throw new TypeError(
      `${place} is a plain function, and should be made by the function that actions gets: ${name}: action((s) => ...)`,
    );
  }
  fields<Action<Variables>>({ exists: each(list), next: func })(action, place);
});

/** Checks that `fairness` names actions, and that it is there if a property needs it. @throws TypeError if not */
function checkFairness({ fairness, eventually = {}, leadsTo = {} }: ModelOptions<Variables>, names: string[]): void {
  const [claim] = [...Object.keys(eventually), ...Object.keys(leadsTo)];
  if (fairness === undefined && claim !== undefined) {
    throw new TypeError(
      `${claim} says what must happen in the end, but without fairness nothing must. fairness: "weak" is for all actions, ` +
        `fairness: { ${names[0] ?? "name"}: "weak" } for some`,
    );
  }
  if (typeof fairness !== "object") return;
  const unknown = Object.keys(fairness).find((name) => !names.includes(name));
  if (unknown === undefined) return;
  const suggestion = didYouMean(unknown, names);
  throw new TypeError(`fairness names ${unknown}, which is not an action.${suggestion} There are ${names.join(", ")}`);
}

/**
 * Defines a state machine by its variables, its actions and its properties.
 *
 * @throws TypeError if an option does not exist or has an invalid value
 */
export function model<V extends Variables>(variables: V, options: ModelOptions<V>): Model {
  checkVariables(variables, "variables");
  checkOptions(options, "model(...)");
  const action = (...[exists, next]: readonly unknown[]): unknown =>
    next === undefined ? { exists: {}, next: exists } : { exists, next };
  const actions = options.actions(action as ActionMaker<V>);
  checkActions(actions, "actions");
  checkFairness(options as unknown as ModelOptions<Variables>, Object.keys(actions));
  checkValencyOfModel({ options: options as unknown as Model["options"], actions });
  return {
    kind: "model",
    variables: variables as unknown as Model["variables"],
    actions,
    options: options as unknown as Model["options"],
  };
}
