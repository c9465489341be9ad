/**
 * A second, simple implementation of `cluster`: it works on whole states and caches nothing. It shares no code with the engine
 * except the options' types and defaults, and the encoding for comparing values. It implements steps, the disk and `persisted`
 * again, so that a mistake in cluster/local.ts shows as a difference. It can't find misunderstandings that are in both; the
 * hand-written tests of local.ts are for those.
 */

import { nodeId } from "@quorate/core";
import type { Effect, Plain, Signature, State as ProtocolState, Step } from "@quorate/core";
import { smallest } from "../extremes.ts";
import { deliveryOf, networkOf } from "../cluster/cluster.ts";
import type {
  Budget,
  Cluster,
  ClusterState,
  Envelope,
  Fairness,
  NodeEvent,
  NodeView,
  OutsideInput,
} from "../cluster/cluster.ts";
import { forgedMessages } from "../cluster/forged-messages.ts";
import { encode } from "../values/encode.ts";
import type { NaiveSystem, NaiveTask, NaiveTransition } from "./explore.ts";
import { searchable } from "./searchable.ts";
import { afterPrefix } from "./prefix.ts";
import type { NaiveEvents } from "./prefix.ts";

/** Steps whose durable state is not on disk yet, oldest first, with the effects that wait for it. */
type Unwritten = { readonly durable: Plain; readonly effects: readonly Effect<Signature>[] };

type Up = {
  readonly status: "up";
  readonly memory: ProtocolState<Signature>;
  readonly timers: readonly string[];
  readonly disk: Plain;
  readonly unwritten: readonly Unwritten[];
};

type Down = { readonly status: "down" | "stopped" | "byzantine"; readonly disk: Plain };

type Local = Up | Down;

/** A node before a step: timers, disk, unwritten steps, and the durable state in its memory or on its disk. */
type Before = Pick<Up, "timers" | "disk" | "unwritten"> & { readonly durable: Plain };

/** A node after a step, and the effects that take effect now. */
type Settled = { readonly now: Up; readonly released: readonly Effect<Signature>[] };

/** The event for observers, without its result. */
type What =
  | { readonly type: "start" | "persist" }
  | { readonly type: "input"; readonly input: OutsideInput<Signature> };

type State = {
  readonly nodes: { readonly [id: string]: Local };
  /** The messages in flight, in the order of their encodings; with fifo links by link, and then as they were sent. */
  readonly network: readonly Envelope<Signature>[];
  /** The number of requests that each client has made. */
  readonly clients: { readonly [name: string]: number };
  readonly history: { readonly [name: string]: Plain };
  /** The rest of each finite budget. */
  readonly left: { readonly [name: string]: number };
  /** The nodes on the first node's side of the partition, or null. */
  readonly side: readonly string[] | null;
  /** Once the cluster is synchronous: the time until each running timer fires. */
  readonly timeLeft: TimeLeft | null;
  /** Only before the initial state: all messages stay in the order of sending. */
  readonly isInPrefix?: true;
};

/** Of a timer that was running when the cluster became synchronous, only the longest possible time is known. */
type TimeLeft = { readonly [id: string]: { readonly [timer: string]: number | { readonly atMost: number } } };

type View = ClusterState<Signature, { readonly [name: string]: Plain }>;

function hasTimers(state: State): boolean {
  return Object.values(state.timeLeft ?? {}).some((timers) => Object.keys(timers).length > 0);
}

// Long for a reason: it has everything that can happen in a cluster side by side.
export function naiveCluster(
  cluster: Cluster,
  forged: readonly Envelope<Signature>[] = forgedMessages(cluster),
): NaiveSystem<State, View> {
  const { options } = cluster;
  const ids = Object.keys(options.nodes);
  const network = networkOf(options);
  const asynchronous = options.persistence === "asynchronous" || options.persistence === "group-commit";
  const perTimer = options.timeouts ?? "unlimited";
  const timeoutBudget = (timer: string): string => (typeof perTimer === "object" ? `timeout ${timer}` : "timeouts");
  const budgets: { readonly [name: string]: Budget } = {
    duplication: network.duplication,
    loss: network.loss,
    ...(typeof perTimer === "object"
      ? Object.fromEntries(Object.entries(perTimer).map(([timer, budget]) => [timeoutBudget(timer), budget ?? 0]))
      : { timeouts: perTimer }),
    crashStop: options.faults?.crashStop ?? 0,
    crashRecovery: options.faults?.crashRecovery ?? 0,
    partitions: options.faults?.partitions ?? 0,
  };

  const isByzantine = (id: string): boolean => options.faults?.byzantine?.includes(id) === true;

  const { timers: usual = {}, timersAt = {}, simultaneous = false } = options.synchrony ?? {};
  /** With strongly fair timers, each length has twice as many steps. */
  const scale = options.fairness?.timeout === "strong" ? 2 : 1;
  const lengthOf = (id: string, timer: string): number | undefined => {
    const length = timersAt[id]?.[timer] ?? usual[timer];
    return length && scale * length;
  };
  const known = [usual, ...Object.values(timersAt)].flatMap((own = {}) =>
    Object.values(own).flatMap((length) => length ?? []),
  );
  /** Time passes in steps of the largest number that divides all lengths. */
  let unit = smallest(known);
  while (known.some((length) => length % unit !== 0)) unit--;

  const node = (id: string): Cluster["options"]["nodes"][string] => {
    const found = options.nodes[id];
    if (found === undefined) throw new Error(`There is no node ${id}.`);
    return found;
  };
  const local = (state: State, id: string): Local => state.nodes[id] ?? { status: "stopped", disk: null };

  const may = (state: State, budget: string): boolean =>
    budgets[budget] === "unlimited" || (state.left[budget] ?? 0) > 0;
  const spent = (state: State, budget: string): State =>
    budgets[budget] === "unlimited"
      ? state
      : { ...state, left: { ...state.left, [budget]: (state.left[budget] ?? 0) - 1 } };

  /** The task of something that must happen in the end, if the fairness of its kind says so. */
  const owed = (kind: keyof Fairness, name: string): NaiveTask | undefined => {
    const usual = kind === "deliver" ? deliveryOf(options) : kind === "heal" || kind === "restart" ? "none" : "weak";
    const strength = options.fairness?.[kind] ?? usual;
    return strength === "none" ? undefined : { name: `${kind} ${name}`, isStrong: strength === "strong" };
  };

  const observed = (state: State, event: NodeEvent<Signature>): State => ({
    ...state,
    history: Object.fromEntries(
      Object.entries(options.observers ?? {}).map(([name, observer]) => [
        name,
        observer.observe(state.history[name] as Plain, event),
      ]),
    ),
  });

  const sent = (state: State, from: string, effects: readonly Effect<Signature>[]): State => {
    const messages = [...state.network];
    for (const effect of effects) {
      if (effect.type !== "send" || isByzantine(effect.to)) continue;
      const isCut = options.network?.cut?.some((pair) => pair.includes(from) && pair.includes(effect.to)) === true;
      // A node always reaches itself.
      if (isCut && from !== effect.to) continue;
      messages.push({ from: nodeId(from), to: effect.to, message: effect.message });
    }
    return withMessages(state, messages);
  };

  const withMessages = (state: State, messages: readonly Envelope<Signature>[]): State => {
    if (state.isInPrefix === true) return { ...state, network: messages };
    if (network.order === "fifo") return { ...state, network: sortedByLink(messages, ids) };
    const isSet = network.duplication === "unlimited" && (network.consumes !== true || network.loss === "unlimited");
    const kept = isSet ? [...new Map(messages.map((envelope) => [encode(envelope), envelope])).values()] : messages;
    return { ...state, network: sortedByEncoding(kept) };
  };

  /** A running node after a step, and the effects that take effect at once. */
  const settled = (id: string, before: Before, step: Step<Signature>): Settled => {
    const timers = new Set(before.timers);
    for (const effect of step.effects) {
      if (effect.type === "setTimer") timers.add(effect.timer);
      if (effect.type === "clearTimer") timers.delete(effect.timer);
    }
    const { durable } = step.state;
    const up = (disk: Plain, unwritten: readonly Unwritten[]): Up => {
      return { status: "up", memory: step.state, timers: [...timers].sort(), disk, unwritten };
    };
    const last = before.unwritten.at(-1);
    if (asynchronous && encode(last === undefined ? before.disk : last.durable) !== encode(durable)) {
      const unwritten = [...before.unwritten, { durable, effects: step.effects.filter(waitsForDisk) }];
      return { now: up(before.disk, unwritten), released: step.effects.filter(goesAtOnce) };
    }
    if (asynchronous && last !== undefined) {
      const more = { durable, effects: [...last.effects, ...step.effects.filter(waitsForDisk)] };
      const unwritten = [...before.unwritten.slice(0, -1), more];
      return { now: up(before.disk, unwritten), released: step.effects.filter(goesAtOnce) };
    }
    const now = up(durable, []);
    if (durable === before.durable) return { now, released: step.effects };
    const next = told(id, now, durable);
    return { now: next.now, released: [...step.effects, ...next.released] };
  };

  /** A running node after it was told that its disk contains `durable`. */
  const told = (id: string, now: Up, durable: Plain): Settled => {
    const { protocol, config } = node(id);
    const step = protocol.step(config, now.memory, { type: "persisted", durable });
    return settled(id, { durable: now.memory.durable, ...now }, step);
  };

  /** A running node after an input from outside. */
  const given = (id: string, now: Up, input: OutsideInput<Signature>): Settled => {
    const { protocol, config } = node(id);
    return settled(id, { durable: now.memory.durable, ...now }, protocol.step(config, now.memory, input));
  };

  /** Replaces a node's state, sends its messages, and informs the observers. */
  const placed = (state: State, id: string, { now, released }: Settled, what: What): State => {
    // A record that begins with a spread and then gets further fields can be very slow in V8.
    const event = Object.assign({}, what, { node: nodeId(id), effects: released, state: now.memory, disk: now.disk });
    const timeLeft =
      state.timeLeft === null ? null : { ...state.timeLeft, [id]: timed(id, state.timeLeft[id] ?? {}, released, what) };
    return observed(sent({ ...state, timeLeft, nodes: { ...state.nodes, [id]: now } }, id, released), event);
  };

  const input = (state: State, id: string, now: Up, asked: OutsideInput<Signature>): State =>
    placed(state, id, given(id, now, asked), { type: "input", input: asked });

  const started = (state: State, id: string, disk: Plain): State => {
    if (isByzantine(id)) return { ...state, nodes: { ...state.nodes, [id]: { status: "byzantine", disk } } };
    const { protocol, config } = node(id);
    const fresh = { timers: [], disk, unwritten: [], durable: disk };
    return placed(state, id, settled(id, fresh, protocol.start(config, disk)), { type: "start" });
  };

  const without = (state: State, index: number): State => ({
    ...state,
    network: state.network.filter((_, other) => other !== index),
  });

  /** The positions in `network` of messages that may be delivered or lost, one for each different message. */
  const candidates = (state: State): readonly number[] =>
    state.network.flatMap((envelope, index) => {
      const earlier = state.network.slice(0, index);
      const hidden =
        network.order === "none"
          ? earlier.some((other) => encode(other) === encode(envelope))
          : earlier.some((other) => other.from === envelope.from && other.to === envelope.to);
      return hidden ? [] : [index];
    });

  const deliveries = (state: State): NaiveTransition<State>[] =>
    candidates(state).flatMap((index) => {
      const envelope = state.network[index];
      if (envelope === undefined) return [];
      const { from, to, message } = envelope;
      const transitions: NaiveTransition<State>[] = [];
      if (may(state, "loss")) {
        transitions.push({ action: `lose ${message.type}`, state: spent(without(state, index), "loss") });
      }
      const receiver = local(state, to);
      const cut = state.side !== null && state.side.includes(from) !== state.side.includes(to);
      if (receiver.status !== "up" || cut) return transitions;

      const received: OutsideInput<Signature> = { type: "receive", from, message };
      const { now, released } = given(to, receiver, received);
      const idle = released.length === 0 && encode(now) === encode(receiver);
      const arrived = (before: State): State =>
        placed(before, to, { now, released }, { type: "input", input: received });
      const isSeen = !idle || network.order === "fifo";
      const consumed = isSeen ? arrived(without(state, index)) : without(state, index);
      const stays = network.consumes !== true && network.duplication === "unlimited";
      if (!idle || network.consumes === true) {
        const task = owed("deliver", encode(envelope));
        transitions.push({ action: `deliver ${message.type}`, state: stays ? arrived(state) : consumed, task });
      }
      if (!idle && !stays && may(state, "duplication")) {
        transitions.push({ action: `duplicate ${message.type}`, state: spent(arrived(state), "duplication") });
      }
      return transitions;
    });

  /** The messages that a node may not have got out before it went down. */
  const unsent = (state: State): NaiveTransition<State>[] =>
    state.network.flatMap((envelope, index) => {
      const { from, to, message } = envelope;
      const isHidden = state.network
        .slice(index + 1)
        .some((other) =>
          network.order === "none" ? encode(other) === encode(envelope) : other.from === from && other.to === to,
        );
      if (options.faults?.duringSend !== true || local(state, from).status === "up" || isHidden) return [];
      return [{ action: `unsend ${message.type}`, state: without(state, index) }];
    });

  /** The arrivals of forged messages that change something. */
  const forgeries = (state: State): NaiveTransition<State>[] =>
    forged.flatMap(({ from, to, message }) => {
      const receiver = local(state, to);
      const cut = state.side !== null && state.side.includes(from) !== state.side.includes(to);
      if (receiver.status !== "up" || cut) return [];
      const received: OutsideInput<Signature> = { type: "receive", from, message };
      const { now, released } = given(to, receiver, received);
      if (released.length === 0 && encode(now) === encode(receiver)) return [];
      return [{ action: `forge ${message.type}`, state: input(state, to, receiver, received) }];
    });

  const nodeTransitions = (state: State): NaiveTransition<State>[] =>
    ids.flatMap((id) => {
      const now = local(state, id);
      switch (now.status) {
        case "up":
          return [...timeouts(state, id, now), ...writes(state, id, now), ...crashes(state, id, now)];
        case "down":
          return [{ action: "restart", state: started(state, id, now.disk), task: owed("restart", id) }];
        case "stopped":
        case "byzantine":
          return [];
      }
    });

  const fired = (state: State, id: string, now: Up, timer: string): State =>
    input(state, id, { ...now, timers: now.timers.filter((other) => other !== timer) }, { type: "timeout", timer });

  const timeouts = (state: State, id: string, now: Up): NaiveTransition<State>[] =>
    now.timers
      .filter((timer) => may(state, timeoutBudget(timer)))
      .map((timer) => ({
        action: `timeout ${timer}`,
        state: spent(fired(state, id, now, timer), timeoutBudget(timer)),
        // A timer that only uses up its budget owes nothing.
        task: changes(state, fired(state, id, now, timer)) ? owed("timeout", `${id} ${timer}`) : undefined,
      }));

  /** The time left on a node's timers after an event. */
  const timed = (
    id: string,
    before: TimeLeft[string],
    effects: readonly Effect<Signature>[],
    what: What,
  ): TimeLeft[string] => {
    const timers = new Map(Object.entries(what.type === "start" ? {} : before));
    if (what.type === "input" && what.input.type === "timeout") timers.delete(what.input.timer);
    for (const effect of effects) {
      if (effect.type === "clearTimer") timers.delete(effect.timer);
      const length = effect.type === "setTimer" ? lengthOf(id, effect.timer) : undefined;
      if (effect.type === "setTimer" && length !== undefined) timers.set(effect.timer, length);
    }
    return Object.fromEntries(timers);
  };

  /** The cluster becomes synchronous: there are no faults any more, and the running timers have any time left. */
  const synchronised = (state: State): NaiveTransition<State>[] => {
    const { since = "sometime" } = options.synchrony ?? {};
    if (options.synchrony === undefined) return [];
    if (since === "recovery" && ids.some((id) => local(state, id).status === "down")) return [];
    const running = (id: string): readonly string[] => {
      const now = local(state, id);
      return now.status === "up" ? now.timers : [];
    };
    const isFresh = options.synchrony.phases === "equal";
    const leftOn = (id: string, timer: string): TimeLeft[string] => {
      const length = lengthOf(id, timer);
      return length === undefined ? {} : { [timer]: isFresh ? length : { atMost: length } };
    };
    const timeLeft = Object.fromEntries(
      ids.map((id) => [id, Object.fromEntries(running(id).flatMap((timer) => Object.entries(leftOn(id, timer))))]),
    );
    const left =
      since === "start" ? state.left : Object.fromEntries(Object.keys(state.left).map((budget) => [budget, 0]));
    return [
      {
        action: "synchronise",
        state: { ...state, left, side: null, timeLeft },
        task: { name: "synchronise", isStrong: false },
      },
    ];
  };

  /** The state after each number of units, until the next timer has to fire. */
  const later = (state: State): readonly State[] => {
    const all = Object.values(state.timeLeft ?? {}).flatMap((timers) => Object.values(timers));
    const most = smallest(all.map((left) => (typeof left === "number" ? left : left.atMost)));
    const after = (time: number): State => {
      const timeLeft = Object.entries(state.timeLeft ?? {}).map(([id, timers]) => {
        const less = Object.entries(timers).map(([timer, left]) => {
          return [timer, typeof left === "number" ? left - time : { atMost: left.atMost - time }] as const;
        });
        return [id, Object.fromEntries(less)] as const;
      });
      return { ...state, timeLeft: Object.fromEntries(timeLeft) };
    };
    return all.length === 0 ? [state] : Array.from({ length: most / unit + 1 }, (_, units) => after(units * unit));
  };

  /** Everything that can happen in a synchronous cluster. */
  const inTime = (state: State): NaiveTransition<State>[] => {
    const arrivals = candidates(state).flatMap((index): NaiveTransition<State>[] => {
      const envelope = state.network[index];
      if (envelope === undefined) return [];
      const { from, to, message } = envelope;
      const [rest, receiver] = [without(state, index), local(state, to)];
      const next = receiver.status === "up" ? input(rest, to, receiver, { type: "receive", from, message }) : rest;
      return [{ action: `deliver ${message.type}`, state: next, task: owed("deliver", encode(envelope)) }];
    });
    const ofNodes = ids.flatMap((id) => {
      const now = local(state, id);
      const ends = options.synchrony?.since === "start" && now.status === "up" ? crashes(state, id, now) : [];
      return now.status === "up" ? [...writes(state, id, now), ...ends] : [];
    });
    const isBusy = arrivals.length > 0 || ofNodes.some(({ action }) => action === "persist");
    const moments = isBusy ? [state] : later(state);
    const mustGoOn = owed("timeout", "") !== undefined;
    const awaitsTimer = mustGoOn && !isBusy && hasTimers(state);
    const timeoutsAt = (then: State): readonly NaiveTransition<State>[] =>
      Object.entries(isBusy && !simultaneous ? {} : (then.timeLeft ?? {})).flatMap(([id, timers]) => {
        const now = local(then, id);
        if (now.status !== "up") return [];
        return Object.entries(timers)
          .filter(([, left]) => left === 0 || typeof left === "object")
          .map(([timer, left]) => ({
            action: `timeout ${timer}`,
            state: fired(then, id, now, timer),
            // While no time passes, a timer need not fire if it may have some left.
            task: isBusy && typeof left === "object" && left.atMost > 0 ? undefined : owed("timeout", `${id} ${timer}`),
            takesTime: mustGoOn && !isBusy,
          }));
      });
    const at = (then: State, events: readonly NaiveTransition<State>[]): readonly NaiveTransition<State>[] => {
      if (options.fairness?.timeout !== "strong" || isBusy) return events;
      const due = timeoutsAt(then).flatMap(({ task }) => task?.name ?? []);
      return events.map((event) => ({ ...event, due }));
    };
    const due = moments.flatMap((then) => at(then, timeoutsAt(then)));
    const others = (options.synchrony?.phases === "equal" ? [state] : moments).flatMap((then, units) =>
      at(then, [
        ...ids.flatMap((id) => {
          const now = local(then, id);
          return now.status === "down"
            ? [
                {
                  action: "restart",
                  state: started(then, id, now.disk),
                  task: owed("restart", id),
                  takesTime: mustGoOn && units > 0,
                },
              ]
            : [];
        }),
        ...requests(then),
      ]),
    );
    const lies = moments.flatMap((then, units) =>
      at(then, forgeries(then)).map((forgery) => Object.assign(forgery, { takesTime: mustGoOn && units > 0 })),
    );
    const ends = ofNodes.map((end) => Object.assign(end, { takesTime: awaitsTimer && !hasTimers(end.state) }));
    return [
      ...arrivals,
      ...(options.synchrony?.since === "start" ? unsent(state) : []),
      ...at(state, ends),
      ...due,
      ...others,
      ...lies,
    ];
  };

  const changes = (before: State, after: State): boolean => encode(after) !== encode(before);

  /** The timers that would change the state if their budgets were not used up. */
  const heldBack = (state: State): readonly (NaiveTask | undefined)[] =>
    (state.timeLeft === null ? ids : []).flatMap((id) => {
      const now = local(state, id);
      if (now.status !== "up") return [];
      return now.timers
        .filter((timer) => (budgets[timeoutBudget(timer)] ?? 0) !== 0 && !may(state, timeoutBudget(timer)))
        .filter((timer) => changes(state, fired(state, id, now, timer)))
        .map((timer) => owed("timeout", `${id} ${timer}`));
    });

  /** Whether timeouts change only the clocks from now on, and other steps change nothing. Faults don't count. */
  const doesOnlyTimePass = (state: State): boolean => {
    const ahead = new Map([[encode(state), state]]);
    for (const then of ahead.values()) {
      if (changes(state, { ...then, timeLeft: state.timeLeft })) return false;
      for (const { action, state: next } of inTime(then)) {
        if (action.startsWith("timeout") && then.network.length === 0) ahead.set(encode(next), next);
        else if (!/^(crash|stop|forge)/.test(action) && changes(then, next)) return false;
      }
    }
    return true;
  };

  /** Whether neither these timers nor any other possible action changes the state. Faults don't count, since they need not happen. */
  const rests = (
    state: State,
    transitions: readonly NaiveTransition<State>[],
    counts: (timer: string) => boolean,
  ): boolean => {
    const aside = ["timeout", "lose", "unsend", "duplicate", "forge", "crash", "stop", "partition"];
    const others = transitions.filter(({ action }) => !aside.includes(action.split(" ")[0] ?? ""));
    if (others.some(({ state: next }) => changes(state, next))) return false;
    return ids.every((id) => {
      const now = local(state, id);
      return (
        now.status !== "up" || !now.timers.filter(counts).some((timer) => changes(state, fired(state, id, now, timer)))
      );
    });
  };

  /** Timers count whatever is left of their budgets. */
  const isQuiescent = (state: State, transitions: readonly NaiveTransition<State>[]): boolean =>
    state.timeLeft === null
      ? rests(state, transitions, (timer) => (budgets[timeoutBudget(timer)] ?? 0) !== 0)
      : doesOnlyTimePass(state);

  const isOutOfBudget = (state: State, transitions: readonly NaiveTransition<State>[]): boolean =>
    rests(state, transitions, (timer) => may(state, timeoutBudget(timer))) && heldBack(state).length > 0;

  const writes = (state: State, id: string, now: Up): NaiveTransition<State>[] => {
    // One flush writes the oldest step, and in a group commit also any number of those after it.
    const last = options.persistence === "group-commit" ? now.unwritten : now.unwritten.slice(0, 1);
    return last.map(({ durable }, index) => {
      const flushed = now.unwritten.slice(0, index + 1);
      const rest = { ...now, disk: durable, unwritten: now.unwritten.slice(index + 1) };
      const heard = told(id, rest, durable);
      const released = [...flushed.flatMap(({ effects }) => effects), ...heard.released];
      const written = placed(state, id, { now: heard.now, released }, { type: "persist" });
      return { action: "persist", state: written, task: owed("persist", id) };
    });
  };

  const crashed = (state: State, id: string, next: Down): State => {
    const timeLeft = state.timeLeft === null ? null : { ...state.timeLeft, [id]: {} };
    const event = { type: "crash", node: nodeId(id), disk: next.disk } as const;
    return observed({ ...state, timeLeft, nodes: { ...state.nodes, [id]: next } }, event);
  };

  const crashes = (state: State, id: string, now: Up): NaiveTransition<State>[] =>
    (
      [
        ["crashStop", "stopped", "stop"],
        ["crashRecovery", "down", "crash"],
      ] as const
    ).flatMap(([budget, status, action]) => {
      if (!may(state, budget) || options.faults?.mayCrash?.includes(id) === false) return [];
      const flushing = options.faults?.duringFlush === true ? now.unwritten : [];
      const written = (options.persistence === "group-commit" ? flushing : flushing.slice(0, 1)).map(
        ({ durable }) => durable,
      );
      return [now.disk, ...written].map((disk) => ({
        action,
        state: spent(crashed(state, id, { status, disk }), budget),
      }));
    });

  const requests = (state: State): NaiveTransition<State>[] =>
    Object.entries(options.clients ?? {}).flatMap(([name, client]) => {
      const made = state.clients[name] ?? 0;
      const request = client.requests[made];
      if (request === undefined) return [];
      return client.to.flatMap((id) => {
        const now = local(state, id);
        if (now.status !== "up") return [];
        const asked = { ...state, clients: { ...state.clients, [name]: made + 1 } };
        const next = input(asked, id, now, { type: "request", request });
        return [{ action: `request ${request.type}`, state: next, task: owed("request", name) }];
      });
    });

  const partitions = (state: State): NaiveTransition<State>[] => {
    if (state.side !== null) return [{ action: "heal", state: { ...state, side: null }, task: owed("heal", "") }];
    if (!may(state, "partitions")) return [];
    return sides(ids).map((side) => ({ action: "partition", state: { ...spent(state, "partitions"), side } }));
  };

  const up = (state: State, id: string): Up => {
    const now = local(state, id);
    if (now.status !== "up") throw new RangeError(`${id} is not up.`);
    return now;
  };

  const prefixEvents: NaiveEvents<State> = {
    input(state, id, asked) {
      const now = up(state, id);
      if (asked.type === "timeout") {
        if (!now.timers.includes(asked.timer)) throw new RangeError(`${id} has no timer ${asked.timer}.`);
        return fired(state, id, now, asked.timer);
      }
      const isIdle = asked.type === "receive" && encode(given(id, now, asked)) === encode({ now, released: [] });
      return isIdle && network.order === "none" ? state : input(state, id, now, asked);
    },
    stop: (state, id) => crashed(state, id, { status: "stopped", disk: up(state, id).disk }),
    restart(state, id) {
      const { disk } = up(state, id);
      return started(crashed(state, id, { status: "down", disk }), id, disk);
    },
    write: (state) =>
      ids.flatMap((id) => (local(state, id).status === "up" ? writes(state, id, up(state, id)) : []))[0]?.state ?? null,
    arrivals: (state) => candidates(state).filter((at) => local(state, state.network[at]?.to ?? "").status === "up"),
  };

  return {
    initial: () => {
      const empty: State = {
        nodes: {},
        network: [],
        clients: Object.fromEntries(Object.keys(options.clients ?? {}).map((name) => [name, 0])),
        history: Object.fromEntries(
          Object.entries(options.observers ?? {}).map(([name, observer]) => [name, observer.initial]),
        ),
        left: Object.fromEntries(
          Object.entries(budgets).filter((entry): entry is [string, number] => entry[1] !== "unlimited"),
        ),
        side: null,
        timeLeft: null,
        isInPrefix: true,
      };
      const start = (states: readonly State[], id: string): readonly State[] => {
        const { protocol, config, disks = [protocol.initial(config)] } = node(id);
        return states.flatMap((state) => disks.map((disk) => started(state, id, disk)));
      };
      const first = ids.reduce(start, [empty]).map((state): State => {
        const { isInPrefix: _, ...played } = afterPrefix(state, options.prefix ?? [], prefixEvents);
        return withMessages(played, played.network);
      });
      return options.synchrony?.since === "start"
        ? first.flatMap((state) => synchronised(state).map((next) => next.state))
        : first;
    },
    successors: (state) =>
      state.timeLeft === null
        ? [
            ...deliveries(state),
            ...unsent(state),
            ...nodeTransitions(state),
            ...requests(state),
            ...partitions(state),
            ...forgeries(state),
            ...synchronised(state),
          ]
        : inTime(state),
    isQuiescent,
    isOutOfBudget,
    heldBack,
    hasPrefix: (options.prefix ?? []).length > 0,
    view: (state) => viewOf(ids, state),
    properties: { ...options, step: { ...options.step, ...overCluster(options.nodeSteps ?? {}) } },
    constraint: options.constraint ?? (() => true),
    isWithinBounds: (state) =>
      Object.values(state.nodes)
        .map((now) => (now.status === "up" ? now.unwritten.flatMap((step) => [step, ...step.effects]) : []))
        .every((waiting) => waiting.length <= (options.unwrittenMax ?? Infinity)),
    deadlock: options.deadlock ?? "allowed",
  };
}

/** Turns properties of single nodes' steps into properties of transitions, checked for each node whose view changes. */
function overCluster(nodeSteps: NonNullable<Cluster["options"]["nodeSteps"]>): NonNullable<Cluster["options"]["step"]> {
  return Object.fromEntries(
    Object.entries(nodeSteps).map(([name, holds]) => [
      name,
      (before: View, after: View) =>
        before.nodes.every((node) => {
          const now = after.node(node.id);
          return encode(node) === encode(now) || holds(node, now);
        }),
    ]),
  );
}

function waitsForDisk(effect: Effect<Signature>): boolean {
  return effect.type === "output" || (effect.type === "send" && effect.after === "durable");
}

function goesAtOnce(effect: Effect<Signature>): boolean {
  return !waitsForDisk(effect);
}

function viewOf(ids: readonly string[], state: State): View {
  const nodes = ids.map((id): NodeView<Signature> => {
    const now = state.nodes[id];
    if (now === undefined) throw new Error(`There is no node ${id}.`);
    return now.status === "up"
      ? { id: nodeId(id), up: true, state: now.memory, disk: now.disk, timers: now.timers }
      : { id: nodeId(id), up: false, state: null, disk: now.disk, timers: [] };
  });
  return {
    nodes: searchable(nodes),
    node: (id) => {
      const found = nodes.find((other) => other.id === id);
      if (found === undefined) throw new RangeError(`There is no node ${id}; the nodes are ${ids.join(", ")}.`);
      return found;
    },
    messages: searchable(state.network),
    history: state.history,
    partitioned: state.side !== null,
    synchronous: state.timeLeft !== null,
  };
}

/** Every way to divide `ids` into two sides that are not empty, each named by the first node's side. */
function sides(ids: readonly string[]): readonly (readonly string[])[] {
  const [first, ...rest] = ids;
  if (first === undefined) return [];
  const subsets = rest.reduce<readonly (readonly string[])[]>(
    (smaller, id) => [...smaller, ...smaller.map((subset) => [...subset, id])],
    [[]],
  );
  return subsets.filter((subset) => subset.length < rest.length).map((subset) => [first, ...subset]);
}

function sortedByEncoding<T>(items: readonly T[]): T[] {
  const encoded = items.map((item) => ({ item, text: encode(item) }));
  return encoded.sort((a, b) => (a.text < b.text ? -1 : 1)).map(({ item }) => item);
}

/** Sorts messages by sender and then by receiver, in the order of `ids`, and keeps the order within each link. */
function sortedByLink(messages: readonly Envelope<Signature>[], ids: readonly string[]): Envelope<Signature>[] {
  const link = ({ from, to }: Envelope<Signature>): number => ids.indexOf(from) * ids.length + ids.indexOf(to);
  return [...messages].sort((a, b) => link(a) - link(b));
}
