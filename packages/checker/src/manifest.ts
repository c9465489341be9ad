/** A spec's manifest, the `manifest.json` beside `spec.ts`: the models to run, and their expected results. */

import * as z from "zod";
import type { ParameterValues } from "./spec.ts";

/** The expected result of a run. Absent counts are not checked; a gate model that is expected to hold gives all three. */
export interface Expectation {
  readonly verdict: "holds" | "violated";
  /** The property that must break if the verdict is `violated`. */
  readonly property?: string | undefined;
  /**
   * For the verdict `holds`: whether a constraint or a timer's budget keeps a property of whole runs, or a `quiescent` one, from
   * judging some run. Invariants and step properties don't count. If absent, it is not checked.
   */
  readonly bounded?: boolean | undefined;
  readonly distinct?: number | undefined;
  readonly generated?: number | undefined;
  readonly depth?: number | undefined;
  /** The counts of a reduced run, see src/reductions. With them, the gate runs the model reduced. */
  readonly reduced?: Counts | undefined;
}

export interface Counts {
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
}

/** One setting of a spec's parameters. */
interface ModelSetting {
  readonly about: string;
  readonly parameters: ParameterValues;
  /** Whether `quorate-check` runs it without arguments. */
  readonly gate: boolean;
  readonly expect?: Expectation | undefined;
}

export interface Manifest {
  /** The source of the model. */
  readonly source: string;
  /** By name, in the order in which they run. */
  readonly models: { readonly [name: string]: ModelSetting };
}

const count: z.ZodType<number> = z.int().positive();

const expectation: z.ZodType<Expectation> = z
  .strictObject({
    verdict: z.enum(["holds", "violated"]),
    property: z.string().optional(),
    bounded: z.boolean().optional(),
    distinct: count.optional(),
    generated: count.optional(),
    depth: count.optional(),
    reduced: z.strictObject({ distinct: count, generated: count, depth: count }).optional(),
  })
  .refine(({ verdict, property }) => (verdict === "violated") === (property !== undefined), {
    error: "`property` goes with the verdict `violated`, and only with it",
  })
  .refine(({ verdict, bounded }) => verdict === "holds" || bounded === undefined, {
    error: "`bounded` goes only with the verdict `holds`",
  });

const GATE_NEEDS = "a gate model needs this; until it is known, set `gate` to false";

/** The expectations that a gate model lacks. If a property must break, the verdict is enough; otherwise counts are needed. */
function missingOf(expect: Expectation | undefined): readonly (keyof Expectation)[] {
  if (expect === undefined) return ["verdict"];
  if (expect.verdict === "violated") return [];
  return (["distinct", "generated", "depth"] as const).filter((count) => expect[count] === undefined);
}

const manifest: z.ZodType<Manifest> = z.strictObject({
  source: z.string(),
  models: z.record(
    z.string().regex(/^[a-z0-9-]+$/, "a model's name is made of small letters, digits and hyphens"),
    z
      .strictObject({
        about: z.string(),
        parameters: z.record(z.string(), z.union([z.int(), z.string(), z.boolean()])),
        gate: z.boolean(),
        expect: expectation.optional(),
      })
      .superRefine(({ gate, expect }, context) => {
        if (!gate) return;
        for (const field of missingOf(expect)) {
          context.addIssue({ code: "custom", path: ["expect", field], message: GATE_NEEDS });
        }
      }),
  ),
});

/**
 * Reads a manifest.
 *
 * @param text the file's content
 * @throws SyntaxError if it is not JSON or has a duplicate name, z.ZodError if it is not a manifest
 */
export function parseManifest(text: string): Manifest {
  const content: unknown = JSON.parse(text);
  const twice = fieldNamedTwice(text);
  if (twice !== null) throw new SyntaxError(`${twice} stands there twice in one record, and only the last would count`);
  return manifest.parse(content);
}

/** A bracket of a JSON text, or a string with the colon after it if it is a field's name. */
const TOKEN = /([[\]{}])|("(?:[^"\\]|\\.)*")(\s*:)?/g;

/** The first duplicate field within a record of a valid JSON text, as it is written; null if there is none. */
function fieldNamedTwice(text: string): string | null {
  /** The fields so far of each open record, by depth. */
  const open: Set<string>[] = [];
  for (const [, bracket, string = "", colon] of text.matchAll(TOKEN)) {
    if (bracket === "{" || bracket === "[") open.push(new Set());
    if (bracket === "}" || bracket === "]") open.pop();
    if (colon === undefined) continue;
    const fields = open.at(-1);
    if (fields?.has(string) === true) return string;
    fields?.add(string);
  }
  return null;
}
