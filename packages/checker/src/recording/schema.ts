/** Checks the form of records: any program may have written a recording. */

import { nodeId } from "@quorate/core";
import { RECORDING_DIGEST, RECORDING_FORMAT } from "@quorate/core/recording";
import type { Json, NodeRecord } from "@quorate/core/recording";
import * as z from "zod";

/** The result of `JSON.parse` is valid JSON. */
const json = z.custom<Json>((value) => value !== undefined, "Invalid input: expected a value");
const natural = z.int().nonnegative();
const node = z.string().transform(nodeId);
const value = z.strictObject({ value: json }).nullable();
const changes = z.record(z.string(), z.string());

const effect = z.discriminatedUnion("type", [
  z.strictObject({
    type: z.literal("send"),
    to: node,
    message: z.string(),
    after: z.enum(["now", "durable"]),
    digest: z.string(),
  }),
  z.strictObject({ type: z.literal("output"), output: z.string(), digest: z.string() }),
  z.strictObject({ type: z.literal(["setTimer", "clearTimer"]), timer: z.string() }),
]);

const input = z.union([
  z.strictObject({ type: z.literal("receive"), from: node, message: json }),
  z.strictObject({ type: z.literal("timeout"), timer: z.string() }),
  z.strictObject({ type: z.literal("request"), request: json }),
  z.strictObject({ type: z.literal("persisted"), step: natural }),
  z.strictObject({ type: z.literal("persisted"), durable: json }),
]);

const effects = z.array(effect);

export const recordingRecord: z.ZodType<NodeRecord> = z.union([
  z.strictObject({
    type: z.literal("step"),
    n: natural.positive(),
    input,
    effects,
    changes,
    digest: z.string(),
  }),
  z.strictObject({ type: z.literal("left"), n: natural, effect: natural }),
  z.strictObject({ type: z.literal("left"), n: natural, output: natural }),
  z.strictObject({ type: z.literal("left"), n: z.null(), what: z.string() }),
  z.strictObject({ type: z.literal("flushed"), n: natural.nullable() }),
  z.strictObject({ type: z.literal("start"), durable: value, effects, changes, digest: z.string() }),
  z.strictObject({
    type: z.literal("resume"),
    n: natural,
    state: z.strictObject({ durable: json, volatile: json }),
    timers: z.array(z.string()),
    durables: z.array(z.strictObject({ n: natural, durable: value })),
    flushed: natural,
    digest: z.string(),
  }),
  z.strictObject({
    type: z.literal("header"),
    format: z.literal(RECORDING_FORMAT),
    digest: z.literal(RECORDING_DIGEST),
    protocol: z.string(),
    cluster: z.string(),
    node,
    config: json,
    life: natural.positive(),
    part: natural.positive(),
  }),
  z.strictObject({
    type: z.literal("end"),
    reason: z.enum(["closed", "full", "failed"]),
    error: z.string().nullable(),
  }),
]);

/**
 * The faults of a record, each with its field. Where no form of a union fits, zod says only that. The form that was meant is the
 * one of the same `type` with the fewest faults.
 */
export function faultsOf(issues: readonly z.core.$ZodIssue[]): z.core.$ZodIssue[] {
  return issues.flatMap((issue): z.core.$ZodIssue[] => {
    if (issue.code !== "invalid_union" || issue.errors.length === 0) return [issue];
    const ofType = issue.errors.filter((faults) => !faults.some(({ path }) => path[0] === "type"));
    const [meant] = ofType.toSorted((a, b) => a.length - b.length);
    if (meant === undefined) return [{ ...issue, path: [...issue.path, "type"], message: "Missing or unknown" }];
    return faultsOf(meant).map((fault) => ({ ...fault, path: [...issue.path, ...fault.path] }));
  });
}
