/**
 * The engine and the naive explorer have no transition for time itself, and both infer where it passes. This compares the engine with
 * a system that infers nothing: its clock ticks.
 */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { forgedMessages } from "../cluster/forged-messages.ts";
import type { NaiveSystem, NaiveTransition } from "../naive/explore.ts";
import { naiveRuns } from "../naive/runs.ts";
import { run } from "../run.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { clear, scriptedCluster, send, set } from "../testing/scripted.ts";
import type { Scripts } from "../testing/scripted.ts";

const LENGTHS: { readonly [timer: string]: number } = { short: 1, long: 2, alarm: 3 };
const NODES = ["bob", "cyn"] as const;
const MESSAGES_MAX = 2;
const STATES_MAX = 400;

type Name = (typeof NODES)[number];
type Node = { readonly isUp: boolean; readonly timers: { [timer: string]: number }; readonly inbox: string[] };
type State = { [name in Name]: Node } & { hasFired: boolean };

interface Nodes {
  readonly scripts: Scripts;
  /** The number of ticks in a length of 1. */
  readonly ticks: number;
  /** The length of cyn's timer `short`. */
  readonly shortOfCyn: number;
  readonly simultaneous: boolean;
}

interface Faults {
  readonly mayCrash: readonly Name[];
  readonly mustRestart: boolean;
  readonly isStrong: boolean;
  readonly forged: readonly { readonly to: Name; readonly type: string }[];
}

const inFlight = (state: State) => state.bob.inbox.length + state.cyn.inbox.length;

/** The state after a change, and after a node has followed its script for an event. */
function after(
  { scripts, ticks, shortOfCyn }: Nodes,
  state: State,
  name: Name,
  event: string,
  change: (next: State) => unknown = () => {},
) {
  const next = structuredClone(state);
  change(next);
  if (!next[name].isUp) return next;
  if (name === "bob" && event === "alarm") next.hasFired = true;
  const lengths = name === "cyn" ? { ...LENGTHS, short: shortOfCyn } : LENGTHS;
  for (const effect of scripts[name]?.[event] ?? []) {
    if (effect.type === "setTimer") next[name].timers[effect.timer] = ticks * (lengths[effect.timer] ?? 0);
    if (effect.type === "clearTimer") delete next[name].timers[effect.timer];
    if (effect.type === "send") next[effect.to as string as Name].inbox.push(effect.message.type);
  }
  return next;
}

function withTimer(state: State, name: Name, timer: string, left: number): State {
  return { ...state, [name]: { ...state[name], timers: { ...state[name].timers, [timer]: left } } };
}

const timersOf = (state: State) =>
  NODES.flatMap((name) => Object.entries(state[name].timers).map(([timer, left]) => ({ name, timer, left })));

/** While no message is in flight, a timer that is due fires; if none is, the clock ticks. Simultaneous timers fire at other times too. */
function clockOf(nodes: Nodes, { isStrong }: Faults, state: State): NaiveTransition<State>[] {
  const due = timersOf(state).filter(({ left }) => left === 0);
  const fired = due.map(({ name, timer }) => ({
    state: after(nodes, state, name, timer, (next) => delete next[name].timers[timer]),
    task: { name: `${name} ${timer}`, isStrong },
  }));
  if (inFlight(state) > 0) return nodes.simultaneous ? fired.map((next) => ({ action: "timeout", ...next })) : [];
  const ticked = timersOf(state).reduce((next, { name, timer, left }) => withTimer(next, name, timer, left - 1), state);
  return (due.length > 0 ? fired : [{ state: ticked }]).map((next) => ({ action: "clock", ...next, takesTime: true }));
}

function eventsOf(nodes: Nodes, faults: Faults, state: State, name: Name): NaiveTransition<State>[] {
  const { isUp, inbox } = state[name];
  const owed = (task: string) => ({ name: `${task} ${name}`, isStrong: false });
  const turn = (next: State) => (next[name] = { isUp: !isUp, timers: {}, inbox: next[name].inbox });
  const arrivals = inbox.slice(0, 1).map((type) => ({
    action: "deliver",
    state: after(nodes, state, name, type, (next) => next[name].inbox.shift()),
    task: owed(type),
  }));
  const lies = faults.forged.filter(({ to }) => to === name);
  const crashOrRestart = {
    action: isUp ? "crash" : "restart",
    state: after(nodes, state, name, "start", turn),
    task: !isUp && faults.mustRestart ? owed("restart") : undefined,
  };
  return [
    ...arrivals,
    ...lies.map(({ type }) => ({ action: "forge", state: after(nodes, state, name, type) })),
    ...(faults.mayCrash.includes(name) ? [crashOrRestart] : []),
  ];
}

function ticking(nodes: Nodes, faults: Faults): NaiveSystem<State, State> {
  const node = (): Node => ({ isUp: true, timers: {}, inbox: [] });
  const blank: State = { bob: node(), cyn: node(), hasFired: false };
  const started = NODES.reduce((state, name) => after(nodes, state, name, "start"), blank);
  // The first timers have any time left.
  const initial = timersOf(started).reduce(
    (states, { name, timer, left }) =>
      states.flatMap((state) => Array.from({ length: left + 1 }, (_, rest) => withTimer(state, name, timer, rest))),
    [started],
  );
  return {
    initial: () => initial,
    successors: (state) =>
      state.hasFired
        ? []
        : [...clockOf(nodes, faults, state), ...NODES.flatMap((name) => eventsOf(nodes, faults, state, name))],
    view: (state) => state,
    properties: { eventually: { fires: (state) => state.hasFired } },
    constraint: (state) => inFlight(state) <= MESSAGES_MAX,
    deadlock: "allowed",
  };
}

function script(timers: readonly string[], other: Name) {
  const effect = fc.constantFrom(
    ...timers.flatMap((timer) => [set(timer), set(timer), clear(timer)]),
    send(other, "m"),
    send(other, "k"),
  );
  const effects = fc.array(effect, { maxLength: 2 });
  const start = fc.array(effect, { maxLength: 1 }).map((more) => [set(timers[0] ?? ""), ...more]);
  return fc.record({ start, short: effects, long: effects, m: effects, k: effects }, { noNullPrototype: true });
}

const cases = fc.record({
  bob: script(["alarm", "short", "long"], "cyn"),
  cyn: script(["short", "long"], "bob"),
  fault: fc.constantFrom<readonly Name[] | "liar">([], ["bob"], ["cyn"], NODES, "liar", "liar"),
  mustRestart: fc.boolean(),
  shortOfCyn: fc.constantFrom(1, 1, 2),
  simultaneous: fc.boolean(),
});

test.each(["weak", "strong"] as const)(
  "a %sly fair timer has to fire just if it has to with a clock that ticks",
  async (timeout) => {
    const isStrong = timeout === "strong";
    const verdicts: boolean[] = [];
    const property = fc.property(cases, async ({ bob, cyn, fault, mustRestart, shortOfCyn, simultaneous }) => {
      const isLiar = fault === "liar";
      const mayCrash = isLiar ? [] : fault;
      const scripts: Scripts = { bob, cyn, ...(isLiar ? { ada: { start: [send("bob", "m")] } } : {}) };
      const subject = scriptedCluster(scripts, {
        synchrony: { timers: LENGTHS, timersAt: { cyn: { short: shortOfCyn } }, simultaneous, since: "start" },
        timeouts: "unlimited",
        faults: isLiar ? { byzantine: ["ada"] } : mayCrash.length > 0 ? { crashRecovery: "unlimited", mayCrash } : {},
        fairness: { timeout, restart: mustRestart ? "weak" : "none" },
        constraint: (s) => s.messages.length <= MESSAGES_MAX,
      });
      const forged = forgedMessages(subject).map(({ to, message }) => ({
        to: to as string as Name,
        type: message.type,
      }));
      const [expected] =
        naiveRuns(
          ticking(
            { scripts, ticks: isStrong ? 2 : 1, shortOfCyn, simultaneous },
            { mayCrash, mustRestart, isStrong, forged },
          ),
          STATES_MAX,
        ) ?? [];
      if (expected === undefined) return;
      const { properties, failure } = await run(subject);
      expect(failure).toBeNull();
      const isViolated = properties[0]?.verdict === "violated";
      expect(isViolated).toBe(expected.verdict === "violated");
      verdicts.push(isViolated);
    });
    await assertUntilEnough(property, 300, (samples) => {
      expect(verdicts.filter((isViolated) => isViolated).length).toBeGreaterThan(30 * samples);
      expect(verdicts.filter((isViolated) => !isViolated).length).toBeGreaterThan(30 * samples);
    });
  },
);
