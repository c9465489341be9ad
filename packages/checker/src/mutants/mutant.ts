/** Mutants are small edits of the shipped source that reintroduce a documented bug. Each names the property that must break. */

import type { ParameterValues } from "./../spec.ts";

export interface Mutant {
  /** The number in the bug zoo, or another short unique name. */
  readonly id: string;
  /** The bug, in a sentence. */
  readonly about: string;
  /** The source of the bug: a paper, an issue. */
  readonly source: string;
  /** The file to edit, relative to the list of mutants; or in a package, as `@quorate/core/src/raft/index.ts`. */
  readonly file: string;
  /** The text to replace, which must be in the file exactly once, and its replacement. */
  readonly find: string;
  readonly replace: string;
  /** The spec's parameters for which the bug shows; defaults apply to the others. */
  readonly parameters: ParameterValues;
  /**
   * The property that must break, or the `sometimes` property that must become unreachable. The latter needs a complete search,
   * so the bounds should be narrow.
   */
  readonly property: string;
  /** The reports of others about the same bug in their own models, for comparison. */
  readonly reference?: MutantReference;
  /**
   * Marks a mutant that removes one guard from the code. There are many, so they have their own command and are not part of the
   * gate.
   */
  readonly kind?: "guard";
}

/** Another checker's result: the states it found, the depth it reached, and the time. */
export interface MutantReference {
  readonly by: string;
  readonly distinct: number;
  readonly depth: number;
  /** Null if they don't report it. */
  readonly seconds: number | null;
}

/** Lists a spec's mutants, as the default export of its `mutants.ts`. */
export function mutants(list: readonly Mutant[]): readonly Mutant[] {
  return list;
}

/**
 * Mutants that each remove one guard, an early return for example. `quorate-check mutants --guards` runs them. Put them in a
 * separate file, and include them in the list of `mutants.ts`.
 */
export function guards(list: readonly Mutant[]): readonly Mutant[] {
  return list.map((mutant) => ({ ...mutant, kind: "guard" }));
}

const TEXTS = ["id", "about", "source", "file", "find", "replace", "property"];

/** Why an item of a list of mutants is not one, in a sentence. */
export function faultOfMutant(value: unknown, index: number): string {
  const fields: { readonly [field: string]: unknown } = typeof value === "object" ? { ...value } : {};
  const name = typeof fields["id"] === "string" ? fields["id"] : `at place ${index + 1}`;
  const missing = [...TEXTS, "parameters"].filter((field) => fields[field] === undefined);
  return `The mutant ${name} ${missing.length === 0 ? "has a field of a wrong type" : `lacks ${missing.join(", ")}`}.`;
}

/** Whether a value read from a file has a mutant's fields. */
export function isMutant(value: unknown): value is Mutant {
  if (typeof value !== "object" || value === null) return false;
  const fields = value as { readonly [field: string]: unknown };
  const hasReference = fields["reference"] === undefined || isReference(fields["reference"]);
  return (
    hasReference &&
    (fields["kind"] === undefined || fields["kind"] === "guard") &&
    TEXTS.every((field) => typeof fields[field] === "string") &&
    typeof fields["parameters"] === "object" &&
    fields["parameters"] !== null
  );
}

function isReference(value: unknown): value is MutantReference {
  if (typeof value !== "object" || value === null) return false;
  const { by, distinct, depth, seconds } = value as { readonly [field: string]: unknown };
  const numbers = seconds === null ? [distinct, depth] : [distinct, depth, seconds];
  return typeof by === "string" && numbers.every((number) => typeof number === "number");
}
