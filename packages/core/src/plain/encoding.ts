/**
 * The canonical encoding of plain values: equal values have equal encodings. It does what a disk or a network does to a value,
 * so the conformance tests pass states through it.
 */

import { faultText, plainFault } from "./fault.ts";
import { setField } from "./fields.ts";
import type { Fields } from "./fields.ts";
import { fromJson, toJson } from "./json.ts";
import type { Json } from "./json.ts";
import { isList } from "./plain.ts";
import type { Plain } from "./plain.ts";

/**
 * The encoding of a plain value: JSON with the fields of records in code-unit order.
 *
 * @throws TypeError if the value is not plain
 */
export function encode(value: unknown): string {
  const fault = plainFault(value);
  if (fault !== null) throw new TypeError(`Only plain values can be encoded: ${faultText(fault)}.`);
  return JSON.stringify(inOrder(toJson(value as Plain)));
}

/** The value that `encode` encoded, as new objects. */
export function decode(encoding: string): Plain {
  return fromJson(JSON.parse(encoding) as Json);
}

function inOrder(json: Json): Json {
  if (json === null || typeof json !== "object") return json;
  if (isList(json)) return json.map(inOrder);
  const sorted: Fields<Json> = {};
  for (const field of Object.keys(json).sort()) setField(sorted, field, inOrder(json[field] as Json));
  return sorted;
}
