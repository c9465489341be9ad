/** Which parts of the state vary most. When a state space is too large, this shows what to bound. */

import { createHash } from "node:crypto";
import type { Part } from "../engine/parts.ts";
import { encode } from "../values/encode.ts";

/** How many different values a part of the state had. */
export interface Variety {
  readonly part: string;
  readonly values: number;
  /** The same for its fields that vary most, by their paths. They are counted in at most 5,000 of its values. */
  readonly fields: readonly { readonly field: string; readonly values: number }[];
}

const PARTS_MAX = 3;
const FIELDS_MAX = 4;
/** Of parts with more values, so many are looked at, evenly spread. */
export const LOOKED_AT = 5_000;
/** Fields of fields of fields are not told apart. */
const DEPTH_MAX = 2;

export function varietyOf(parts: readonly Part[]): readonly Variety[] {
  const largest = parts.toSorted((a, b) => b.values.size - a.values.size).slice(0, PARTS_MAX);
  return largest
    .filter(({ values }) => values.size > 1)
    .map(({ name, values }) => ({ part: name, values: values.size, fields: fieldsOf(values) }));
}

function fieldsOf(values: Part["values"]): Variety["fields"] {
  const seen = new Map<string, Set<string>>();
  const stride = Math.max(1, values.size / LOOKED_AT);
  for (let index = 0; index < values.size; index += stride) note(seen, "", values.value(Math.floor(index)), DEPTH_MAX);
  return [...seen]
    .map(([field, found]) => ({ field, values: found.size }))
    .filter((field) => field.values > 1)
    .sort((a, b) => b.values - a.values)
    .slice(0, FIELDS_MAX);
}

function note(seen: Map<string, Set<string>>, path: string, value: unknown, depth: number): void {
  if (depth > 0 && typeof value === "object" && value !== null && !Array.isArray(value) && !ArrayBuffer.isView(value)) {
    for (const [field, content] of Object.entries(value)) {
      note(seen, path === "" ? field : `${path}.${field}`, content, depth - 1);
    }
    return;
  }
  if (path === "") return;
  const found = seen.get(path) ?? new Set<string>();
  // The heap may be nearly full, and the texts of large values would take more of it than the values do.
  found.add(createHash("sha256").update(encode(value)).digest("base64"));
  seen.set(path, found);
}
