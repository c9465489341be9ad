/**
 * Judges properties of whole runs, by their definitions and without regard to time. It shares nothing with src/liveness.
 *
 * A run breaks `eventually` or `leadsTo` if from some state on it stays for ever in states without the goal, and is fair. The
 * states that it visits again and again are then connected, each with each other one. So for each strongly fair task either it
 * is never possible there, or it happens: all these cases are tried, one by one.
 */

import { encode } from "../values/encode.ts";
import type { NaiveSystem, NaiveTask } from "./explore.ts";

export interface NaiveRunResult {
  readonly name: string;
  readonly verdict: "holds" | "violated" | "unreached";
  readonly isBounded: boolean;
}

/** A transition to a state, by its index; to -1 if it leads out of the model. */
interface Edge {
  readonly to: number;
  readonly task: NaiveTask | undefined;
  readonly due?: readonly string[] | undefined;
}

interface Graph<View> {
  readonly views: readonly View[];
  readonly initial: number;
  readonly edges: readonly (readonly Edge[])[];
  /** The states with a successor that the constraint excludes, and -1 if it excludes an initial state. */
  readonly cut: readonly number[];
}

const TIME: NaiveTask = { name: "time", isStrong: true };

/** The most strongly fair tasks: each doubles the number of cases. */
const STRONG_MAX = 6;

/**
 * Judges the properties in the order `eventually`, `leadsTo`, `alwaysPossible`; null if there is no state, more than
 * `most`, or too many strongly fair tasks.
 */
export function naiveRuns<S, View>(system: NaiveSystem<S, View>, most: number): readonly NaiveRunResult[] | null {
  const graph = graphOf(system, most);
  if (graph === null) return null;
  const { eventually = {}, leadsTo = {}, alwaysPossible = {} } = system.properties;
  const { views, initial, edges, cut } = graph;
  const strong = edges.flat().flatMap(({ task }) => (task?.isStrong === true ? [task.name] : []));
  if (new Set(strong).size > STRONG_MAX) return null;
  const isBounded = edges.flat().some(({ to }) => to < 0);
  const judge = (
    name: string,
    when: readonly boolean[],
    goal: readonly boolean[],
    isBroken: (heeds: boolean) => boolean,
    isCut: boolean = cut.length > 0,
  ): NaiveRunResult => {
    if (isBroken(true)) return { name, verdict: "violated", isBounded: false };
    const roots = [...when.keys()].filter((state) => when[state] === true);
    const says = [...reachable(edges, roots, () => true)].some((state) => goal[state] === true);
    return { name, verdict: says ? "holds" : "unreached", isBounded: isCut || (isBounded && isBroken(false)) };
  };
  /** @param isOnce whether a run that has met the goal is done */
  const isEndless = (
    name: string,
    when: readonly boolean[],
    goal: readonly boolean[],
    isOnce: boolean,
  ): NaiveRunResult => {
    const roots = [...views.keys()].filter((state) => when[state] === true && goal[state] === false);
    const waiting = reachable(edges, roots, (state) => goal[state] === false);
    const isCut = cut.some((state) => !isOnce || state < 0 || waiting.has(state));
    return judge(name, when, goal, (heeds) => hasFairRun(heeds ? edges : withoutBounds(edges), waiting), isCut);
  };
  return [
    ...Object.entries(eventually).map(([name, holds]) =>
      isEndless(
        name,
        views.map((_, state) => state < initial),
        views.map(holds),
        true,
      ),
    ),
    ...Object.entries(leadsTo).map(([name, [when, holds]]) =>
      isEndless(name, views.map(when), views.map(holds), false),
    ),
    ...Object.entries(alwaysPossible).map(([name, holds]) => {
      const goal = views.map((view) => holds(view));
      const isLost = (heeds: boolean): boolean =>
        [...views.keys()].some((state) => {
          const ahead = [...reachable(edges, [state], () => true)];
          return !ahead.some(
            (next) => goal[next] === true || (heeds && edges[next]?.some(({ to }) => to < 0) === true),
          );
        });
      return judge(
        name,
        views.map(() => true),
        goal,
        isLost,
      );
    }),
  ];
}

function graphOf<S, View>(system: NaiveSystem<S, View>, most: number): Graph<View> | null {
  const states: S[] = [];
  const numbers = new Map<string, number>();
  const numberOf = (state: S): number => {
    if (system.isWithinBounds?.(state) === false || !system.constraint(system.view(state))) return -1;
    const known = numbers.get(encode(state)) ?? states.push(state) - 1;
    numbers.set(encode(state), known);
    return known;
  };
  const cut = system.initial().map(numberOf).includes(-1) ? [-1] : [];
  const initial = states.length;
  const edges: Edge[][] = [];
  for (const state of states) {
    if (states.length > most) return null;
    const changing = system.successors(state).flatMap((next) => {
      const changes = encode(next.state) !== encode(state) || isDue(next);
      const isOwn = changes && (next.takesTime !== true || next.task?.isStrong === true);
      return [...(next.takesTime === true ? [{ ...next, task: TIME }] : []), ...(isOwn ? [next] : [])];
    });
    const held = system.heldBack?.(state) ?? [];
    const taken = changing.map(({ state: next, task, due }) => ({ to: numberOf(next), task, due }));
    if (taken.some(({ to }) => to < 0)) cut.push(edges.length);
    edges.push([...taken, ...held.map((task) => ({ to: -1, task }))]);
  }
  if (states.length === 0) return null;
  return { views: states.map((state) => system.view(state)), initial, edges, cut };
}

/** Whether a transition is that of a timer that is due. */
function isDue({ task, due = [] }: Partial<Edge>): boolean {
  return task !== undefined && due.includes(task.name);
}

/** The same transitions, but those that lead out of the model owe nothing. */
function withoutBounds(edges: Graph<unknown>["edges"]): Graph<unknown>["edges"] {
  return edges.map((own) => own.filter(({ to }) => to >= 0));
}

/** The states that can be reached from `roots`, these included, through allowed states. */
function reachable(
  edges: Graph<unknown>["edges"],
  roots: readonly number[],
  isAllowed: (state: number) => boolean,
): ReadonlySet<number> {
  const found = new Set(roots);
  for (const state of found) for (const { to } of edges[state] ?? []) if (to >= 0 && isAllowed(to)) found.add(to);
  return found;
}

/** Whether a fair run can stay in these states for ever. A run may also stay in one state, by doing nothing more. */
function hasFairRun(edges: Graph<unknown>["edges"], states: ReadonlySet<number>): boolean {
  const tasksIn = (state: number): readonly NaiveTask[] => (edges[state] ?? []).flatMap(({ task }) => task ?? []);
  const all = new Map([...states].flatMap(tasksIn).map((task) => [task.name, task.isStrong]));
  const strong = [...all].filter(([, isStrong]) => isStrong).map(([name]) => name);
  const weak = [...all].filter(([, isStrong]) => !isStrong).map(([name]) => name);
  const isPossible = (name: string, state: number): boolean =>
    (edges[state] ?? []).some((edge) => edge.task?.name === name && !isDue(edge));
  for (let choice = 0; choice < 2 ** strong.length; choice++) {
    const happening = strong.filter((_, index) => (choice >>> index) % 2 === 1);
    const never = strong.filter((name) => !happening.includes(name));
    const allowed = new Set([...states].filter((state) => !never.some((name) => isPossible(name, state))));
    const taken = edges.map((own) => own.filter(({ due = [] }) => !due.some((name) => never.includes(name))));
    const ahead = new Map([...allowed].map((state) => [state, reachable(taken, [state], (to) => allowed.has(to))]));
    for (const state of allowed) {
      const together = [...(ahead.get(state) ?? [])].filter((other) => ahead.get(other)?.has(state) === true);
      const happens = (name: string): boolean =>
        together.some((at) => (taken[at] ?? []).some(({ to, task }) => task?.name === name && together.includes(to)));
      const isFair = (name: string): boolean => happens(name) || together.some((at) => !isPossible(name, at));
      if (happening.every(happens) && weak.every(isFair)) return true;
    }
  }
  return false;
}
