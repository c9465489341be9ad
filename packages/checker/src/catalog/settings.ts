/** Turns the command line's request into runs: checks parameters and finds expectations. */

import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import type { Expectation, Manifest } from "../manifest.ts";
import type { Parameter, ParameterValue, ParameterValues, Spec } from "../spec.ts";
import { didYouMean } from "@quorate/core/words";

/** One run: a spec with all its parameters, and the expected result if it is known. */
export interface Setting {
  /** The model's name in the manifest; `custom` if no model has these parameters. */
  readonly model: string;
  readonly parameters: ParameterValues;
  readonly expect: Expectation | null;
}

/** The name of a setting that is not in the manifest. */
export const CUSTOM = "custom";

/** The manifest's gate models, which `quorate-check` runs without arguments. Without a manifest: one run with the defaults. */
export function gateSettings(spec: Spec, manifest: Manifest | null, name: string): readonly Setting[] {
  if (manifest === null) return [setting(spec, null, name, {})];
  const gate = Object.entries(manifest.models).filter(([, model]) => model.gate);
  if (gate.length === 0) {
    throw new UserError(
      EXIT.load,
      `${name} has no gate model: set "gate": true for at least one model in its manifest.`,
    );
  }
  return gate.map(([model]) => modelSetting(spec, manifest, name, model));
}

/** A larger table would be no help, and its models would take long. */
const CELLS_MAX = 10_000;

/** Without a manifest, a spec with a matrix has a model for each cell of the table, named by its values. */
export function cellSettings(spec: Spec, specName: string): readonly Setting[] {
  const { rows = [], columns = "" } = spec.matrix ?? {};
  const count = [...rows, columns].reduce((product, key) => product * sizeOf(own(spec.parameters, key)), 1);
  if (count > CELLS_MAX) {
    const advice = "Choose parameters with fewer values, or write a manifest with the models that you want";
    throw new UserError(EXIT.load, `The matrix of ${specName} has ${count} cells, more than ${CELLS_MAX}. ${advice}.`);
  }
  const cells = [...rows, columns].reduce<readonly ParameterValues[]>(
    (all, key) => {
      const parameter = own(spec.parameters, key);
      const values = parameter === undefined ? [] : valuesOf(parameter);
      return all.flatMap((cell) => values.map((value) => ({ ...cell, [key]: value })));
    },
    [{}],
  );
  const models = new Set<string>();
  return cells.map((cell) => {
    const name = Object.values(cell)
      .map((value) => String(value).replaceAll(/[^\p{L}\p{N}_.]+/gu, "-"))
      .join("-");
    // Values such as < and <= look the same without their signs.
    let model = name;
    for (let count = 2; models.has(model); count++) model = `${name}-${count}`;
    models.add(model);
    return { model, parameters: complete(spec, specName, cell), expect: null };
  });
}

/** One model of the manifest, or without a manifest, one cell of the table. */
export function modelSetting(spec: Spec, manifest: Manifest | null, name: string, model: string): Setting {
  const cells = manifest === null ? cellSettings(spec, name) : [];
  const cell = cells.find((other) => other.model === model);
  if (cell !== undefined) return cell;
  const found = own(manifest?.models ?? {}, model);
  if (found === undefined) {
    const models = manifest === null ? cells.map((other) => other.model) : Object.keys(manifest.models);
    const known = models.length === 0 ? "It has no manifest with models." : `Its models are ${models.join(", ")}.`;
    throw new UserError(EXIT.load, `${name} has no model ${model}.${didYouMean(model, models)} ${known}`);
  }
  const parameters = complete(spec, `${name}:${model}`, found.parameters);
  return { model, parameters, expect: found.expect ?? null };
}

/** The setting with these values, and defaults for the others; it is a model of the manifest if all parameters are equal. */
export function setting(spec: Spec, manifest: Manifest | null, name: string, values: ParameterValues): Setting {
  const parameters = complete(spec, name, values);
  for (const [model, { parameters: given, expect }] of Object.entries(manifest?.models ?? {})) {
    const same = complete(spec, `${name}:${model}`, given);
    if (Object.keys(parameters).every((key) => parameters[key] === same[key])) {
      return { model, parameters, expect: expect ?? null };
    }
  }
  return { model: CUSTOM, parameters, expect: null };
}

/** The one setting that a command explores: the named model, or else the spec's defaults, with the words of `--set` applied. */
export function singleSetting(
  spec: Spec,
  manifest: Manifest | null,
  { name, model }: { readonly name: string; readonly model: string | null },
  assignments: readonly string[],
): Setting {
  const values = readAssignments(spec, name, assignments);
  const base = model === null ? null : modelSetting(spec, manifest, name, model);
  if (base !== null && assignments.length === 0) return base;
  return setting(spec, manifest, name, { ...base?.parameters, ...values });
}

/**
 * Reads the words of `--set`, each `name=value`.
 *
 * @throws UserError if one is wrong, with all parameters and their ranges
 */
export function readAssignments(spec: Spec, name: string, words: readonly string[]): ParameterValues {
  return Object.fromEntries(
    words.map((word): [string, ParameterValue] => {
      const [, key, text] = /^([^=]+)=(.*)$/.exec(word) ?? [];
      if (key === undefined || text === undefined)
        reject(EXIT.usage, spec, name, `--set ${word} is not of the form name=value`);
      const parameter = own(spec.parameters, key);
      if (parameter === undefined) {
        reject(EXIT.usage, spec, name, `there is no parameter ${key}`, didYouMean(key, Object.keys(spec.parameters)));
      }
      const value = parse(parameter, text);
      if (value === null) reject(EXIT.usage, spec, name, `${key} can't be ${text === "" ? "empty" : text}`);
      return [key, value];
    }),
  );
}

/** A parameter's name, range, default and meaning on one line. */
function describeParameter(name: string, parameter: Parameter): string {
  return `${name} = ${parameter.default} (${rangeOf(parameter)}): ${parameter.about}`;
}

function sizeOf(parameter: Parameter | undefined): number {
  if (parameter?.kind === "integer") return parameter.max - parameter.min + 1;
  return parameter === undefined ? 0 : valuesOf(parameter).length;
}

function valuesOf(parameter: Parameter): readonly ParameterValue[] {
  switch (parameter.kind) {
    case "integer":
      return Array.from({ length: parameter.max - parameter.min + 1 }, (_, index) => parameter.min + index);
    case "choice":
      return parameter.choices;
    case "flag":
      return [false, true];
  }
}

/** The values that a parameter can have. */
export function rangeOf(parameter: Parameter): string {
  switch (parameter.kind) {
    case "integer":
      return `${parameter.min} to ${parameter.max}`;
    case "choice":
      return parameter.choices.join(" | ");
    case "flag":
      return "true | false";
  }
}

/** A record's own field. The name comes from a user and could be `toString`. */
function own<T>(record: { readonly [name: string]: T }, name: string): T | undefined {
  return Object.hasOwn(record, name) ? record[name] : undefined;
}

/** Completes the parameters that a manifest, a mutant or a trace gives. */
function complete(spec: Spec, name: string, given: ParameterValues): ParameterValues {
  for (const [key, value] of Object.entries(given)) {
    const parameter = own(spec.parameters, key);
    if (parameter === undefined) reject(EXIT.load, spec, name, `there is no parameter ${key}`);
    if (parse(parameter, String(value)) !== value) reject(EXIT.load, spec, name, `${key} can't be ${value}`);
  }
  const defaults = Object.entries(spec.parameters).map(([key, parameter]) => [key, parameter.default] as const);
  // Specs run without type checks, and most properties hold if they compare something with undefined.
  const [lacking] = defaults.find(([key, value]) => (own(given, key) ?? value) === undefined) ?? [];
  if (lacking !== undefined) {
    const advice = 'A parameter is made by integer("what it means", { min, max, default }), choice or flag';
    throw new UserError(EXIT.load, `${name}: the parameter ${lacking} has no default. ${advice}.`);
  }
  return { ...Object.fromEntries(defaults), ...given };
}

function parse(parameter: Parameter, text: string): ParameterValue | null {
  switch (parameter.kind) {
    case "integer": {
      const value = /^-?\d+$/.test(text) ? Number(text) : Number.NaN;
      return value >= parameter.min && value <= parameter.max ? value : null;
    }
    case "choice":
      return parameter.choices.includes(text) ? text : null;
    case "flag":
      return text === "true" ? true : text === "false" ? false : null;
  }
}

function reject(exitCode: ExitCode, spec: Spec, name: string, what: string, advice = ""): never {
  const parameters = Object.entries(spec.parameters).map(
    ([key, parameter]) => `\n  ${describeParameter(key, parameter)}`,
  );
  const known = parameters.length === 0 ? " It has no parameters." : ` Its parameters are:${parameters.join("")}`;
  throw new UserError(exitCode, `${name}: ${what}.${advice}${known}`);
}
