/** Random models whose two keys are interchangeable: the same tables, but every term reads the keys in the same way. */

import type * as fc from "fast-check";
import type { Model } from "../model/model.ts";
import { modelOf, randomModel } from "./random-model.ts";
import type { Assignment, ModelTable, Term } from "./random-model.ts";

/** @param hasKey whether the term is one of an action, which has a key as its parameter */
function withoutKeys(term: Term, hasKey: boolean): Term {
  const inside = (part: Term): Term => withoutKeys(part, hasKey);
  if ("sum" in term) return { sum: [inside(term.sum[0]), inside(term.sum[1])] };
  if ("if" in term) return { if: inside(term.if), holds: inside(term.holds), else: inside(term.else) };
  if (term.read === "f" || term.read === "fAtParameter") return { ...term, read: hasKey ? "fAtParameter" : "fAll" };
  return term.read === "readInsideTwice" ? { ...term, read: "readInside" } : term;
}

function inAction(term: Term): Term {
  return withoutKeys(term, true);
}

function assignmentOf(assignment: Assignment): Assignment {
  switch (assignment.to) {
    case "s":
    case "t": {
      const { add, remove } = assignment;
      const part = (term: Term | null): Term | null => (term === null ? null : inAction(term));
      return { to: assignment.to, add: part(add), remove: part(remove) };
    }
    case "f":
      return { to: "fAtParameter", term: inAction(assignment.term) };
    case "x":
    case "y":
    case "yTrail":
    case "fAtParameter":
      return { to: assignment.to, term: inAction(assignment.term) };
  }
}

function symmetricTable(table: ModelTable): ModelTable {
  const claims = <T extends { readonly term: Term }>(list: readonly T[]): readonly T[] =>
    list.map((one) => ({ ...one, term: withoutKeys(one.term, false) }));
  return {
    ...table,
    initial: null,
    actions: table.actions.map(({ domains, guard, ways }) => ({
      domains: domains === "none" ? "key" : domains,
      guard: { ...guard, term: inAction(guard.term) },
      ways: ways.map((way) => way.map(assignmentOf)),
    })),
    always: claims(table.always),
    step: table.step.map((one) => ({
      ...one,
      before: withoutKeys(one.before, false),
      after: withoutKeys(one.after, false),
    })),
    sometimes: claims(table.sometimes),
    quiescent: claims(table.quiescent),
    refines: table.refines.map((one) => ({ ...one, x: withoutKeys(one.x, false), s: withoutKeys(one.s, false) })),
    constraint:
      table.constraint === null ? null : { ...table.constraint, term: withoutKeys(table.constraint.term, false) },
  };
}

/** A model, and the table from which it was built. */
export const symmetricModel: fc.Arbitrary<{ readonly table: ModelTable; readonly subject: () => Model }> =
  randomModel.map(({ table }) => ({ table: symmetricTable(table), subject: () => modelOf(symmetricTable(table)) }));
