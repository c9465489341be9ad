/**
 * The recording of a running node: its protocol's inputs and results, and what happened to the effects. A node writes it, and the
 * checker compares it with the protocol. One record is one line of JSON, with values in the form of `toJson`.
 *
 * The steps of a life are numbered; the start is step 0. Records contain digests of states and effects, which are enough to
 * compare them. A replay computes the values themselves from the inputs.
 */

import type { Effect, NodeId, Signature, State } from "../protocol.ts";
import type { Plain } from "../plain/plain.ts";
import type { Digester } from "./digest.ts";
import type { Json } from "../plain/json.ts";

/** The version of the format. Every change of its meaning increases this. */
export const RECORDING_FORMAT = 1;

/** The hash for digests: the first 96 bits of SHA-256, in base64url. */
export const RECORDING_DIGEST = "sha256/96";

/** The first record of each file. `life` counts the lives of the node, `part` the files of this life, both from 1. */
export type HeaderRecord = {
  readonly type: "header";
  readonly format: number;
  readonly digest: string;
  readonly protocol: string;
  readonly cluster: string;
  readonly node: NodeId;
  readonly config: Json;
  readonly life: number;
  readonly part: number;
};

/** The life begins. `durable` is the disk's content; null if it is that of a new node. */
export type StartRecord = {
  readonly type: "start";
  readonly durable: { readonly value: Json } | null;
  readonly effects: readonly EffectRecord[];
  readonly changes: Changes;
  readonly digest: string;
};

/**
 * The life continues in a new file, after step `n`, with this state and these running timers. `durables` are the durable states
 * that the disk may still contain, each with the step that first returned it, the oldest first; null means the state's own.
 * Those up to step `flushed` are on disk.
 */
export type ResumeRecord = {
  readonly type: "resume";
  readonly n: number;
  readonly state: Json;
  readonly timers: readonly string[];
  readonly durables: readonly { readonly n: number; readonly durable: { readonly value: Json } | null }[];
  readonly flushed: number;
  readonly digest: string;
};

/** Step `n` of this life. */
export type StepRecord = {
  readonly type: "step";
  readonly n: number;
  readonly input: InputRecord;
  readonly effects: readonly EffectRecord[];
  readonly changes: Changes;
  /** The digest of the whole state after the step. */
  readonly digest: string;
};

/** An input. `persisted` refers to the durable state by the step that first returned it. */
export type InputRecord =
  | { readonly type: "receive"; readonly from: NodeId; readonly message: Json }
  | { readonly type: "timeout"; readonly timer: string }
  | { readonly type: "request"; readonly request: Json }
  | { readonly type: "persisted"; readonly step: number }
  /** A durable state that no step of this life returned. */
  | { readonly type: "persisted"; readonly durable: Json };

/** An effect: its kind in plain text, and the digest of its content. */
export type EffectRecord =
  | {
      readonly type: "send";
      readonly to: NodeId;
      readonly message: string;
      readonly after: "now" | "durable";
      readonly digest: string;
    }
  | { readonly type: "output"; readonly output: string; readonly digest: string }
  | { readonly type: "setTimer" | "clearTimer"; readonly timer: string };

/** The state's fields that the step changed, each with its text: see `Digester`. */
export type Changes = { readonly [field: string]: string };

/** The disk now contains the durable state that step `n` was the first to return. Null if no step of this life returned it. */
export type FlushedRecord = { readonly type: "flushed"; readonly n: number | null };

/**
 * An effect of step `n` leaves: the one at `effect`, counted from 0. If other outputs replace the protocol's, `output` is the
 * number among those. `n` is null if no step returned such an effect.
 */
export type LeftRecord =
  | { readonly type: "left"; readonly n: number; readonly effect: number }
  | { readonly type: "left"; readonly n: number; readonly output: number }
  | { readonly type: "left"; readonly n: null; readonly what: string };

/**
 * The file ends normally: because the node stopped, because the file was full, or, with the reason, because writing failed
 * although the node continued. A file without this record ends where its node was killed.
 */
export type EndRecord = {
  readonly type: "end";
  readonly reason: "closed" | "full" | "failed";
  readonly error: string | null;
};

export type NodeRecord =
  | HeaderRecord
  | StartRecord
  | ResumeRecord
  | StepRecord
  | FlushedRecord
  | LeftRecord
  | EndRecord;

/** The record of `effect`. */
export function effectRecord<S extends Signature>({ digest }: Digester, effect: Effect<S>): EffectRecord {
  switch (effect.type) {
    case "send": {
      const { to, message, after } = effect;
      return { type: "send", to, message: message.type, after, digest: digest(message) };
    }
    case "output":
      return { type: "output", output: effect.output.type, digest: digest(effect.output) };
    case "setTimer":
    case "clearTimer":
      return { type: effect.type, timer: effect.timer };
  }
}

/** The fields in which `after` differs from `before`; all of them if there is none before. */
export function changesOf<S extends Signature>({ text }: Digester, before: State<S> | null, after: State<S>): Changes {
  const changes: { [field: string]: string } = {};
  addChanges(text, "durable", before?.durable, after.durable, changes);
  addChanges(text, "volatile", before?.volatile, after.volatile, changes);
  return changes;
}

function addChanges(
  text: Digester["text"],
  name: string,
  before: Plain | undefined,
  after: Plain,
  into: { [field: string]: string },
): void {
  if (before === after) return;
  if (!isRecord(after) || (before !== undefined && !isRecord(before))) {
    into[name] = text(after);
    return;
  }
  for (const [field, value] of Object.entries(after)) {
    if (before === undefined || !Object.hasOwn(before, field) || before[field] !== value) {
      into[`${name}.${field}`] = text(value);
    }
  }
}

function isRecord(value: Plain): value is { readonly [field: string]: Plain } {
  return typeof value === "object" && value !== null && !Array.isArray(value) && !(value instanceof Uint8Array);
}
