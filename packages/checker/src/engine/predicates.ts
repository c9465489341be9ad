import type { Plain } from "@quorate/core";
import { claimsOf } from "../for-all.ts";
import type { Properties } from "../properties.ts";
import type { Valency } from "../valency/claim.ts";
import { DecisionTable } from "../valency/decision-table.ts";
import type { FieldOrders } from "../values/field-orders.ts";
import { givenAtOnce, givenBoolean, show } from "../values/purity.ts";
import type { Cursor } from "./frontier.ts";
import { withoutViews } from "./named.ts";
import type { Recorder } from "./recorder.ts";
import { firstFalse } from "./system.ts";
import type { Decisions, RunProperty, StatePredicate, System } from "./system.ts";
import { Tracked } from "./tracked.ts";
import type { TrackedOptions } from "./tracked.ts";

/** The properties and the constraint of a spec, as cached predicates. */
export interface Predicates {
  readonly always: readonly StatePredicate[];
  readonly step: readonly StatePredicate[];
  readonly sometimes: readonly StatePredicate[];
  readonly quiescent: readonly StatePredicate[];
  readonly runs: readonly RunProperty[];
  readonly constraint: StatePredicate | null;
}

/**
 * Creates the predicates of a spec.
 *
 * @param view creates a view of the state at a cursor for one function
 * @param afterStep what a step property gets as its second state
 */
export function predicatesOf<View>(
  properties: Properties<View>,
  constraint: ((state: View) => boolean) | undefined,
  recorder: Recorder,
  system: Pick<System, "from" | "to" | "describeState">,
  orders: FieldOrders,
  view: (cursor: Cursor, readsWhole: () => boolean) => View,
  afterStep: (before: View, after: View) => View = (_, after) => after,
): Predicates {
  const overState = (kind: string, name: string, holds: (state: View) => boolean): StatePredicate => {
    const reader = `${kind} ${name}`.trim();
    const given = (): string => `the state ${show([system.describeState(system.to)])}`;
    // All claims share one view, since a view has a getter for each slot.
    let running: Tracked<boolean> | null = null;
    const state = view(system.to, () => running?.readsWhole === true);
    const overClaim = (claim: typeof holds): StatePredicate => {
      const call = (): boolean => {
        running = tracked;
        return claim(state);
      };
      const tracked: Tracked<boolean> = trackedBoolean(reader, recorder, call, { given, orders });
      return new TrackedPredicate(name, tracked);
    };
    const claims = claimsOf(holds);
    return claims === null ? overClaim(holds) : new AllClaims(name, claims.map(overClaim));
  };
  const overStep = (name: string, holds: (before: View, after: View) => boolean): StatePredicate => {
    const reader = `step property ${name}`;
    const given = (): string => `the states ${show([system.from, system.to].map((at) => system.describeState(at)))}`;
    const before = view(system.from, () => tracked.readsWhole);
    const after = afterStep(
      before,
      view(system.to, () => tracked.readsWhole),
    );
    const tracked: Tracked<boolean> = trackedBoolean(reader, recorder, () => holds(before, after), { given, orders });
    return new TrackedPredicate(name, tracked);
  };
  const overDecisions = (name: string, { decisions, process }: Valency<View>): Decisions => {
    const reader = `valency property ${name}`;
    const given = (): string => `the state ${show([system.describeState(system.to)])}`;
    const table = new DecisionTable();
    const state = view(system.to, () => tracked.readsWhole);
    const call = (): readonly Plain[] => checkedList(givenAtOnce(decisions(state)));
    const tracked: Tracked<readonly Plain[], number> = new Tracked(
      reader,
      recorder,
      call,
      (made) => table.bitsOf(made),
      { given, orders },
    );
    return {
      values: table.values,
      process: process ?? null,
      readParts: () => tracked.parts,
      made: () => tracked.evaluate(),
    };
  };
  const entries = <T>(record: { readonly [name: string]: T } | undefined): [string, T][] =>
    Object.entries(record ?? {});
  return {
    always: entries(properties.always).map(([name, holds]) => overState("always property", name, holds)),
    step: entries(properties.step).map(([name, holds]) => overStep(name, holds)),
    sometimes: entries(properties.sometimes).map(([name, holds]) => overState("sometimes property", name, holds)),
    quiescent: entries(properties.quiescent).map(([name, holds]) => overState("quiescent property", name, holds)),
    runs: [
      ...entries(properties.eventually).map(([name, holds]): RunProperty => {
        return { name, kind: "eventually", when: null, goal: overState("eventually property", name, holds) };
      }),
      ...entries(properties.leadsTo).map(([name, [condition, holds]]): RunProperty => {
        const when = overState("the condition of leadsTo property", name, condition);
        return { name, kind: "leadsTo", when, goal: overState("the goal of leadsTo property", name, holds) };
      }),
      ...entries(properties.alwaysPossible).map(([name, holds]): RunProperty => {
        return { name, kind: "alwaysPossible", when: null, goal: overState("alwaysPossible property", name, holds) };
      }),
      ...entries(properties.valency).map(([name, claim]): RunProperty => {
        return { name, kind: "valency", decisions: overDecisions(name, claim) };
      }),
    ],
    constraint: constraint === undefined ? null : overState("the constraint", "", constraint),
  };
}

/** A class, since V8 is slow with objects that have getters of their own. */
class TrackedPredicate implements StatePredicate {
  readonly name: string;
  readonly #tracked: Tracked<boolean>;

  constructor(name: string, tracked: Tracked<boolean>) {
    this.name = name;
    this.#tracked = tracked;
  }

  test(): boolean {
    return this.#tracked.evaluate();
  }

  get parts(): number {
    return this.#tracked.parts;
  }
}

/** A predicate that `forAll` has made. */
class AllClaims implements StatePredicate {
  readonly name: string;
  readonly #claims: readonly StatePredicate[];

  constructor(name: string, claims: readonly StatePredicate[]) {
    this.name = name;
    this.#claims = claims;
  }

  test(): boolean {
    return firstFalse(this.#claims) === null;
  }

  get parts(): number {
    let parts = 0;
    for (let index = 0; index < this.#claims.length; index++) parts |= (this.#claims[index] as StatePredicate).parts;
    return parts;
  }
}

/** The decisions, without parts that read the state. */
function checkedList(decisions: readonly Plain[]): readonly Plain[] {
  const found = (decisions as unknown) === null ? "null" : typeof decisions;
  if (!Array.isArray(decisions)) throw new TypeError(`it returned ${found} instead of a list`);
  return withoutViews(decisions) as readonly Plain[];
}

function trackedBoolean(
  reader: string,
  recorder: Recorder,
  call: () => unknown,
  options: TrackedOptions,
): Tracked<boolean> {
  const checked = (): boolean => givenBoolean(call());
  return new Tracked(reader, recorder, checked, (result) => result, options);
}
