/**
 * Plain data as JSON, without loss. A byte string is a record whose only field is `#`, with a character for each byte. A field
 * that begins with `#` gets one more, so that no record looks like a byte string. `JSON.stringify` itself escapes lone
 * surrogates.
 */

import { setField } from "./fields.ts";
import type { Fields } from "./fields.ts";
import { isList } from "./plain.ts";
import type { Plain } from "./plain.ts";

/** The result of `JSON.parse`. */
export type Json = null | boolean | number | string | readonly Json[] | { readonly [field: string]: Json };

/** The number of bytes converted in one call: engines limit the number of a call's arguments. */
const CHUNK = 8192;

/** `value` for `JSON.stringify`. */
export function toJson(value: Plain): Json {
  if (value === null || typeof value !== "object") return value;
  if (value instanceof Uint8Array) return { "#": characters(value) };
  if (isList(value)) return value.map(toJson);
  const json: Fields<Json> = {};
  for (const field of Object.keys(value))
    setField(json, field.startsWith("#") ? `#${field}` : field, toJson(value[field] as Plain));
  return json;
}

/**
 * The value from which `toJson` made `json`.
 *
 * @throws TypeError if there is none
 */
export function fromJson(json: Json): Plain {
  if (typeof json === "number" && !Number.isSafeInteger(json)) throw new TypeError(`${json} is not a safe integer.`);
  if (json === null || typeof json !== "object") return json;
  if (isList(json)) return json.map(fromJson);
  const fields = Object.keys(json);
  if (fields[0] === "#") return bytes(json["#"] as Json, fields.length);
  const value: Fields<Plain> = {};
  for (const field of fields)
    setField(value, field.startsWith("##") ? field.slice(1) : field, fromJson(json[field] as Json));
  return value;
}

function characters(value: Uint8Array): string {
  let text = "";
  // oxlint-disable-next-line spread/arguments -- a chunk is short enough
  for (let at = 0; at < value.length; at += CHUNK) text += String.fromCharCode(...value.subarray(at, at + CHUNK));
  return text;
}

function bytes(text: Json, fields: number): Uint8Array {
  if (typeof text !== "string" || fields !== 1) throw new TypeError("A record with the field # is a byte string.");
  const value = new Uint8Array(text.length);
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code > 0xff) throw new TypeError("A byte string has a character for each byte, and none beyond.");
    value[at] = code;
  }
  return value;
}
