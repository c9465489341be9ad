/** Messages from JSON: 64-bit integers may be strings, names may be etcd's or in camel case, and unknown fields are ignored. */

import { errorText } from "@quorate/core/words";
import { encoder } from "../codec.ts";
import { NESTING_MAX } from "../nesting.ts";
import { REQUEST_ERRORS } from "../errors.ts";
import { int64Of } from "../int64.ts";
import { CODE, StatusError } from "../status.ts";
import type { Field, Shape, Value } from "./shapes.ts";

/** The bytes of a message in JSON. @throws StatusError if it does not have the form of `shape` */
export function bytesOfJson(shape: Shape, json: string): Uint8Array {
  return encoder(shape.name)(messageOf(shape, parsed(json), 0));
}

function parsed(json: string): unknown {
  try {
    const value: unknown = JSON.parse(json);
    // Only valid JSON has been read so far, which keeps the search for tokens short.
    return LONG_NUMBER.test(json) ? JSON.parse(withExactNumbers(json)) : value;
  } catch (error) {
    throw invalid(errorText(error));
  }
}

/** How much of a wrong value an error shows. */
const SHOWN_LENGTH = 100;

const LONG_NUMBER = /[:[,\s]-?[\d.]{16}/;
/** Strings and numbers. */
const TOKENS = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Puts integers in quotes that would otherwise lose digits, such as ids. */
function withExactNumbers(json: string): string {
  return json.replaceAll(TOKENS, (token) => (Math.abs(Number(token)) >= 1e15 ? `"${inDigits(token)}"` : token));
}

/** A large number without its point and exponent. One that is not whole, or is beyond 64 bits, stays as it is. */
function inDigits(token: string): string {
  if (Math.abs(Number(token)) > 2 ** 64) return token;
  const [mantissa = "", exponent = "0"] = token.split(/e/i);
  const [whole = "", fraction = ""] = mantissa.split(".");
  const point = whole.length + Number(exponent);
  const digits = (whole + fraction).padEnd(point, "0");
  return /[1-9]/.test(digits.slice(point)) ? token : digits.slice(0, point).replace(/^(-?)0+/, "$1");
}

function messageOf(shape: Shape, json: unknown, depth: number): object {
  // Both are checked again when the message is read; this only protects the stack.
  if (depth > NESTING_MAX) throw new StatusError(REQUEST_ERRORS.nestedTooDeep);
  if (json === null) return {};
  if (typeof json !== "object" || Array.isArray(json)) throw mismatch(shape.name, json, "an object");
  const message: Record<string, unknown> = {};
  const chosen = new Map<string, string>();
  for (const [name, value] of Object.entries(json)) {
    const field = shape.byName.get(name);
    if (field === undefined || value === null) continue;
    if (field.oneof !== undefined) {
      const other = chosen.get(field.oneof);
      if (other !== undefined) throw invalid(`${shape.name} can have only one of ${other} and ${name}`);
      chosen.set(field.oneof, name);
    }
    message[field.key] = fieldOf(field, value, depth);
  }
  return message;
}

function fieldOf(field: Field, json: unknown, depth: number): unknown {
  if (!field.isRepeated) return valueOf(field, json, depth);
  if (!Array.isArray(json)) throw mismatch(field.name, json, "an array");
  return json.map((element: unknown) => valueOf(field, element, depth));
}

function valueOf({ name, value }: Field, json: unknown, depth: number): unknown {
  switch (value.type) {
    case "message":
      return messageOf(value.shape(), json, depth + 1);
    case "bytes":
      if (typeof json === "string") return bytesOf(json);
      throw mismatch(name, json, "a string in base64");
    case "string":
      if (typeof json === "string") return json;
      throw mismatch(name, json, "a string");
    case "bool":
      if (typeof json === "boolean") return json;
      throw mismatch(name, json, "true or false");
    case "enum":
      return numberOfName(value, json);
    case "int64":
    case "uint64":
    case "int32":
    case "uint32": {
      const isNumber = typeof json === "number" || typeof json === "string";
      const integer = isNumber && /^-?\d{1,20}$/.test(String(json)) ? int64Of(String(json), value.type) : null;
      if (integer === null) throw mismatch(name, json, `an integer of the type ${value.type}`);
      return value.type.endsWith("64") ? integer : integer.low;
    }
  }
}

function numberOfName({ name, names }: Extract<Value, { readonly type: "enum" }>, json: unknown): number {
  if (typeof json === "number" && json === (json | 0)) return json;
  for (const [number, known] of names) if (known === json) return number;
  throw invalid(`unknown value ${JSON.stringify(json)} for enum ${name}`);
}

/** Protobuf's JSON allows the standard alphabet or that for URLs, with or without padding. As in etcd, the text may be divided into lines. */
function bytesOf(text: string): Buffer {
  const digits = /[\r\n]/.test(text) ? text.replaceAll(/[\r\n]/g, "") : text;
  const alphabet = digits.includes("-") || digits.includes("_") ? /^[A-Za-z0-9_-]*/ : /^[A-Za-z0-9+/]*/;
  const valid = alphabet.exec(digits)?.[0].length ?? 0;
  const padding = "=".repeat((4 - (valid % 4)) % 4);
  // A single digit is less than a byte. Node reads both alphabets.
  if (valid % 4 !== 1 && ["", padding].includes(digits.slice(valid))) return Buffer.from(digits, "base64");
  throw invalid(`illegal base64 data at input byte ${valid === digits.length ? valid - (valid % 4) : valid}`);
}

function mismatch(name: string, json: unknown, expected: string): StatusError {
  return invalid(`${name} has to be ${expected}, not ${JSON.stringify(json).slice(0, SHOWN_LENGTH)}`);
}

function invalid(message: string): StatusError {
  return new StatusError({ code: CODE.invalidArgument, message });
}
