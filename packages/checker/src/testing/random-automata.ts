/** Random clusters in which most events do nothing, so that there is much to reduce, and few ways lead to each state. */

import * as fc from "fast-check";
import type { Effect } from "@quorate/core";
import type { NodeEvent } from "../cluster/cluster.ts";
import { lateClient, nameOf } from "./automaton.ts";
import type { Automata, AutomataOptions, Automaton } from "./automaton.ts";
import { clear, send, set } from "./scripted.ts";

const STATES = ["new", "left", "right", "KEPT"];
/** A message is only answered by later ones of this list, so that their number has a limit. */
const MESSAGES = ["ask", "tell", "thank"];
const EVENTS = ["start", "go", "stay", "tick", ...MESSAGES];

function effectsAfter(
  event: string,
  receivers: readonly (readonly string[])[],
): fc.Arbitrary<readonly Effect<Automaton>[]> {
  const types = MESSAGES.slice(MESSAGES.indexOf(event) + 1);
  const sends = types.flatMap((type) => receivers.map((all) => all.map((to) => send(to, type))));
  const one = fc.constantFrom<readonly Effect<Automaton>[]>([], [set("tick")], [clear("tick")], ...sends);
  return fc.array(one, { maxLength: 2 }).map((lists) => lists.flat());
}

function tableFor(receivers: readonly (readonly string[])[]): fc.Arbitrary<Automaton["config"]> {
  const row = fc
    .tuple(fc.constantFrom("new", ...STATES), fc.constantFrom(...EVENTS))
    .chain(([now, event]) =>
      fc
        .tuple(fc.constantFrom(now, now, ...STATES), effectsAfter(event, receivers))
        .map(([next, effects]) => [`${now} ${event}`, [next, ...effects]] as const),
    );
  return fc.array(row, { minLength: 8, maxLength: 20, size: "max" }).map((rows) => Object.fromEntries(rows));
}

const unlike = tableFor([["ada"], ["bob"], ["cyn"]]);
const alike = tableFor([["ada"], ["bob", "cyn"]]);

export interface RandomAutomata {
  readonly tables: Automata;
  readonly options: AutomataOptions;
}

/** The history has the last two of these events. */
function observersOf(heard: readonly string[]): NonNullable<AutomataOptions["observers"]> {
  const observe = (seen: number, event: NodeEvent<Automaton>): number => {
    const at = heard.indexOf(event.type === "input" ? `${nameOf(event.input)} ${event.state.volatile}` : event.type);
    return at === -1 ? seen : (seen % 10) * 10 + at + 1;
  };
  return { seen: { initial: 0, observe } };
}

const inputs = EVENTS.slice(1).flatMap((event) => STATES.map((state) => `${event} ${state}`));

/** In some of them, bob and cyn are interchangeable. They have no properties. */
export const randomAutomata: fc.Arbitrary<RandomAutomata> = fc.noBias(
  fc
    .record({
      tables: fc.oneof(
        { weight: 3, arbitrary: fc.record({ ada: unlike, bob: unlike, cyn: unlike }) },
        { weight: 1, arbitrary: fc.tuple(alike, alike).map(([ada, bob]) => ({ ada, bob, cyn: bob })) },
      ),
      heard: fc.shuffledSubarray(["crash", "start", ...inputs], { minLength: 2, maxLength: 6 }),
      faults: fc.constantFrom(
        {},
        {},
        { crashRecovery: 1 },
        { crashRecovery: 2 },
        { crashStop: 1 },
        { crashRecovery: 1, partitions: 1 },
      ),
      network: fc.constantFrom<NonNullable<AutomataOptions["network"]>>(
        {},
        {},
        {},
        { loss: 1 },
        { duplication: 1 },
        { duplication: "unlimited" },
      ),
      persistence: fc.constantFrom("synchronous", "synchronous", "synchronous", "asynchronous"),
      timeouts: fc.constantFrom(1, 2),
      asked: fc.constantFrom("ada", "bob"),
    })
    .map(({ tables, heard, asked, ...rest }) => {
      const isSymmetric = tables.bob === tables.cyn;
      const early = { ...lateClient(isSymmetric ? "ada" : asked, []), requests: [{ type: "stay" }] };
      const clients = { early, late: lateClient("ada", ["go"]) };
      const symmetry = isSymmetric ? { symmetry: { interchangeable: [["bob", "cyn"]] } } : {};
      return { tables, options: { ...rest, clients, observers: observersOf(heard), ...symmetry } };
    }),
);
