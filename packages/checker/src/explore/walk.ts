/** Follows paths through a state space, and describes each state with all that can happen next. */

import { errorText } from "@quorate/core/words";
import { constraintName } from "../cluster/unwritten-max.ts";
import { diagramOf } from "../diagram/from-trace.ts";
import type { Diagram } from "../diagram/diagram.ts";
import type { ActionDescription, StateDescription, System } from "../engine/system.ts";
import { dropText } from "../trace/dropped.ts";
import { actionParts, changeLines, initialLines } from "../trace/text.ts";
import { collected, enter } from "../trace/trace.ts";
import { SubjectError } from "../subject-error.ts";
import type { Successor, Trace } from "../trace/trace.ts";
import { encode } from "../values/encode.ts";
import type { ActionView, ChangeLine, Marks, NextStep, PathStep, Place, PlaceRequest } from "./messages.ts";
import { sectionsOf } from "./sections.ts";
import { marksOf, standingsOf } from "./standings.ts";
import { actionIn, distinctNames, hashOf, stepName } from "./step-names.ts";

/** The page lists at most so many steps, and previews at most so many. */
const NEXT_MAX = 2_000;
const PREVIEWS_MAX = 250;
/** The changes that a preview shows. */
const CHANGES_SHOWN = 4;

/** A step that is possible, or was taken. */
interface Option {
  readonly id: string;
  /** Null for an initial state. */
  readonly action: ActionDescription | null;
  readonly found: Successor;
}

interface Options {
  readonly options: readonly Option[];
  /** Why more may be possible than these, or why nothing is; otherwise empty. */
  readonly obstacle: string;
}

/** A state of the last path. */
interface Stop extends Option, Marks {
  readonly state: StateDescription;
}

export class Walk {
  readonly #system: System;
  readonly #isCluster: boolean;
  readonly #beginnings: Options;
  /** The states of the last path, since the next one usually begins with them. */
  #stops: Stop[] = [];
  /** The drawing of the last path; null if it has to be made. */
  #diagram: Diagram | null = null;

  constructor(system: System, isCluster: boolean) {
    this.#system = system;
    this.#isCluster = isCluster;
    this.#beginnings = this.#optionsAfter(null);
  }

  /** Why there is no state to begin with; empty if there is one. */
  get fault(): string {
    const { options, obstacle } = this.#beginnings;
    return options.length > 0 ? "" : obstacle || "there is no initial state";
  }

  /** The state that the page asks for. If a step of the path is not possible, the path ends before it. */
  place({ steps, at }: PlaceRequest): Place {
    const missing = this.#follow(steps);
    const stops = this.#stops;
    const shown = Math.max(Math.min(at ?? stops.length, stops.length), Math.min(1, stops.length));
    const here = stops[shown - 1] ?? null;
    const { options, obstacle } = this.#optionsAfter(here);
    const goesOn = options.length > 0 || (obstacle === "" ? false : null);
    this.#diagram ??= diagramOf(stops);
    return {
      steps: stops.map((stop, index) => pathStepOf(stop, stops[index - 1] ?? null)),
      diagram: this.#diagram,
      at: shown,
      state: here === null ? null : this.#stateView(stops[shown - 2] ?? null, here, goesOn),
      next: options.slice(0, NEXT_MAX).map((option, index) => this.#nextStep(here, option, index < PREVIEWS_MAX)),
      more: Math.max(0, options.length - NEXT_MAX),
      missing,
      obstacle,
    };
  }

  /** The names of a trace's steps. They end early if the trace does not belong to this state space. */
  stepsOf(trace: Trace): readonly string[] {
    this.#stops = [];
    for (const { action, state } of trace) {
      const due = [encode(action === null ? null : { ...action }), encode(state)];
      const option = this.#optionsAfter(this.#stops.at(-1) ?? null).options.find(
        (other) =>
          encode(other.action === null ? null : { ...other.action }) === due[0] &&
          encode(this.#system.describeState(other.found)) === due[1],
      );
      if (option === undefined) break;
      this.#stops.push({ ...option, state, breaks: [], meets: [] });
    }
    const names = this.#stops.map(({ id }) => id).filter((id) => id !== "");
    // These stops lack their marks.
    this.#stops = [];
    this.#diagram = null;
    return names;
  }

  /** Follows a path as far as possible. @returns why it ends early, or an empty text */
  #follow(steps: readonly string[]): string {
    const [first, ...others] = this.#beginnings.options;
    const isOnlyOne = first !== undefined && others.length === 0;
    const names = isOnlyOne ? ["", ...steps] : steps;
    const differs = names.findIndex((name, index) => this.#stops[index]?.id !== name);
    if (differs >= 0 || names.length !== this.#stops.length) this.#diagram = null;
    this.#stops.length = differs < 0 ? Math.min(names.length, this.#stops.length) : differs;
    for (const name of names.slice(this.#stops.length)) {
      const before = this.#stops.at(-1) ?? null;
      const { options, obstacle } = before === null ? this.#beginnings : this.#optionsAfter(before);
      const option = options.find(({ id }) => id === name);
      if (option === undefined) {
        const number = this.#stops.length + 1;
        const what = `Step ${number}, ${actionIn(name)}, is not possible with the code as it is now`;
        return `${what}. The path ends before it.${obstacle === "" ? "" : ` ${obstacle}`}`;
      }
      const marks = marksOf(this.#system, before?.found ?? null, option.found);
      this.#stops.push({ ...option, ...marks, state: this.#system.describeState(option.found) });
    }
    return "";
  }

  /** All that can happen in a state; without one, the initial states. */
  #optionsAfter(here: Option | null): Options {
    const system = this.#system;
    const obstacles: string[] = [];
    const successors = collected((sink) => {
      try {
        if (here === null) system.initial(sink);
        else if (this.#isExcluded(here))
          obstacles.push(`The ${constraintName(system)} excludes this state: the search ends here.`);
        else system.successors(sink);
      } catch (error) {
        if (here === null && error instanceof SubjectError && error.isUnusable) throw error;
        // The steps found before are still possible.
        obstacles.push(errorText(error));
      }
    });
    const actions = successors.map(({ action, detail }) =>
      here === null ? null : system.describeAction(action, detail),
    );
    const names = successors.map((found, index) => {
      const action = actions[index] ?? null;
      if (action !== null) return stepName(action.name, action.details);
      return successors.length === 1 ? "" : stepName("start", system.describeState(found));
    });
    const ids = distinctNames(names);
    const options = successors.map((found, index) => ({ id: ids[index] ?? "", action: actions[index] ?? null, found }));
    return { options, obstacle: obstacles.join() };
  }

  /** Moves the system to a state, and returns whether the constraint excludes it. */
  #isExcluded({ found }: Option): boolean {
    enter(this.#system, found);
    Object.assign(this.#system.to, { words: found.words, at: 0, length: found.length });
    return this.#system.constraint?.test() === false;
  }

  #stateView(before: Stop | null, here: Stop, goesOn: boolean | null): NonNullable<Place["state"]> {
    const { state } = here;
    return {
      hash: hashOf(state),
      changes: before === null ? [] : linesOf(before.state, state),
      sections: sectionsOf(before?.state ?? null, state, this.#isCluster),
      standings: standingsOf(this.#system, before?.found ?? null, here.found, goesOn),
    };
  }

  /** @param isPreviewed whether to compute what the step would change */
  #nextStep(here: Stop | null, option: Option, isPreviewed: boolean): NextStep {
    const { id, found } = option;
    const action = actionViewOf(option.action, here);
    if (!isPreviewed) return { id, action, breaks: [], meets: [], changes: [], changesCount: null };
    const marks = newsOf(marksOf(this.#system, here?.found ?? null, found), here);
    const lines = linesOf(here?.state ?? null, this.#system.describeState(found));
    // The action names the message that leaves the network.
    const changes = lines.filter(([name, text]) => !(this.#isCluster && name === "network" && text.startsWith("- ")));
    const changesCount = changes.length === 0 && lines.length > 0 ? null : changes.length;
    return { id, action, ...marks, changes: changes.slice(0, CHANGES_SHOWN), changesCount };
  }
}

function pathStepOf({ id, action, ...marks }: Stop, before: Stop | null): PathStep {
  return { id, action: actionViewOf(action, before), ...newsOf(marks, before) };
}

function actionViewOf(action: ActionDescription | null, before: Stop | null): ActionView | null {
  if (action === null) return null;
  const drop = dropText(action, before?.state ?? null);
  return { ...actionParts(action), ...(drop === "" ? {} : { drop }) };
}

/** The verdicts that a step changes: the others were the same before it. */
function newsOf({ breaks, meets }: Marks, before: Marks | null): Marks {
  return {
    breaks: breaks.filter((name) => before?.breaks.includes(name) !== true),
    meets: meets.filter((name) => before?.meets.includes(name) !== true),
  };
}

function linesOf(before: StateDescription | null, after: StateDescription): readonly ChangeLine[] {
  return before === null ? initialLines(after) : changeLines(before, after);
}
