/** A second, simple implementation of `model`: it works on whole states and caches nothing. */

import type { Plain } from "@quorate/core";
import type { Domains, FullState, Model, ModelState, PlainSet, Update, Variables } from "../model/model.ts";
import { SetFields } from "../model/set-fields.ts";
import { asYielded } from "../model/yielded.ts";
import { encode } from "../values/encode.ts";
import type { NaiveSystem, NaiveTask, NaiveTransition } from "./explore.ts";
import { searchable } from "./searchable.ts";

type ModelVariables = Model["variables"];
type State = { readonly [variable: string]: Plain };

export function naiveModel({ variables, actions, options }: Model): NaiveSystem<State, ModelState<Variables>> {
  return {
    initial: () =>
      asYielded(options.initial?.() ?? [defaultInitial(variables)]).map((state) => normalise(variables, state)),
    successors: (state) =>
      Object.entries(actions).flatMap(([name, action]) =>
        choices(action.exists).flatMap((choice): NaiveTransition<State>[] => {
          const next = action.next(viewOf(variables, state), choice);
          const updates =
            next === undefined
              ? []
              : Array.isArray(next)
                ? (next as readonly Update<Variables>[])
                : [next as Update<Variables>];
          const task = taskOf(options.fairness, name, choice);
          return updates.map((update) => ({ action: name, state: updated(variables, state, update), task }));
        }),
      ),
    view: (state) => viewOf(variables, state),
    properties: options,
    constraint: options.constraint ?? (() => true),
    deadlock: options.deadlock ?? "forbidden",
  };
}

function taskOf(
  fairness: Model["options"]["fairness"] = "none",
  action: string,
  choice: { readonly [parameter: string]: Plain },
): NaiveTask | undefined {
  const strength = typeof fairness === "string" ? fairness : fairness[action];
  if (strength === undefined || strength === "none") return undefined;
  return { name: `${action} ${encode(choice)}`, isStrong: strength === "strong" };
}

function defaultInitial(variables: ModelVariables): FullState<Variables> {
  return Object.fromEntries(
    Object.entries(variables).map(([name, variable]) => {
      switch (variable.kind) {
        case "value":
        case "set":
          return [name, variable.initial as Plain];
        case "function":
          return [name, Object.fromEntries(variable.keys.map((key) => [key, variable.initial(key) as Plain]))];
      }
    }),
  );
}

/** Converts sets to sorted lists without duplicates, so that equal states have equal encodings. */
function normalise(variables: ModelVariables, state: FullState<Variables>): State {
  return Object.fromEntries(
    Object.entries(variables).map(([name, variable]) => {
      const content: unknown = state[name];
      return [name, variable.kind === "set" ? sortedSet(content as readonly Plain[]) : (content as Plain)];
    }),
  );
}

function sortedSet(items: readonly Plain[]): readonly Plain[] {
  const byEncoding = new Map(items.map((item) => [encode(item), item]));
  return [...byEncoding].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, item]) => item);
}

function choices(domains: Domains): readonly { readonly [parameter: string]: Plain }[] {
  return Object.entries(domains).reduce<readonly { readonly [parameter: string]: Plain }[]>(
    (partial, [parameter, domain]) =>
      partial.flatMap((choice) => domain.map((item) => ({ ...choice, [parameter]: item }))),
    [{}],
  );
}

function viewOf(variables: ModelVariables, state: State): ModelState<Variables> {
  return Object.fromEntries(
    Object.entries(variables).map(([name, variable]) => [
      name,
      variable.kind === "set" ? plainSet(state[name] as readonly Plain[]) : state[name],
    ]),
  );
}

function plainSet(items: readonly Plain[]): PlainSet<Plain> {
  const has = (item: Plain): boolean => items.some((other) => encode(other) === encode(item));
  const list = searchable(items);
  const own = new SetFields(() => items, has);
  for (const name of own.names) Object.defineProperty(list, name, { get: () => own.get(name), configurable: true });
  return list as readonly Plain[] as PlainSet<Plain>;
}

function updated(variables: ModelVariables, state: State, update: Update<Variables>): State {
  const next: { [variable: string]: Plain } = { ...state };
  for (const [name, change] of Object.entries(update)) {
    const variable = variables[name];
    if (variable === undefined) throw new Error(`There is no variable ${name}.`);
    next[name] = variable.kind === "value" ? (change as Plain) : changed(variable.kind, state[name] as Plain, change);
  }
  return next;
}

function changed(kind: "function" | "set", content: Plain, change: unknown): Plain {
  if (kind === "function") return { ...(content as { [key: string]: Plain }), ...(change as { [key: string]: Plain }) };
  const { add = [], remove = [] } = change as { add?: readonly Plain[]; remove?: readonly Plain[] };
  const removed = new Set(asYielded(remove).map(encode));
  return sortedSet([...(content as readonly Plain[]).filter((item) => !removed.has(encode(item))), ...asYielded(add)]);
}
