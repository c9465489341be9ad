/**
 * The last events of all nodes as a trace, for a drawing. Recordings have no time, so the events are ordered by Lamport's logical
 * clocks, which keeps arrows short: Time, Clocks, and the Ordering of Events in a Distributed System, 1978.
 */

import type { NodeId, Plain, Signature } from "@quorate/core";
import type { NodeView } from "../cluster/cluster.ts";
import type { ActionDescription, StateDescription } from "../engine/system.ts";
import type { Trace, TraceStep } from "../trace/trace.ts";
import { encode } from "../values/encode.ts";
import { isEqual } from "../values/equal.ts";
import type { Place } from "./deviation.ts";
import type { RecordedEvent } from "./recording-spec.ts";

/** More would be hard to read. */
const EVENTS_MAX = 200;

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Plain;
}

interface Seen {
  readonly node: NodeId;
  readonly action: ActionDescription;
  readonly received: Envelope | null;
  readonly before: NodeView<Signature>;
  after: NodeView<Signature>;
  readonly place: Place;
  readonly sent: Envelope[];
  /** Its number in the order of the check, in which a message arrives only after it has left. */
  readonly number: number;
  clock: number;
}

/** A message with the events between which it is in flight. */
interface Flight {
  readonly envelope: Envelope;
  readonly sent: Seen | null;
  readonly received: Seen | null;
}

export class RecentEvents {
  readonly #byNode = new Map<NodeId, Seen[]>();
  /** The state of each node before its first event here. */
  readonly #first = new Map<NodeId, NodeView<Signature>>();
  #latest: Seen | null = null;
  #count = 0;

  see(event: RecordedEvent<Signature>, place: Place): void {
    const { node, before, after } = event;
    const events = this.#byNode.get(node) ?? [];
    this.#byNode.set(node, events);
    // As in a cluster of the checker, all nodes run at the beginning.
    if (before === null) {
      this.#first.set(node, after);
      return;
    }
    const last = events.at(-1);
    if (event.input?.type === "persisted" && last?.action.name === "persist") {
      last.after = after;
      this.#latest = last;
      return;
    }
    const [action, received] = described(event);
    this.#latest = { node, action, received, before, after, place, sent: [], number: this.#count++, clock: 0 };
    events.push(this.#latest);
    if (events.length > 2 * EVENTS_MAX) events.splice(0, EVENTS_MAX);
  }

  sent(from: NodeId, to: NodeId, message: Plain): void {
    this.#byNode.get(from)?.at(-1)?.sent.push({ from, to, message });
  }

  /** @param isLastWrong whether the event seen last broke a property, so that it has to come last */
  trace(isLastWrong: boolean): { readonly trace: Trace; readonly places: readonly (Place | null)[] } {
    const all = [...this.#byNode.values()].map((events) => events.filter(isWorthDrawing));
    const room = Math.ceil(EVENTS_MAX / Math.max(1, all.length));
    const recent = all.map((events) => events.slice(-room));
    const flights = flightsIn(recent.flat());
    setClocks(recent, flights);
    if (isLastWrong && this.#latest !== null) this.#latest.clock = Number.POSITIVE_INFINITY;
    const ordered = recent.flat().toSorted((one, other) => one.clock - other.clock);
    return { trace: this.#traceOf(ordered, recent, flights), places: [null, ...ordered.map(({ place }) => place)] };
  }

  #traceOf(ordered: readonly Seen[], recent: readonly (readonly Seen[])[], flights: readonly Flight[]): Trace {
    const at = new Map(ordered.map((event, index) => [event, index + 1]));
    const intervals = flights.map(({ envelope, sent, received }) => ({
      envelope,
      from: sent === null ? 0 : (at.get(sent) ?? 0),
      to: received === null ? Number.POSITIVE_INFINITY : (at.get(received) ?? 0),
    }));
    const nodes = new Map<string, Plain>();
    for (const [index, node] of [...this.#byNode.keys()].entries()) {
      const view = recent[index]?.[0]?.before ?? this.#first.get(node);
      if (view !== undefined) nodes.set(node, localOf(view));
    }
    const stateAt = (step: number): StateDescription => ({
      nodes: Object.fromEntries(nodes),
      network: intervals
        .filter(({ from, to }) => from <= step && step < to)
        .map(({ envelope: { from, to, message } }) => ({ from, to, message })),
    });
    const steps: TraceStep[] = [{ action: null, state: stateAt(0) }];
    for (const { node, action, after } of ordered) {
      nodes.set(node, localOf(after));
      steps.push({ action, state: stateAt(steps.length) });
    }
    return steps;
  }
}

function described({ type, node, input }: RecordedEvent<Signature>): readonly [ActionDescription, Envelope | null] {
  const at = (name: string): readonly [ActionDescription, null] => [{ name, details: { node } }, null];
  if (type === "end") return at("stop");
  if (type === "flush") return at("persist");
  if (input === null) return at("restart");
  switch (input.type) {
    case "receive": {
      const { from, message } = input;
      return [
        { name: `deliver ${message.type}`, details: { from, to: node, message } },
        { from, to: node, message },
      ];
    }
    case "timeout":
      return at(`timeout ${input.timer}`);
    case "request":
      return [{ name: `request ${input.request.type}`, details: { node, request: input.request } }, null];
    case "persisted":
      return at("persist");
  }
}

/** Leaves out writes to the disk that change nothing and release nothing, and the end of a node that does not start again. */
function isWorthDrawing(event: Seen, index: number, events: readonly Seen[]): boolean {
  const { action, before, after, sent } = event;
  if (action.name === "stop") return index < events.length - 1;
  return action.name !== "persist" || sent.length > 0 || !isEqual(localOf(before), localOf(after));
}

/** Finds the sending of each received message. One that was sent before the first event is in flight from the beginning. */
function flightsIn(events: readonly Seen[]): readonly Flight[] {
  const sent = new Map<string, { readonly flight: Flight; isReceived: boolean }[]>();
  for (const event of events) {
    for (const envelope of event.sent) {
      const key = encode(envelope);
      const same = sent.get(key) ?? [];
      sent.set(key, [...same, { flight: { envelope, sent: event, received: null }, isReceived: false }]);
    }
  }
  const received = events.flatMap((event): readonly Flight[] => {
    if (event.received === null) return [];
    // An equal message that was sent later may be a consequence of this one.
    const equal = sent.get(encode(event.received)) ?? [];
    const same = equal.filter(({ flight }) => flight.sent !== null && flight.sent.number < event.number);
    // A message that arrives more often than it was sent is a duplicate of the last one.
    const found = same.find(({ isReceived }) => !isReceived) ?? same.at(-1);
    if (found !== undefined) found.isReceived = true;
    return [{ envelope: event.received, sent: found?.flight.sent ?? null, received: event }];
  });
  const lost = [...sent.values()].flat().filter(({ isReceived }) => !isReceived);
  return [...received, ...lost.map(({ flight }) => flight)];
}

/** Each event has a later clock than the one before it at its node, and than the sending of the message that it receives. */
function setClocks(recent: readonly (readonly Seen[])[], flights: readonly Flight[]): void {
  const sendings = new Map(flights.map(({ sent, received }) => [received, sent]));
  // The order of the check is causal, but each node's events are apart here. Each round passes clocks on by one message at least.
  for (let hasChanged = true, round = 0; hasChanged && round < EVENTS_MAX; round++) {
    hasChanged = false;
    for (const events of recent) {
      let clock = 0;
      for (const event of events) {
        clock = Math.max(clock, event.clock - 1, sendings.get(event)?.clock ?? 0) + 1;
        if (clock !== event.clock) hasChanged = true;
        event.clock = clock;
      }
    }
  }
}

/** A node in the form that traces have. */
function localOf({ state, disk, timers }: NodeView<Signature>): Plain {
  if (state === null) return { status: "down", disk };
  const { durable, volatile } = state;
  return { durable, volatile, timers, ...(isEqual(durable, disk) ? {} : { disk }) };
}
