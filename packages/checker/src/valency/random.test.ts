/** Random machines, judged by the paper's definitions without regard to time. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import type { Model } from "../model/model.ts";
import { run } from "../run.ts";
import { assertUntilEnough } from "../testing/enough.ts";

const STATES = 7;
const PROCESSES = ["ada", "bob", "cyn"] as const;

/** By state: the next state for each process's only event, and a decision if there is one. */
interface Machine {
  readonly next: readonly (readonly (number | null)[])[];
  readonly decisions: readonly (readonly string[])[];
  readonly initial: number;
}

/** Mostly the state itself, which is not a step, so that some states lead to few others. */
const target = fc.oneof(fc.nat(STATES - 1), fc.constant(null), fc.constant(null));

const machine: fc.Arbitrary<Machine> = fc.record({
  next: fc.array(fc.array(target, { minLength: 3, maxLength: 3 }), {
    minLength: STATES,
    maxLength: STATES,
  }),
  decisions: fc.array(fc.constantFrom([], [], [], [], ["x"], ["y"]), { minLength: STATES, maxLength: STATES }),
  initial: fc.integer({ min: 1, max: 3 }),
});

function modelOf({ next, decisions, initial }: Machine): Model {
  return model(
    { at: value(0) },
    {
      initial: () => Array.from({ length: initial }, (_, at) => ({ at })),
      actions: (action) => ({
        go: action({ who: PROCESSES }, ({ at }, { who }) => ({ at: next[at]?.[PROCESSES.indexOf(who)] ?? at })),
      }),
      valency: { bivalence: { decisions: ({ at }) => decisions[at] ?? [], process: "who" } },
    },
  );
}

/** The states that can be reached from one, without the events of some process. */
function ahead({ next }: Machine, from: number, without = -1): readonly number[] {
  const found = new Set([from]);
  for (const at of found)
    for (const [process, to] of (next[at] ?? []).entries()) if (process !== without) found.add(to ?? at);
  return [...found];
}

function choices(machine: Machine, from: number, without = -1): number {
  return new Set(ahead(machine, from, without).flatMap((at) => machine.decisions[at] ?? [])).size;
}

function expected(machine: Machine): string {
  const initial = Array.from({ length: machine.initial }, (_, at) => at);
  if (!initial.some((at) => choices(machine, at) > 1)) {
    const all = initial.flatMap((at) => ahead(machine, at)).flatMap((at) => machine.decisions[at] ?? []);
    return new Set(all).size > 1 ? "Lemma 2" : "unreached";
  }
  const bivalent = [...new Set(initial.flatMap((at) => ahead(machine, at)))].filter((at) => choices(machine, at) > 1);
  const isPostponed = (at: number, event: number): boolean =>
    ahead(machine, at, event).some((later) => choices(machine, machine.next[later]?.[event] ?? later) > 1);
  return bivalent.every((at) => PROCESSES.every((_, event) => isPostponed(at, event))) ? "holds" : "Lemma 3";
}

test("the engine judges random machines by the paper's definitions", async () => {
  const seen = new Map<string, number>();
  const property = fc.property(machine, async (machine) => {
    const { properties } = await run(modelOf(machine));
    const result = properties.find(({ kind }) => kind === "valency");
    const valency = result?.valency;
    const found = valency?.lemma === undefined ? (result?.verdict ?? "") : `Lemma ${valency.lemma}`;
    expect(found).toBe(expected(machine));
    seen.set(found, (seen.get(found) ?? 0) + 1);
    const last = result?.trace?.at(-1)?.state["at"];
    if (valency?.silent === undefined) return;
    expect(
      choices(
        machine,
        Number(last),
        PROCESSES.findIndex((name) => name === valency.silent),
      ),
    ).toBe(0);
    seen.set("silent", (seen.get("silent") ?? 0) + 1);
  });
  await assertUntilEnough(property, 600, (samples) => {
    for (const kind of ["holds", "Lemma 2", "Lemma 3", "unreached", "silent"])
      expect(seen.get(kind) ?? 0, kind).toBeGreaterThan(3 * samples);
  });
});
