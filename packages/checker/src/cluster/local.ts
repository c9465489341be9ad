/**
 * One node of a cluster: memory, timers, disk, and the effects that wait for the disk. Every function here is pure; the engine
 * caches the results.
 *
 * The naive explorer does not use this file. It has its own implementation of steps, writes and crashes, so that tests can
 * compare the two (naive/cluster.ts).
 */

import type { Effect, Input, NodeId, Plain, Signature, State, Step } from "@quorate/core";
import { encode } from "../values/encode.ts";
import { isEqual } from "../values/equal.ts";
import { deepFreeze } from "../values/freeze.ts";
import { EvaluationError } from "../values/purity.ts";
import type { ClusterNode, NodeEvent, OutsideInput, Persistence } from "./cluster.ts";

/** A step whose durable state is not on disk yet, with the effects that wait for it. */
type Unwritten = { readonly durable: Plain; readonly effects: readonly Effect<Signature>[] };

/** The difference between disk and memory: the disk's content, and at least one step to be written, oldest first. */
type Behind = { readonly disk: Plain; readonly unwritten: readonly Unwritten[] };

type UpLocal = {
  readonly status: "up";
  readonly memory: State<Signature>;
  /** The running timers, sorted by name. */
  readonly timers: readonly string[];
  /** Null if the disk contains all durable state of the memory, which is always so with synchronous persistence. */
  readonly behind: Behind | null;
};

/** A node that is down may restart; a stopped one may not. A byzantine one takes no steps of its protocol. */
export type Local = UpLocal | { readonly status: "down" | "stopped" | "byzantine"; readonly disk: Plain };

/** An event at one node: an input of its protocol, or an event outside the protocol, such as a crash. */
export type Happening =
  /** A node's first start is not a transition, so properties of its steps don't apply to it. */
  | { readonly type: "start"; readonly isFirst: boolean }
  /** One flush writes the oldest so many unwritten steps. */
  | { readonly type: "persist"; readonly steps: number }
  /** During a flush, the oldest so many unwritten steps have reached the disk, and none of their effects has left. */
  | { readonly type: "crash"; readonly written?: number }
  | { readonly type: "stop"; readonly written?: number }
  | OutsideInput<Signature>;

/** The result of a happening: the node's new local state, and the effects that take effect now. */
export interface Change {
  readonly local: Local;
  readonly released: readonly Effect<Signature>[];
  /**
   * Whether the protocol has given a slow disk a new `durable` that equals the old one. A real node writes it, and effects wait for that.
   * States are told apart by their content, so here nothing waits.
   */
  readonly writesEqual?: boolean;
}

/** A node's identity, protocol and persistence: everything besides the local state that determines its changes. */
export interface NodeContext {
  readonly id: NodeId;
  readonly node: ClusterNode<Signature>;
  readonly persistence: Persistence;
  /**
   * Calls the protocol's function `name` on `inputs`, with the caller's checks. If the new durable state, which replaces
   * `durable`, is not plain data, this call is reported.
   */
  call<const I extends readonly unknown[]>(
    name: "start" | "step",
    durable: Plain,
    inputs: I,
    call: (...inputs: I) => Step<Signature>,
  ): Step<Signature>;
}

/** The name of a protocol's function in errors. */
export function callName({ id, node }: Pick<NodeContext, "id" | "node">, name: "start" | "step"): string {
  return `${node.protocol.name}.${name} of node ${id}`;
}

/** The state from which a node in `local` would restart. */
export function diskOf(local: Local): Plain {
  if (local.status !== "up") return local.disk;
  return local.behind === null ? local.memory.durable : local.behind.disk;
}

/** The event that observers see after a happening that led to `local`. */
export function eventOf(
  node: NodeId,
  happening: Happening,
  local: Local,
  effects: readonly Effect<Signature>[],
): NodeEvent<Signature> {
  const disk = diskOf(local);
  if (local.status !== "up" || happening.type === "crash" || happening.type === "stop") {
    return { type: "crash", node, disk };
  }
  const { memory: state } = local;
  if (happening.type === "start" || happening.type === "persist") {
    return { type: happening.type, node, effects, state, disk };
  }
  return { type: "input", input: happening, node, effects, state, disk };
}

/** The result of `happening` in `local`, which is deeply frozen, or null if it can't happen there. */
export function change(context: NodeContext, local: Local, happening: Happening): Change | null {
  const { node } = context;
  switch (happening.type) {
    case "start": {
      if (local.status !== "down") return null;
      const { disk } = local;
      const step = context.call("start", disk, [disk], (given) => node.protocol.start(node.config, given));
      const before = { timers: [], behind: { disk, unwritten: [] }, memory: { durable: disk } };
      return settle(context, before, [], step);
    }
    case "persist":
      return persist(context, local, happening.steps);
    case "crash":
    case "stop": {
      if (local.status !== "up") return null;
      const status = happening.type === "crash" ? "down" : "stopped";
      if (happening.written === undefined) return { local: { status, disk: diskOf(local) }, released: [] };
      const last = local.behind?.unwritten[happening.written - 1];
      return last === undefined ? null : { local: { status, disk: last.durable }, released: [] };
    }
    case "receive":
    case "timeout":
    case "request": {
      if (local.status !== "up") return null;
      const { memory } = local;
      const step = stepped(context, memory, happening);
      const fired = happening.type === "timeout" ? happening.timer : null;
      if (fired === null && step.state === memory && step.effects.length === 0) return { local, released: [] };
      const timers = fired === null ? local.timers : local.timers.filter((timer) => timer !== fired);
      const behind = local.behind ?? { disk: memory.durable, unwritten: [] };
      const before = { timers, behind, memory };
      return settle(context, before, [], step);
    }
  }
}

/** Writes the oldest unwritten steps to disk and releases their effects. Then tells the protocol of the last one. */
function persist(context: NodeContext, local: Local, steps: number): Change | null {
  if (local.status !== "up" || local.behind === null) return null;
  const last = local.behind.unwritten[steps - 1];
  if (last === undefined) return null;
  const { memory, timers } = local;
  const { durable: disk } = last;
  const effects = local.behind.unwritten.slice(0, steps).flatMap((written) => written.effects);
  const unwritten = local.behind.unwritten.slice(steps);
  const step = stepped(context, memory, deepFreeze({ type: "persisted", durable: disk }, last));
  const before = { timers, behind: { disk, unwritten }, memory };
  return settle(context, before, effects, step);
}

function stepped(context: NodeContext, memory: State<Signature>, input: Input<Signature>): Step<Signature> {
  const { protocol, config } = context.node;
  return context.call("step", memory.durable, [memory, input], (state, given) => protocol.step(config, state, given));
}

/** A running node before a step's result is applied: its timers, its disk, and its state in memory. */
type Before = {
  readonly timers: readonly string[];
  readonly behind: Behind;
  readonly memory: { readonly durable: Plain };
};

/** How often in a row a protocol may answer `persisted` with another durable state. */
const ROUNDS_MAX = 100;

/**
 * Applies a step's result. If the step's durable state is on disk at once, the protocol is told so, and its answer is applied
 * as well, until it makes nothing new durable or the disk lags behind.
 *
 * @param releasedBefore the effects released before the step
 */
function settle(
  context: NodeContext,
  before: Before,
  releasedBefore: readonly Effect<Signature>[],
  first: Step<Signature>,
): Change {
  const { disk, unwritten } = before.behind;
  const isSynchronous = context.persistence === "synchronous";
  let { timers } = before;
  let { durable } = before.memory;
  let released = releasedBefore;
  let step = first;
  let writesEqual = false;
  for (let round = 0; round <= ROUNDS_MAX; round++) {
    const { state: memory, effects } = step;
    timers = timersAfter(timers, effects);
    writesEqual ||= !isSynchronous && memory.durable !== durable && isEqual(memory.durable, durable);
    if (!isSynchronous && (unwritten.length > 0 || !isEqual(disk, memory.durable))) {
      const waiting = effects.filter(waitsForDisk);
      const behind = { disk, unwritten: queued(unwritten, { durable: memory.durable, effects: waiting }) };
      released = [...released, ...effects.filter((effect) => !waitsForDisk(effect))];
      return { local: { status: "up", memory, timers, behind }, released, writesEqual };
    }
    released = released.length === 0 ? effects : [...released, ...effects];
    if (memory.durable === durable)
      return { local: { status: "up", memory, timers, behind: null }, released, writesEqual };
    durable = memory.durable;
    deepFreeze(memory, before.memory);
    step = stepped(context, memory, deepFreeze({ type: "persisted", durable }, memory));
  }
  const why = `it answers each persisted input with another durable state, ${ROUNDS_MAX} times in a row`;
  throw new EvaluationError(callName(context, "step"), new RangeError(why), encode(step.state));
}

/** A step that does not change the durable state is written together with the step before it. */
function queued(unwritten: readonly Unwritten[], next: Unwritten): readonly Unwritten[] {
  const last = unwritten.at(-1);
  if (last === undefined || !isEqual(last.durable, next.durable)) return [...unwritten, next];
  return [...unwritten.slice(0, -1), { durable: next.durable, effects: [...last.effects, ...next.effects] }];
}

function waitsForDisk(effect: Effect<Signature>): boolean {
  return effect.type === "output" || (effect.type === "send" && effect.after === "durable");
}

/** The same list if no effect changes it. */
function timersAfter(timers: readonly string[], effects: readonly Effect<Signature>[]): readonly string[] {
  let running = timers;
  for (let index = 0; index < effects.length; index++) {
    const effect = effects[index] as Effect<Signature>;
    if (effect.type !== "setTimer" && effect.type !== "clearTimer") continue;
    const isSet = effect.type === "setTimer";
    if (running.includes(effect.timer) === isSet) continue;
    running = isSet ? [...running, effect.timer].sort() : running.filter((timer) => timer !== effect.timer);
  }
  return running;
}
