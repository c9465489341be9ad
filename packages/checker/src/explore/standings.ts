/** The verdict of each property in a single state. */

import { Quiescence } from "../engine/quiescence.ts";
import type { Predicate, System } from "../engine/system.ts";
import type { RefinementPredicate } from "../refinement/predicates.ts";
import { misfitText } from "../refinement/text.ts";
import { enter } from "../trace/trace.ts";
import type { Successor } from "../trace/trace.ts";
import { SpecError } from "../values/purity.ts";
import type { Marks, Standing } from "./messages.ts";

/** Moves the system to the step between two states. Without a state before it, the second one is an initial state. */
function enterStep(system: System, before: Successor | null, after: Successor): void {
  if (before !== null) enter(system, before);
  Object.assign(system.to, { words: after.words, at: 0, length: after.length });
}

/** The properties that a step breaks, and those that hold after it. A property that throws counts as broken. */
export function marksOf(system: System, before: Successor | null, after: Successor): Marks {
  enterStep(system, before, after);
  const broken = [
    ...system.always.filter((predicate) => answerOf(predicate) !== true),
    ...(before === null
      ? system.refines.filter((refinement) => answerOf(beginningOf(refinement)) !== true)
      : [...system.step, ...system.nodeStep, ...system.refines].filter((predicate) => answerOf(predicate) !== true)),
  ];
  const met = system.sometimes.filter((predicate) => answerOf(predicate) === true);
  return { breaks: broken.map(({ name }) => name), meets: met.map(({ name }) => name) };
}

/** Whether a refinement's abstract model begins in the state, as a predicate. */
function beginningOf(refinement: RefinementPredicate): Predicate {
  return { name: refinement.name, test: () => refinement.isBeginning() };
}

/** A predicate's answer, or the error that it threw. */
function answerOf(predicate: Predicate): boolean | string {
  try {
    return predicate.test();
  } catch (error) {
    if (error instanceof SpecError) return error.message;
    throw error;
  }
}

/** The two possible verdicts of a property, each with its text. */
interface Wording {
  readonly yes: readonly [mark: Standing["mark"], text: string];
  readonly no: readonly [mark: Standing["mark"], text: string];
}

const HERE: Wording = { yes: ["good", "holds here"], no: ["bad", "does not hold here"] };
const STEP: Wording = { yes: ["good", "holds for this step"], no: ["bad", "does not hold for this step"] };
const SOMETIMES: Wording = { yes: ["good", "holds here"], no: ["none", "does not hold here"] };
const DECIDED: Wording = { yes: ["none", "a process has decided"], no: ["none", "no process has decided"] };
const REFINES: Wording = {
  yes: ["good", "the abstract model allows this step"],
  no: ["bad", "the abstract model does not allow this step"],
};
const BEGINS: Wording = {
  yes: ["good", "the abstract model begins like this"],
  no: ["bad", "the abstract model does not begin like this"],
};

/**
 * The verdict of each property.
 *
 * @param before the state before this one; null for an initial state
 * @param goesOn whether something can happen next; null if that is not known
 */
export function standingsOf(
  system: System,
  before: Successor | null,
  here: Successor,
  goesOn: boolean | null,
): readonly Standing[] {
  enterStep(system, before, here);
  const isInitial = before === null;
  const standing = (kind: Standing["kind"], predicate: Predicate, wording: Wording): Standing => {
    const { name } = predicate;
    const answer = answerOf(predicate);
    if (typeof answer === "string") return { kind, name, mark: "bad", text: "fails", details: answer };
    const [mark, text] = answer ? wording.yes : wording.no;
    return { kind, name, mark, text, details: "" };
  };
  const noStep = ({ name }: Predicate): Standing => {
    return { kind: "step", name, mark: "none", text: "no step yet", details: "" };
  };
  const ofStep = (predicate: Predicate): Standing =>
    isInitial ? noStep(predicate) : standing("step", predicate, STEP);
  const claims: Standing[] = [
    ...system.always.map((predicate) => standing("always", predicate, HERE)),
    ...system.step.map(ofStep),
    ...system.nodeStep.map((predicate): Standing => ({ ...ofStep(predicate), isOfNode: true })),
    ...system.refines.map((refinement): Standing => {
      const found = isInitial
        ? standing("refines", beginningOf(refinement), BEGINS)
        : standing("refines", refinement, REFINES);
      const isMisfit = found.mark === "bad" && found.details === "";
      return isMisfit ? { ...found, details: misfitText(refinement.misfit(isInitial)) } : found;
    }),
  ];
  const goals = [
    ...system.sometimes.map((predicate) => standing("sometimes", predicate, SOMETIMES)),
    ...system.runs.map((property): Standing => {
      const { kind, name } = property;
      if (property.kind === "valency") {
        return standing(kind, { name, test: () => property.decisions.made() !== 0 }, DECIDED);
      }
      const { when, goal } = property;
      const found = { ...standing(kind, goal, SOMETIMES), name };
      if (when === null || found.mark !== "none") return found;
      const isWaiting = answerOf(when) === true;
      return {
        ...found,
        text: isWaiting ? "its condition holds here, its goal does not" : "its condition does not hold here",
      };
    }),
  ];
  // Properties of quiescent states describe how runs may end.
  if (system.deadlock === "forbidden" && system.quiescent.length === 0) {
    claims.push({ kind: "deadlock", name: "deadlock", ...deadlockStanding(goesOn), details: "" });
  }
  if (system.quiescent.length === 0) return [...claims, ...goals];
  enter(system, here);
  const quiescence = new Quiescence(system);
  const isQuiescent = goesOn !== null && answerOf({ name: "quiescence", test: () => quiescence.isHere() }) === true;
  const quiescent = system.quiescent.map((predicate): Standing => {
    if (isQuiescent) return standing("quiescent", predicate, HERE);
    return {
      kind: "quiescent",
      name: predicate.name,
      mark: "none",
      text: goesOn === null ? "not known here" : "more can happen by itself here",
      details: "",
    };
  });
  return [...claims, ...quiescent, ...goals];
}

function deadlockStanding(goesOn: boolean | null): Pick<Standing, "mark" | "text"> {
  if (goesOn === null) return { mark: "none", text: "not known here" };
  return goesOn
    ? { mark: "good", text: "something can happen here" }
    : { mark: "bad", text: "nothing can happen here" };
}
