/** Tells a user how names differ that are declared as interchangeable. */

import type { Cursor } from "../engine/frontier.ts";
import type { ActionDescription, StateDescription, System } from "../engine/system.ts";
import { actionText, stepText } from "../trace/text.ts";
import { enter, successorsOf } from "../trace/trace.ts";
import type { Successor } from "../trace/trace.ts";
import { didYouMean } from "@quorate/core/words";
import { isEqual } from "../values/equal.ts";
import { AsymmetryError } from "./asymmetry-error.ts";
import type { Images } from "./images.ts";
import { Orbits } from "./orbits.ts";
import type { Permutation } from "./renaming.ts";

const ADVICE =
  "A name is exchanged where it is a whole text or the name of a field. Lists that are sets, and so have no order of their own, " +
  "are named in symmetry.sets.";

const UNCHANGED =
  "This is the same step, with the names as before. Is one of them also the name of a field that has to stay?";

/** The exchanged names, as in `n1 -> n2, n2 -> n1`. */
export function namesText(names: Permutation): string {
  return [...names].map(([name, next]) => `${name} -> ${next}`).join(", ");
}

/** The error for a property that holds in a state and not in its twin, or the other way round. */
export function explainProperty(
  name: string,
  holds: boolean,
  names: Permutation,
  [state, twin]: readonly [StateDescription, StateDescription],
): AsymmetryError {
  const text = (of: StateDescription): string => indented(stepText([{ action: null, state: of }], 0));
  return new AsymmetryError(
    `${name} ${holds ? "holds" : "does not hold"} in a state, and ${holds ? "does not hold" : "holds"} after names are exchanged ` +
      `that symmetry declares as interchangeable (${namesText(names)}).\nThe state:\n${text(state)}\nWith exchanged names:\n` +
      `${text(twin)}`,
  );
}

/** The error for a state whose twin has another successor. */
export function explainStep(
  system: System,
  images: Images,
  twins: readonly Cursor[],
  permutation: number,
): AsymmetryError {
  const names = images.places.permutations.all[permutation] as Permutation;
  const own = stepsFrom(system, images, twins[0] as Cursor, permutation);
  const others = stepsFrom(system, images, twins[permutation] as Cursor, 0);
  const keysOf = (steps: readonly Step[]): ReadonlySet<string> => new Set(steps.map(({ key }) => key));
  const missing = own.find(({ key }) => !keysOf(others).has(key));
  const added = others.find(({ key }) => !keysOf(own).has(key));
  const due = missing === undefined ? null : images.places.renamedAction(missing.action, names);
  const counterpart = others.find(({ action }) => isEqual(action, due)) ?? added;
  const named = [missing, added].find(
    (step) => step !== undefined && images.places.renamedAction(step.action, names).name !== step.action.name,
  );
  if (named !== undefined) return explainActionName(named.action, names);
  const told = [
    ...(missing === undefined ? [] : [`In this state:\n${indented(missing.text)}`]),
    counterpart === undefined
      ? `With exchanged names, ${due === null ? "one of its steps" : actionText(due)} is not possible.`
      : `With exchanged names:\n${indented(counterpart.text)}`,
    ...(missing !== undefined && missing.text === counterpart?.text ? [UNCHANGED] : []),
  ];
  return new AsymmetryError(
    `symmetry declares names as interchangeable, but they are not (${namesText(names)}).\n${told.join("\n")}\n${ADVICE}` +
      adviceOnSets(images.places.sets, [...own, ...others]),
  );
}

/** The error for an action that would become another one. Actions are counted by name, and each orbit is expanded only once. */
function explainActionName({ name }: ActionDescription, names: Permutation): AsymmetryError {
  return new AsymmetryError(
    `symmetry can't exchange these names (${namesText(names)}), since the action ${name} is named after one of them. ` +
      "The names of timers and the types of messages and requests are never interchangeable. " +
      "Give them other names, or take these out of symmetry.interchangeable.",
  );
}

/** Names a declared set that is in none of the states: it may be misspelt, and the true one is then taken for a sequence. */
function adviceOnSets(sets: readonly string[], steps: readonly Step[]): string {
  const lists = new Set<string>();
  for (const { state } of steps) for (const [name, value] of Object.entries(state)) noteLists(value, name, lists);
  const unknown = sets.find((name) => !lists.has(name));
  return unknown === undefined ? "" : ` No list here is called ${unknown}.${didYouMean(unknown, [...lists])}`;
}

function noteLists(value: unknown, name: string, lists: Set<string>): void {
  if (typeof value !== "object" || value === null) return;
  // A description names a history or a node by its path.
  if (Array.isArray(value)) lists.add(name.slice(name.lastIndexOf(".") + 1));
  for (const [field, part] of Object.entries(value)) noteLists(part, field, lists);
}

interface Step {
  readonly action: ActionDescription;
  /** The fingerprints of its subject and of the state to which it leads, after a permutation. */
  readonly key: string;
  readonly text: string;
  /** The state to which it leads. */
  readonly state: StateDescription;
}

function stepsFrom(system: System, images: Images, state: Cursor, permutation: number): readonly Step[] {
  const orbits = new Orbits(images);
  const found: Successor = { ...state, lo: 0, hi: 0, action: 0, detail: 0 };
  enter(system, found);
  const before = { action: null, state: system.describeState(found) };
  return successorsOf(system, false).map((successor) => {
    const action = system.describeAction(successor.action, successor.detail);
    orbits.begin(successor);
    const mark = images.markOf(images.places.subjectOf(found, successor.action, successor.detail), permutation);
    const key = `${action.name} ${mark} ${orbits.sumsLo[permutation]} ${orbits.sumsHi[permutation]}`;
    const state = system.describeState(successor);
    const text = stepText([before, { action, state }], 1);
    return { action, key, text: text.replace(/^2\. /, ""), state };
  });
}

function indented(text: string): string {
  return text.replace(/^/gm, "  ");
}
