/** A cache of everything that nodes have done: (node, local state, happening) -> outcome, each computed once. */

import { nodeId } from "@quorate/core";
import type { Effect, NodeId, Plain, Signature, Step } from "@quorate/core";
import { BitMatrix } from "../engine/bit-matrix.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { RowMap } from "../engine/row-map.ts";
import { grown, Table } from "../engine/table.ts";
import { encode, faultOf, NotPlainError } from "../values/encode.ts";
import { deepFreeze } from "../values/freeze.ts";
import { isEqual } from "../values/equal.ts";
import type { FieldOrders } from "../values/field-orders.ts";
import type { Hasher } from "../values/hash.ts";
import { unknownNodeText } from "./unknown-node.ts";
import { callOnce, callTwice, internChecked, lastCall } from "../values/purity.ts";
import { networkOf } from "./cluster.ts";
import type { Cluster, Envelope, Network, NodeEvent } from "./cluster.ts";
import { checkEffect, checkMessage, checkStep } from "./effects.ts";
import { callName, change, eventOf } from "./local.ts";
import type { Change, Happening, Local, NodeContext } from "./local.ts";

/** The outcome of a happening that can't happen. */
export const IMPOSSIBLE = 0;
/** The outcome that changes no node and that no observer sees. */
export const NOTHING_HAPPENS = 1;

/** The words of an outcome's record, side by side, since they are read together. First the next local state. */
export const NEXT = 0;
/** Its part of the fingerprint, from the local state and all sent messages. */
export const LO = 1;
export const HI = 2;
/** The local state's share of that part. */
export const LOCAL_LO = 3;
export const LOCAL_HI = 4;
/** 1 for a delivery that changes nothing and has no effect. */
export const IS_IDLE = 5;
/** Where its messages begin and end in `sends`. */
export const SENDS_FROM = 6;
export const SENDS_TO = 7;
/** 1 if it breaks a property of node steps. */
export const IS_BROKEN = 8;
export const RECORD = 9;

/** Whether a node's step from one local state to another breaks a property. */
export type StepJudge = (node: number, before: number, after: number) => boolean;

/** Interned local states, happenings and messages, and the outcome of each happening in each local state. */
export class Outcomes {
  readonly nodes: number;
  /** By node, its local states. */
  readonly locals: readonly Table<Local>[];
  readonly happenings: Table<Happening>;
  readonly envelopes: Table<Envelope<Signature>>;
  /**
   * By outcome, RECORD words each, see NEXT and the constants after it. The array is replaced when it grows, so don't keep a
   * reference.
   */
  records: Int32Array = new Int32Array(64 * RECORD);
  /** The messages that outcomes send, outcome after outcome; in order of sending, and by ascending id. */
  readonly sends: number[] = [];
  readonly ascendingSends: number[] = [];
  /** By outcome: the event for observers. */
  readonly events: (NodeEvent<Signature> | null)[] = [null, null];
  /** By outcome: the local state before it, see `rowOf`. */
  readonly before: number[] = [ABSENT, ABSENT];
  /** By outcome: what has happened, see `recall`. */
  readonly causes: number[] = [ABSENT, ABSENT];
  /** The number of actual calls of protocols' functions. */
  calls = 0;

  readonly #contexts: readonly NodeContext[];
  readonly #nodes: ReadonlyMap<string, number>;
  /** (A node's local state, message or other happening) to outcome, see `rowOf` and `keyOf`. */
  readonly #known = new RowMap();
  /** The same for `beforeSearch`. */
  readonly #knownBefore = new RowMap();
  readonly #receipts: number[] = [];
  readonly #hasher: Hasher;
  /** By message: its sender and its receiver. */
  senders: Int32Array = new Int32Array(64);
  receivers: Int32Array = new Int32Array(64);
  /**
   * The deliveries that are known to change nothing and to have no effect, and are no transitions. Most are like that. A column is a
   * message, and a row is a local state of its receiver.
   */
  readonly ignored: BitMatrix = new BitMatrix();
  readonly #order: "none" | "fifo";

  readonly #cut: NonNullable<Network["cut"]>;
  /** The byzantine nodes. It does not matter what they receive. */
  readonly #deaf: readonly string[];
  readonly #breaks: StepJudge;
  readonly fieldOrders: FieldOrders;
  /** Whether each call of a protocol or an observer is made twice. */
  readonly checksPurity: boolean;

  constructor(options: Cluster["options"], hasher: Hasher, breaks: StepJudge, checksPurity = true) {
    this.checksPurity = checksPurity;
    this.happenings = new Table("happening", hasher);
    this.envelopes = new Table("message", hasher);
    this.#hasher = hasher;
    this.fieldOrders = hasher.fieldOrders;
    this.#breaks = breaks;
    this.#order = networkOf(options).order;
    this.#cut = options.network?.cut ?? [];
    this.#deaf = options.faults?.byzantine ?? [];
    this.records[NOTHING_HAPPENS * RECORD + IS_IDLE] = 1;
    const entries = Object.entries(options.nodes);
    this.nodes = entries.length;
    for (const { config } of Object.values(options.nodes)) freezeConfig(config);
    const persistence = options.persistence ?? "synchronous";
    this.#contexts = entries.map(([name, node]) => {
      const id = nodeId(name);
      return {
        id,
        node,
        persistence,
        call: (called, durable, inputs, call) =>
          this.#callProtocol(callName({ id, node }, called), durable, inputs, call),
      };
    });
    this.#nodes = new Map(entries.map(([id], index) => [id, index]));
    this.locals = entries.map(([id]) => new Table(`node ${id}`, hasher));
  }

  /** The index of a node by name, or ABSENT. */
  nodeIndex(id: string): number {
    return this.#nodes.get(id) ?? ABSENT;
  }

  /** One number for a node and its local state. */
  rowOf(node: number, local: number): number {
    return local * this.nodes + node;
  }

  /**
   * The change of a node by a happening. Keeps nothing, so the node may never be in that state when it happens. Such calls are
   * not counted: they are not steps of the search, which would have to be compared with those of twins, see src/symmetry.
   *
   * @throws SpecError if the search would report one
   */
  preview(node: number, local: number, happening: Happening): Change | null {
    const { count } = lastCall;
    const context = this.#contexts[node] as NodeContext;
    try {
      return change(context, (this.locals[node] as Table<Local>).value(local), happening);
    } finally {
      lastCall.count = count;
    }
  }

  /** The outcome of a happening by its id in `happenings`. */
  happen(node: number, local: number, happening: number): number {
    return this.#outcomeOf(node, local, ~happening);
  }

  /** The outcome of the delivery of a message, by its id in `envelopes`. */
  receive(node: number, local: number, envelope: number): number {
    return this.#outcomeOf(node, local, envelope);
  }

  /**
   * The outcome of a step before the initial state. The search computes its own if it takes the same step, since symmetry compares a
   * state with its twins only if something is computed for it. `what` is as for `recall`.
   */
  beforeSearch(node: number, local: number, what: number): number {
    const row = this.rowOf(node, local);
    const known = this.#knownBefore.get(row, keyOf(what));
    if (known !== ABSENT) return known;
    const outcome = this.#compute(node, local, what);
    this.#knownBefore.add(row, keyOf(what), outcome);
    return outcome;
  }

  /**
   * A cached outcome, or ABSENT.
   *
   * @param what a message by its id, or any other happening by the complement of its id
   */
  recall(node: number, local: number, what: number): number {
    return this.#known.get(this.rowOf(node, local), keyOf(what));
  }

  /**
   * The event of a happening if it would leave the node and the network as they are, and otherwise null. An error counts as a change.
   * Keeps nothing, so that the search makes its usual checks when it gets there.
   */
  idleEventOf(node: number, local: number, happening: number): NodeEvent<Signature> | null {
    const context = this.#contexts[node] as NodeContext;
    const before = (this.locals[node] as Table<Local>).value(local);
    const what = this.happenings.value(happening);
    try {
      const changed = change(context, before, what);
      if (changed === null || !isEqual(before, changed.local)) return null;
      const sends = changed.released.some((effect) => effect.type === "send" && !this.#isCut(context.id, effect.to));
      return sends ? null : frozen(eventOf(context.id, what, before, changed.released));
    } catch {
      return null;
    }
  }

  #outcomeOf(node: number, local: number, what: number): number {
    const known = this.recall(node, local, what);
    return known === ABSENT ? this.#learn(node, local, what) : known;
  }

  #learn(node: number, local: number, what: number): number {
    const outcome = this.#compute(node, local, what);
    this.#known.add(this.rowOf(node, local), keyOf(what), outcome);
    if (what >= 0 && outcome === NOTHING_HAPPENS) this.ignored.add(local, what);
    return outcome;
  }

  /** The happening that delivers a message. */
  receiptOf(envelope: number): number {
    const known = this.#receipts[envelope];
    if (known !== undefined) return known;
    const { from, message } = this.envelopes.value(envelope);
    const receipt = this.happenings.intern({ type: "receive", from, message });
    this.#receipts[envelope] = receipt;
    return receipt;
  }

  #compute(node: number, local: number, what: number): number {
    const happening = this.happenings.value(what >= 0 ? this.receiptOf(what) : ~what);
    const context = this.#contexts[node] as NodeContext;
    const before = (this.locals[node] as Table<Local>).value(local);
    const changed = change(context, before, happening);
    if (changed === null) return IMPOSSIBLE;
    const { local: after, released } = changed;
    if (changed.writesEqual === true) this.#hasher.missingFields?.onEqualWrite(context.node.protocol.name);
    const next = isSame(before, after) ? local : this.#internLocal(context, happening, before, after);
    const idle = happening.type === "receive" && next === local && released.length === 0;
    // Without order such a delivery is not a transition, since the message may also be delivered later. A fifo link moves on.
    if (idle && this.#order === "none") return NOTHING_HAPPENS;
    const known = (this.locals[node] as Table<Local>).value(next);
    const outcome = this.#add(node, local, next, eventOf(context.id, happening, known, released), idle);
    this.causes[outcome] = what;
    const isTransition = happening.type !== "start" || !happening.isFirst;
    if (isTransition && this.#breaks(node, local, next)) this.records[outcome * RECORD + IS_BROKEN] = 1;
    return outcome;
  }

  /** Interns a local state. If it can't, the state in memory is not plain data, and the error names the step that returned it. */
  #internLocal(context: NodeContext, happening: Happening, before: Local, after: Local): number {
    const table = this.locals[this.nodeIndex(context.id)] as Table<Local>;
    if (after.status !== "up") return table.intern(after);
    const name = callName(context, happening.type === "start" ? "start" : "step");
    const input = before.status === "up" ? before.memory : before.disk;
    return internChecked(name, [input, happening], table, after, { state: after.memory }, before);
  }

  /** Calls the protocol, and checks the result here, so that any fault is reported as the protocol's error. */
  #callProtocol<I extends readonly unknown[]>(
    name: string,
    durable: Plain,
    inputs: I,
    call: (...inputs: I) => Step<Signature>,
  ): Step<Signature> {
    this.calls++;
    const check = (step: Step<Signature>): void => {
      checkStep(step);
      const { state, effects } = step;
      this.#hasher.missingFields?.onNodeState(state);
      // The state may go directly into the next step, and is interned only with that step's result.
      if (state.durable !== durable && !this.#hasher.hash(state)) throw faultOf({ state });
      if (effects.length === 0) return;
      for (const effect of effects) checkEffect(effect);
      if (!this.#hasher.hash(effects)) throw faultOf({ effects });
      for (const effect of effects) {
        checkMessage(effect);
        this.#checkReceiver(effect);
      }
      deepFreeze({ effects });
    };
    if (!this.checksPurity) return callOnce(name, inputs, call, check);
    return callTwice(name, inputs, call, { check, orders: this.fieldOrders });
  }

  /** Stores an outcome: the event for observers, the sent messages, and its record. */
  #add(node: number, before: number, next: number, event: NodeEvent<Signature>, idle: boolean): number {
    const outcome = this.events.length;
    const at = outcome * RECORD;
    if (at + RECORD > this.records.length) this.records = grown(this.records);
    const from = this.sends.length;
    if (event.type !== "crash") {
      for (const effect of event.effects) {
        if (effect.type === "send" && !this.#isCut(event.node, effect.to))
          this.#send(node, from, effect.to, effect.message);
      }
    }
    this.events.push(frozen(event));
    this.before.push(this.rowOf(node, before));
    this.ignored.cover(next, 0);
    const table = this.locals[node] as Table<Local>;
    const localLo = (table.lo[next] as number) - (table.lo[before] as number);
    const localHi = (table.hi[next] as number) - (table.hi[before] as number);
    let lo = localLo;
    let hi = localHi;
    const { lo: messageLo, hi: messageHi } = this.envelopes;
    for (let sent = from; sent < this.sends.length; sent++) {
      lo += messageLo[this.sends[sent] as number] as number;
      hi += messageHi[this.sends[sent] as number] as number;
    }
    const { records } = this;
    records[at + NEXT] = next;
    records[at + LO] = lo;
    records[at + HI] = hi;
    records[at + LOCAL_LO] = localLo;
    records[at + LOCAL_HI] = localHi;
    records[at + IS_IDLE] = idle ? 1 : 0;
    records[at + SENDS_FROM] = from;
    records[at + SENDS_TO] = this.sends.length;
    records[at + IS_BROKEN] = 0;
    return outcome;
  }

  #isCut(from: string, to: string): boolean {
    if (this.#deaf.includes(to)) return true;
    return this.#cut.some(([one, other]) => (one === from && other === to) || (one === to && other === from));
  }

  /** Adds a message to those that an outcome sends, the first of which is at `first`. */
  #send(node: number, first: number, to: NodeId, message: Signature["message"]): void {
    const context = this.#contexts[node] as NodeContext;
    const envelope = this.envelope({ from: context.id, to, message });
    this.sends.push(envelope);
    const ascending = this.ascendingSends;
    let at = ascending.push(envelope) - 1;
    for (; at > first && (ascending[at - 1] as number) > envelope; at--) ascending[at] = ascending[at - 1] as number;
    ascending[at] = envelope;
  }

  /** @throws RangeError if an effect sends to a node that does not exist */
  #checkReceiver(effect: Effect<Signature>): void {
    if (effect.type !== "send" || this.#nodes.has(effect.to)) return;
    throw new RangeError(`it sends to ${unknownNodeText(effect.to, [...this.#nodes.keys()])}`);
  }

  /** The id of a message, with its sender and receiver. */
  envelope(envelope: Envelope<Signature>): number {
    const known = this.envelopes.size;
    const id = this.envelopes.intern(envelope);
    if (id < known) return id;
    if (id >= this.senders.length) {
      this.senders = grown(this.senders);
      this.receivers = grown(this.receivers);
    }
    this.senders[id] = this.nodeIndex(envelope.from);
    this.receivers[id] = this.nodeIndex(envelope.to);
    this.ignored.cover(0, id);
    return id;
  }
}

/**
 * One key for messages and other happenings, see `recall`. The low bits decide the place in a row, so messages count up from its
 * first place, and the others down from its last.
 */
function keyOf(what: number): number {
  return what & (2 ** 30 - 1);
}

/** Freezes an event. Its parts are frozen already: they are interned, or were checked when a step returned them. */
function frozen(event: NodeEvent<Signature>): NodeEvent<Signature> {
  if (event.type !== "crash") Object.freeze(event.effects);
  return Object.freeze(event);
}

/** Freezes a configuration if it is plain data, so that no call can change it. Others are left to the protocol. */
function freezeConfig(config: unknown): void {
  try {
    encode(config);
  } catch (error) {
    if (error instanceof NotPlainError) return;
    throw error;
  }
  deepFreeze(config);
}

/** Whether all parts of a local state are the same objects as before, as after a step that changes nothing. */
function isSame(before: Local, after: Local): boolean {
  return (
    before.status === "up" &&
    after.status === "up" &&
    before.memory === after.memory &&
    before.timers === after.timers &&
    before.behind === after.behind
  );
}
