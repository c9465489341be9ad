/**
 * Exchanges names in the records in which the checker keeps a cluster. Only what comes from the spec gets other names: a node may be
 * called `left`, `to` or `down`, as the fields and texts of these records are.
 */

import type { Effect, Signature } from "@quorate/core";
import type { Conditions, TimeLeft } from "../cluster/budgets.ts";
import type { Envelope } from "../cluster/cluster.ts";
import type { Happening, Local } from "../cluster/local.ts";
import { renamed } from "./renaming.ts";
import type { Permutation } from "./renaming.ts";

export function renamedLocal(local: Local, names: Permutation): Local {
  if (local.status !== "up") return { ...local, disk: renamed(local.disk, names) };
  const { memory, timers, behind } = local;
  return {
    ...local,
    memory: renamedContents(memory, names),
    timers: renamed(timers, names).toSorted(),
    behind: behind && {
      disk: renamed(behind.disk, names),
      unwritten: behind.unwritten.map(({ durable, effects }) => ({
        durable: renamed(durable, names),
        effects: effects.map((effect) => renamedEffect(effect, names)),
      })),
    },
  };
}

function renamedEffect(effect: Effect<Signature>, names: Permutation): Effect<Signature> {
  switch (effect.type) {
    case "send":
      return { ...effect, to: renamed(effect.to, names), message: renamed(effect.message, names) };
    case "output":
      return { ...effect, output: renamed(effect.output, names) };
    case "setTimer":
    case "clearTimer":
      return { ...effect, timer: renamed(effect.timer, names) };
  }
}

export function renamedEnvelope(envelope: Envelope<Signature>, names: Permutation): Envelope<Signature> {
  return renamedContents(envelope, names);
}

export function renamedHappening(happening: Happening, names: Permutation): Happening {
  return { ...renamedContents(happening, names), type: happening.type } as Happening;
}

/** The budgets that are left. A timer's own budget moves to the timer that gets its name. */
export function renamedBudgets(left: Conditions["left"], names: Permutation): Conditions["left"] {
  // The fields keep their order.
  return {
    ...left,
    ...Object.fromEntries(Object.entries(left).map(([name, rest]) => [renamedTitle(name, names), rest])),
  };
}

export function renamedTimeLeft(timeLeft: TimeLeft, names: Permutation): TimeLeft {
  const ofNodes = Object.entries(timeLeft).map(([node, timers]) => {
    const times = Object.entries(timers).map(([timer, time]) => [renamed(timer, names), time] as const);
    return [renamed(node, names), Object.fromEntries(times)] as const;
  });
  return Object.fromEntries(ofNodes);
}

/** The name of an action or a budget: a word of the checker, and perhaps a timer or a type of the spec, as in `timeout retry`. */
export function renamedTitle(title: string, names: Permutation): string {
  const at = title.indexOf(" ") + 1;
  return at === 0 ? title : title.slice(0, at) + renamed(title.slice(at), names);
}

/** A record with other names in the contents of its fields. The fields keep their names. */
export function renamedContents<T extends object>(record: T, names: Permutation): T {
  return Object.fromEntries(Object.entries(record).map(([field, content]) => [field, renamed(content, names)])) as T;
}
