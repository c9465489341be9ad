/**
 * A spec is a bounded state space with named parameters. It is the default export of a `spec.ts`; the `manifest.json` beside it
 * lists the models to run and their expected results.
 */

import { inspect } from "node:util";
import type { Cluster } from "./cluster/cluster.ts";
import type { Model } from "./model/model.ts";
import { anything, each, fields, func, list, text } from "./options.ts";
import { didYouMean } from "@quorate/core/words";

/** A parameter that is an integer from `min` to `max`. */
export interface IntegerParameter {
  readonly kind: "integer";
  readonly about: string;
  readonly min: number;
  readonly max: number;
  readonly default: number;
}

/** A parameter that is one of a few words. */
export interface ChoiceParameter<C extends string = string> {
  readonly kind: "choice";
  readonly about: string;
  readonly choices: readonly C[];
  readonly default: C;
}

/** A parameter that is true or false. */
export interface FlagParameter {
  readonly kind: "flag";
  readonly about: string;
  readonly default: boolean;
}

export type Parameter = IntegerParameter | ChoiceParameter | FlagParameter;
export type Parameters = { readonly [name: string]: Parameter };
export type ParameterValue = number | string | boolean;
export type ParameterValues = { readonly [name: string]: ParameterValue };

/** The arguments of `build`: one value for each parameter. */
export type ValuesOf<P extends Parameters> = {
  readonly [N in keyof P]: P[N] extends IntegerParameter
    ? number
    : P[N] extends ChoiceParameter<infer C>
      ? C
      : P[N] extends FlagParameter
        ? boolean
        : never;
};

/** An integer parameter; `range` gives its bounds, both included, and its default. */
export function integer(
  about: string,
  range: { readonly min: number; readonly max: number; readonly default: number },
): IntegerParameter {
  return { kind: "integer", about, ...range };
}

/** A parameter with one of the values `choices`, by default `initially` or else the first. */
export function choice<const C extends string>(
  about: string,
  choices: readonly [C, ...C[]],
  initially?: NoInfer<C>,
): ChoiceParameter<C> {
  return { kind: "choice", about, choices, default: initially ?? choices[0] };
}

/** A parameter that is true or false, by default `initially`. */
export function flag(about: string, initially = false): FlagParameter {
  return { kind: "flag", about, default: initially };
}

/** How `quorate-check run` shows the models of a spec together: a table of answers. */
export interface Matrix {
  /** The parameters that tell the rows apart. */
  readonly rows: readonly string[];
  /** The parameter that tells the columns apart. */
  readonly columns: string;
  /** What each cell answers: by name, the properties that have to hold. */
  readonly claims: { readonly [claim: string]: readonly string[] };
}

export interface Spec {
  readonly kind: "spec";
  /** The subject of the check, in a sentence or two. */
  readonly about: string;
  readonly parameters: Parameters;
  readonly matrix?: Matrix;
  /** The state space for one choice of the parameters. Those that are left out have their defaults. */
  build(values: ParameterValues): Cluster | Model;
}

type Definition = {
  readonly about: string;
  readonly parameters: Parameters;
  readonly matrix: Matrix;
  readonly build: () => unknown;
};

const checkDefinition = fields<Definition>({
  about: text,
  parameters: each(anything),
  matrix: fields<Matrix>({ rows: list, columns: text, claims: each(list) }),
  build: func,
});

/** @throws TypeError if a table lacks something, or names a parameter that does not exist */
function checkMatrix({ rows, columns, claims }: Partial<Matrix>, parameters: Parameters): void {
  if (rows === undefined || columns === undefined || claims === undefined) {
    throw new TypeError("matrix needs rows, columns and claims");
  }
  const names = Object.keys(parameters);
  const unknown = [...rows, columns].find((name) => !names.includes(name));
  if (unknown === undefined) return;
  throw new TypeError(`matrix names ${unknown}, which is not a parameter.${didYouMean(unknown, names)}`);
}

/**
 * Defines a spec.
 *
 * @throws TypeError if a field does not exist or has an invalid value
 */
export function spec<P extends Parameters = { readonly [name: string]: never }>(definition: {
  readonly about: string;
  readonly parameters?: P;
  readonly matrix?: Matrix;
  readonly build: (values: ValuesOf<P>) => Cluster | Model;
}): Spec {
  checkDefinition(definition, "spec(...)");
  func(definition.build, "build");
  const { matrix, parameters = {} } = definition;
  if (matrix !== undefined) checkMatrix(matrix, parameters);
  return {
    kind: "spec",
    about: definition.about,
    parameters,
    ...(matrix === undefined ? {} : { matrix }),
    build: (values) => definition.build(withDefaults(parameters, values) as ValuesOf<P>),
  };
}

/** A parameter that is undefined would switch off what it counts, such as crashes. Probable mistakes get a warning of the process. */
function withDefaults(parameters: Parameters, values: ParameterValues | undefined): ParameterValues {
  const names = Object.keys(parameters);
  const complete = { ...values };
  for (const [name, { default: usual }] of Object.entries(parameters)) {
    const value = values?.[name] ?? usual;
    if (typeof value !== typeof usual || Number.isNaN(value)) {
      process.emitWarning(`build(...) got ${inspect(value)} for ${name}, which should be a ${typeof usual}.`);
    }
    complete[name] = value;
  }
  // If none is lacking, these are not misspelt: a spec may pass all its values on to another one.
  const others = Object.keys(values ?? {}).filter((name) => !names.includes(name));
  for (const name of names.some((own) => values?.[own] === undefined) ? others : []) {
    process.emitWarning(`build(...) got ${name}, which is not a parameter of its spec.${didYouMean(name, names)}`);
  }
  return complete;
}
