/**
 * The Informal Trace Format (ADR 015 of Apalache), in which Apalache, Quint and TLA+ tools exchange traces.
 *
 * `loop` is the index of the state that follows the last one, if the trace is a run without an end.
 *
 * Values that the format has no form for are written as `{"#unserializable": "..."}`, as it requires: null as the text `null`,
 * a byte string as `#` and hexadecimal digits. Plain lists become sequences, records stay records. A spec's own name that has a
 * meaning in the format, such as `#meta` or `#set`, gets one more `#` in front.
 */

import type { Plain } from "@quorate/core";
import * as z from "zod";
import { DEPTH_MAX, encode, NotPlainError, TOO_DEEP } from "../values/encode.ts";
import type { Trace, TraceStep } from "./trace.ts";
import { isArray } from "./show.ts";

/** A saved trace's own data beside the format's fields: enough to replay it. */
export interface TraceOrigin {
  readonly spec: string;
  readonly parameters: { readonly [name: string]: number | string | boolean };
  readonly property: string;
  readonly kind: string;
  /** The trace's mutant, if it has one. */
  readonly mutant?: string;
  /** Set if the trace begins after a cluster's prefix. A replay does not read it, and plays the spec's prefix. */
  readonly prefix?: true;
}

const meta = z.object({
  format: z.literal("ITF"),
  description: z.string(),
  spec: z.string(),
  parameters: z.record(z.string(), z.union([z.number(), z.string(), z.boolean()])),
  property: z.string(),
  kind: z.string(),
  mutant: z.string().optional(),
});

const action = z.object({ name: z.string(), details: z.record(z.string(), z.unknown()) });

const itf = z.object({
  "#meta": meta,
  vars: z.array(z.string()),
  states: z.array(z.looseObject({ "#meta": z.object({ index: z.number(), action: action.nullable() }) })).min(1),
  loop: z.number().optional(),
});

/**
 * A trace in the format, ready for `JSON.stringify`.
 *
 * @param loop the index of the state that follows the last one, see `RunEnding`
 */
export function toItf(trace: Trace, origin: TraceOrigin, loop?: number): unknown {
  return {
    "#meta": {
      format: "ITF",
      description: "A trace of Quorate's checker; replay it with `npx quorate-check replay`.",
      ...origin,
    },
    vars: varsOf(trace),
    states: trace.map(toItfState),
    ...(loop === undefined ? {} : { loop }),
  };
}

function toItfState({ action: taken, state }: TraceStep, index: number): unknown {
  const action = taken === null ? null : { name: taken.name, details: toFields(taken.details) };
  return { "#meta": { index, action }, ...toFields(state) };
}

/** The same as pieces of JSON text, one for each state, since all of it may be longer than a string can be. */
export function* itfPieces(trace: Trace, origin: TraceOrigin, loop?: number): Generator<string> {
  const { states: _none, ...head } = toItf([], origin) as { readonly states: unknown };
  yield `${JSON.stringify({ ...head, vars: varsOf(trace) }, null, 1).slice(0, -2)},\n "states": [\n`;
  for (const [index, step] of trace.entries()) {
    const isLast = index === trace.length - 1;
    yield `${JSON.stringify(toItfState(step, index))}${isLast ? "" : ","}\n`;
  }
  yield ` ]${loop === undefined ? "" : `,\n "loop": ${loop}`}\n}\n`;
}

function varsOf(trace: Trace): readonly string[] {
  return Object.keys(trace[0]?.state ?? {}).map(toName);
}

/** Reads a trace in the format. @throws z.ZodError, RangeError or NotPlainError if `toItf` did not write it */
export function fromItf(json: unknown): {
  readonly origin: TraceOrigin;
  readonly trace: Trace;
  /** See `toItf`. */
  readonly loop?: number;
} {
  const parsed = itf.parse(json);
  const { format: _format, description: _description, mutant, ...origin } = parsed["#meta"];
  // The schema's copy lacks a field named `__proto__`.
  const { states } = json as typeof parsed;
  const trace = states.map(({ "#meta": { action: taken }, ...state }) => ({
    action: taken === null ? null : { name: taken.name, details: fromFields(taken.details) },
    state: fromFields(state),
  }));
  // A replay compares encodings, and values that are nested too deeply have none.
  for (const step of trace) for (const part of [step.action, step.state]) encode(part);
  if (parsed.loop !== undefined && trace[parsed.loop] === undefined) {
    throw new RangeError(`loop is ${parsed.loop}, and should be the index of a state, from 0 to ${trace.length - 1}`);
  }
  const loop = parsed.loop === undefined ? {} : { loop: parsed.loop };
  return { origin: mutant === undefined ? origin : { ...origin, mutant }, trace, ...loop };
}

function toValue(value: Plain): unknown {
  if (value === null) return { "#unserializable": "null" };
  if (value instanceof Uint8Array) return { "#unserializable": `#${Buffer.from(value).toString("hex")}` };
  if (typeof value !== "object") return value;
  return isArray(value) ? value.map(toValue) : toFields(value);
}

function fromValue(value: unknown, depth: number): Plain {
  if (typeof value === "number" && !Number.isSafeInteger(value)) throw new RangeError(`${value} is not a safe integer`);
  if (typeof value !== "object" || value === null) return value as Plain;
  const special = (value as { readonly "#unserializable"?: unknown })["#unserializable"];
  if (special === "null") return null;
  if (typeof special === "string") return new Uint8Array(Buffer.from(special.slice(1), "hex"));
  if (depth > DEPTH_MAX) throw new NotPlainError("", TOO_DEEP);
  return Array.isArray(value)
    ? value.map((item) => fromValue(item, depth + 1))
    : fromFields(value as Fields<unknown>, depth);
}

type Fields<T> = { readonly [field: string]: T };

/** Names with a meaning in the format, and those that they become. */
const RESERVED = /^#+(?:meta|unserializable|bigint|tup|set|map)$/;

function toName(field: string): string {
  return RESERVED.test(field) ? `#${field}` : field;
}

function fromName(name: string): string {
  return RESERVED.test(name.slice(1)) && name.startsWith("#") ? name.slice(1) : name;
}

function toFields(record: Fields<Plain>): Fields<unknown> {
  return Object.fromEntries(Object.entries(record).map(([field, value]) => [toName(field), toValue(value)]));
}

function fromFields(record: Fields<unknown>, depth = 0): Fields<Plain> {
  return Object.fromEntries(
    Object.entries(record).map(([name, value]) => [fromName(name), fromValue(value, depth + 1)]),
  );
}
