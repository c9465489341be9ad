/** Replays a saved trace, action by action. */

import { constraintName } from "../cluster/unwritten-max.ts";
import { Quiescence } from "../engine/quiescence.ts";
import type { Predicate, System } from "../engine/system.ts";
import { judgeInRun } from "../liveness/replay.ts";
import type { InTime } from "../liveness/replay.ts";
import { isAboutRuns } from "../properties.ts";
import type { Misfit } from "../refinement/abstract-model.ts";
import { encode } from "../values/encode.ts";
import { laterEnd } from "./later-end.ts";
import { actionText } from "./text.ts";
import { enter, successorsOf } from "./trace.ts";
import type { Successor, Trace, TraceStep } from "./trace.ts";

export type ReplayResult =
  /** `isEndUnjudged`: the run of a `quiescent` property now goes on, and could not be followed to all its ends. */
  | { readonly verdict: "holds"; readonly trace: Trace; readonly isEndUnjudged?: true }
  /** `misfit`: for a refinement, the last step as the abstract model sees it. */
  | { readonly verdict: "violated"; readonly trace: Trace; readonly misfit?: Misfit }
  /** The system can't follow the trace: an action is impossible or leads elsewhere, or the property does not exist or says nothing. */
  | { readonly verdict: "diverged"; readonly trace: Trace; readonly reason: string; readonly isClaimed: boolean };

type Claim = { readonly property: string; readonly kind: string };

/**
 * Follows `trace` through `system`, and checks whether `property` still breaks. The trace of a violation ends where it first does,
 * which for a `quiescent` property may be after further steps.
 *
 * @param isWholeRun false for the beginning of a longer trace, which is not followed further
 */
export function replay(
  system: System,
  trace: Trace,
  property: Claim,
  inTime: InTime = (work) => work(),
  isWholeRun = true,
): ReplayResult {
  if (!isClaimed(system, property)) {
    return { verdict: "diverged", trace: [], reason: `there is no property ${property.property}.`, isClaimed: false };
  }
  const { states, reason } = inTime(() => followAll(system, trace, property));
  const followed = trace.slice(0, states.length).map(({ action, state }) => ({ action, state }));
  if (reason !== null) return { verdict: "diverged", trace: followed, reason, isClaimed: true };
  const run = system.runs.find(({ name, kind }) => name === property.property && kind === property.kind);
  if (run === undefined) {
    const result = inTime(() => judgeEach(system, property, states, followed));
    const last = states.at(-1);
    const mayGoOn = isWholeRun && property.kind === "quiescent" && result.verdict === "holds";
    return mayGoOn && last !== undefined ? judgeLaterEnd(system, property, last, followed, inTime) : result;
  }
  const verdict = judgeInRun(system, run, states, inTime);
  if (verdict !== "unreached") return { verdict, trace: followed };
  return {
    verdict: "diverged",
    trace: followed,
    reason:
      run.kind === "valency"
        ? "there are no two decisions to choose from."
        : "no run goes on from its end to the goal within the model's bounds.",
    isClaimed: true,
  };
}

/** The kinds of properties that a search also checks in a state that the constraint excludes, or on the way to it. */
const CHECKED_BEYOND: ReadonlySet<string> = new Set(["always", "step", "refines"]);

/** The states of the trace as far as the system can follow it, and the reason if that is not to its end. */
function followAll(
  system: System,
  trace: Trace,
  { kind }: Claim,
): { readonly states: readonly Successor[]; readonly reason: string | null } {
  const states: Successor[] = [];
  for (const [index, step] of trace.entries()) {
    const found = follow(system, step, index === 0);
    if (typeof found === "string") return { states, reason: `step ${index + 1}, ${found}` };
    states.push(found);
    const isLast = index === trace.length - 1;
    Object.assign(system.to, { words: found.words, at: 0, length: found.length });
    if (!(isLast && CHECKED_BEYOND.has(kind)) && system.constraint?.test() === false) {
      return { states, reason: `the ${constraintName(system)} now excludes state ${index + 1}.` };
    }
    enter(system, found);
  }
  return { states, reason: null };
}

/** Judges each state or step, since an edit may make a property break before the end and hold there. */
function judgeEach(system: System, claim: Claim, states: readonly Successor[], trace: Trace): ReplayResult {
  const { property, kind } = claim;
  for (const [index, state] of states.entries()) {
    const isInitial = index === 0;
    const isOfStep = !isInitial && (kind === "step" || kind === "refines");
    enter(system, isOfStep ? (states[index - 1] as Successor) : state);
    Object.assign(system.to, { words: state.words, at: 0, length: state.length });
    if (kind === "refines") {
      const broken = system.refines.find((refinement) => {
        return refinement.name === property && !(isInitial ? refinement.isBeginning() : refinement.test());
      });
      if (broken === undefined) continue;
      return { verdict: "violated", trace: trace.slice(0, index + 1), misfit: broken.misfit(isInitial) };
    }
    // The initial state is not a step.
    if (kind === "step" && isInitial) continue;
    if (breaks(system, claim)) return { verdict: "violated", trace: trace.slice(0, index + 1) };
  }
  return { verdict: "holds", trace };
}

/** For a `quiescent` property that holds all along a trace, perhaps only since the run no longer ends there. */
function judgeLaterEnd(system: System, claim: Claim, last: Successor, trace: Trace, inTime: InTime): ReplayResult {
  const more = laterEnd(system, last, () => breaks(system, claim), inTime);
  if (more === "unjudged") return { verdict: "holds", trace, isEndUnjudged: true };
  return more === null ? { verdict: "holds", trace } : { verdict: "violated", trace: [...trace, ...more] };
}

/** Whether the system still has the property, by its name and kind. */
export function isClaimed(system: System, { property, kind }: Claim): boolean {
  if (kind === "deadlock") return system.deadlock === "forbidden";
  if (isAboutRuns(kind)) return system.runs.some((run) => run.name === property && run.kind === kind);
  return predicatesOf(system, kind).some(({ name }) => name === property);
}

/** The successor that `step` describes, or the reason why there is none. */
function follow(system: System, { action, state }: TraceStep, initial: boolean): Successor | string {
  const successors = successorsOf(system, initial);
  const description = action === null ? null : encode(action);
  const taken = successors.filter(
    (successor) => initial || encode(system.describeAction(successor.action, successor.detail)) === description,
  );
  const what = action === null ? "the initial state" : actionText(action);
  if (taken.length === 0) return `${what}, is not possible.`;
  const same = taken.find((successor) => encode(system.describeState(successor)) === encode(state));
  return same ?? `${what}, now leads to another state.`;
}

function breaks(system: System, { property, kind }: Claim): boolean {
  // As in a search, `quiescent` properties decide whether a state without successors is a proper end.
  if (kind === "deadlock") {
    if (successorsOf(system, false).length > 0) return false;
    const quiescence = new Quiescence(system);
    return system.quiescent.length === 0 || (quiescence.isHere() && quiescence.firstBroken() !== null);
  }
  if (kind === "quiescent" && !new Quiescence(system).isHere()) return false;
  // A step property and a property of node steps may have the same name.
  return predicatesOf(system, kind).some((predicate) => predicate.name === property && !predicate.test());
}

function predicatesOf(system: System, kind: string): readonly Predicate[] {
  if (kind === "quiescent") return system.quiescent;
  if (kind === "refines") return system.refines;
  return kind === "step" ? [...system.step, ...system.nodeStep] : system.always;
}
