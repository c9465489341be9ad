/** Random properties of whole runs, for random clusters and models. */

import * as fc from "fast-check";
import type { Cluster, Fairness } from "../cluster/cluster.ts";
import type { Strength } from "../liveness/tasks.ts";
import type { Model } from "../model/model.ts";
import { naiveCluster, naiveModel, naiveRuns } from "../naive/index.ts";
import type { NaiveRunResult } from "../naive/index.ts";
import { isAboutRuns } from "../properties.ts";
import { run, SubjectError } from "../run.ts";
import type { RunResult } from "../run.ts";
import { systemOf } from "../subject.ts";
import { replay } from "../trace/replay.ts";

const strength = fc.constantFrom<Strength[]>("none", "weak", "weak", "weak", "strong");

/** Which of a subject's own predicates become conditions and goals, and how fair its events are. */
export interface RunsTable {
  readonly picks: readonly number[];
  readonly isNegated: readonly boolean[];
  readonly strengths: readonly Strength[];
}

export const runsTable: fc.Arbitrary<RunsTable> = fc.record({
  picks: fc.array(fc.nat(11), { minLength: 4, maxLength: 4 }),
  isNegated: fc.array(fc.boolean(), { minLength: 4, maxLength: 4 }),
  strengths: fc.array(strength, { minLength: 6, maxLength: 6 }),
});

type Predicate = (state: never) => boolean;

/** The subject with properties of runs in place of its own, made from the same predicates. */
export function withRuns<S extends Cluster | Model>(subject: S, { picks, isNegated, strengths }: RunsTable): S {
  const { always = {}, sometimes = {}, quiescent = {} } = subject.options;
  const predicates = Object.values({ ...always, ...sometimes, ...quiescent }) as readonly Predicate[];
  const predicate = (index: number): Predicate => {
    const holds = predicates[(picks[index] ?? 0) % predicates.length] ?? (() => true);
    return isNegated[index] === true ? (state) => !holds(state) : holds;
  };
  const kinds = ["deliver", "persist", "request", "timeout", "heal", "restart"] satisfies (keyof Fairness)[];
  const names = subject.kind === "model" ? Object.keys(subject.actions) : kinds;
  const options = {
    ...subject.options,
    always: {},
    step: {},
    nodeSteps: {},
    sometimes: {},
    quiescent: {},
    refines: {},
    deadlock: "allowed",
    eventually: { eventually: predicate(0) },
    leadsTo: { leadsTo: [predicate(1), predicate(2)] },
    alwaysPossible: { alwaysPossible: predicate(3) },
    fairness: Object.fromEntries(names.map((name, index) => [name, strengths[index]])),
    ...timeoutsOf(subject),
  };
  return { ...subject, options } as unknown as S;
}

/** Budgets for all timers by name, since `run` rejects budgets that name none of a protocol's timers. */
function timeoutsOf(subject: Cluster | Model): Partial<Cluster["options"]> {
  if (subject.kind === "model" || typeof subject.options.timeouts !== "object") return {};
  return { timeouts: { fast: 0, slow: 0, ...subject.options.timeouts } };
}

/** Statistics of the verdicts, so that a test can check that a sample has all of them. */
export class RunsSample {
  readonly #verdicts: string[] = [];
  /** Counterexamples that end, and those that repeat steps. */
  ends = 0;
  loops = 0;

  /** The number of properties with this verdict. */
  verdicts(verdict: string): number {
    return this.#verdicts.filter((other) => other === verdict).length;
  }

  /** Throws unless the engine judges the properties of runs as the naive implementation does, and can replay what it finds. */
  async compare(subject: Cluster | Model, statesMax: number): Promise<void> {
    const naive =
      subject.kind === "model"
        ? naiveRuns(naiveModel(subject), statesMax)
        : naiveRuns(naiveCluster(subject), statesMax);
    if (naive === null || naive.length === 0) return;
    const result = await runOrNull(subject);
    if (result === null) return;
    const { properties } = result;
    const judged = properties.filter(({ kind }) => isAboutRuns(kind));
    const engine = judged.map(({ name, verdict, isBounded = false }) => ({ name, verdict, isBounded }));
    if (JSON.stringify(engine) !== JSON.stringify(naive.map(sorted))) {
      throw new Error(`the engine found ${JSON.stringify(engine)}, the naive explorer ${JSON.stringify(naive)}`);
    }
    for (const { name, kind, verdict, trace, ending } of judged) {
      this.#verdicts.push(verdict);
      if (trace === null) continue;
      if (ending?.loop === trace.length - 1) this.ends++;
      if (ending?.loop === trace.length) throw new Error(`the counterexample of ${name} repeats no step`);
      if (ending !== undefined && ending.loop < trace.length - 1) this.loops++;
      const again = replay(systemOf(subject), trace, { property: name, kind });
      if (again.verdict !== "violated") throw new Error(`the counterexample of ${name} ${again.verdict} when replayed`);
    }
  }
}

/** Null if the cluster is refused since it names timers, and none of those that its nodes set. */
async function runOrNull(subject: Cluster | Model): Promise<RunResult | null> {
  try {
    return await run(subject);
  } catch (error) {
    if (error instanceof SubjectError && error.message.includes("a timer that no node sets")) return null;
    throw error;
  }
}

function sorted({ name, verdict, isBounded }: NaiveRunResult): NaiveRunResult {
  return { name, verdict, isBounded };
}
