/** Compares the results of the engine and the naive explorer. */

import { isDeepStrictEqual } from "node:util";
import type { Cluster } from "../cluster/cluster.ts";
import { forgedMessages } from "../cluster/forged-messages.ts";
import { Explorer } from "../engine/explorer.ts";
import type { Model } from "../model/model.ts";
import { naiveCluster, naiveExplore, naiveModel } from "../naive/index.ts";
import type { NaiveResult } from "../naive/index.ts";
import { systemOf } from "../subject.ts";

/** When to stop. An absent bound never applies. */
export interface Bounds {
  readonly statesMax?: number;
  readonly depthMax?: number;
}

/** Explores `subject` with the engine, and returns the result in the naive explorer's form. */
export function engineFindings(subject: Cluster | Model, bounds: Bounds = {}): NaiveResult {
  const system = systemOf(subject);
  const explorer = new Explorer(system, bounds);
  // In slices, as `run` does.
  while (!explorer.done) explorer.advance(100);
  const { ending, outOfBudget } = explorer;
  if (ending?.type === "failed") throw ending.error;
  const violated = ending?.type === "violated" ? ending : null;
  const taken = explorer.actionCounts.filter((action) => action.taken > 0);
  return {
    distinct: explorer.distinct,
    generated: explorer.generated,
    depth: explorer.depth,
    violated: violated?.name ?? null,
    violatedAt: violated?.path.length ?? null,
    quiescent: explorer.quiescent,
    ...(outOfBudget === 0 ? {} : { outOfBudget }),
    isConstrained: explorer.isConstrained,
    reached: system.sometimes.map(({ name }) => name).filter((name) => explorer.reached.has(name)),
    actions: Object.fromEntries(taken.map((action) => [action.name, action.taken])),
  };
}

export function naiveFindings(subject: Cluster | Model, { statesMax, depthMax }: Bounds = {}): NaiveResult {
  return subject.kind === "model"
    ? naiveExplore(naiveModel(subject), statesMax, depthMax)
    : naiveExplore(naiveCluster(subject), statesMax, depthMax);
}

/** Throws unless both explorers find the same in `subject`. */
export function assertAgreement(subject: Cluster | Model, bounds: Bounds): NaiveResult {
  const naive = naiveFindings(subject, bounds);
  const engine = engineFindings(subject, bounds);
  if (isDeepStrictEqual(engine, naive)) return naive;
  throw new Error(`the engine found ${JSON.stringify(engine)}, the naive explorer ${JSON.stringify(naive)}`);
}

/**
 * The same cluster once for each of its properties, with only that one, and once with none that can break. If several
 * properties break at the same depth, the order of the successors decides which is found.
 */
export function claimByClaim(cluster: Cluster): {
  readonly unclaimed: Cluster;
  readonly claims: readonly Cluster[];
} {
  const {
    always = {},
    step = {},
    nodeSteps = {},
    quiescent = {},
    refines = {},
    deadlock = "allowed",
    ...rest
  } = cluster.options;
  // Finding them may take much longer than the searches.
  const forged = forgedMessages(cluster);
  const withClaim = (claim: Partial<Cluster["options"]>): Cluster => ({
    kind: "cluster",
    forged,
    options: { ...rest, deadlock: "allowed", ...claim },
  });
  const claims = [
    ...Object.entries(always).map(([name, holds]) => ({ always: { [name]: holds } })),
    ...Object.entries(step).map(([name, holds]) => ({ step: { [name]: holds } })),
    ...Object.entries(nodeSteps).map(([name, holds]) => ({ nodeSteps: { [name]: holds } })),
    ...Object.entries(quiescent).map(([name, holds]) => ({ quiescent: { [name]: holds } })),
    ...Object.entries(refines).map(([name, refinement]) => ({ refines: { [name]: refinement } })),
    ...(deadlock === "forbidden" ? [{ deadlock }] : []),
  ];
  return { unclaimed: withClaim({ quiescent: { counted: () => true } }), claims: claims.map(withClaim) };
}

/** Statistics of a sample of random subjects, so that a test can check that the sample covers enough. */
export class Sample {
  size = 0;
  deeperThan3 = 0;
  /** The subjects that reached a `sometimes` property. */
  reached = 0;
  /** The subjects with a quiescent state. */
  quiescent = 0;
  /** The subjects that were explored completely. */
  exhausted = 0;
  /** For the first word of each action's name, the number of subjects with such an action. */
  readonly verbs: Map<string, number> = new Map();
  readonly #broken: string[] = [];

  add(findings: NaiveResult, statesMax: number): void {
    this.size++;
    this.addVerdict(findings);
    if (findings.depth > 3) this.deeperThan3++;
    if (findings.reached.length > 0) this.reached++;
    if (findings.quiescent > 0) this.quiescent++;
    const verbs = new Set(Object.keys(findings.actions).map((name) => name.split(" ")[0] ?? name));
    for (const verb of verbs) this.verbs.set(verb, (this.verbs.get(verb) ?? 0) + 1);
    if (findings.violated === null && findings.distinct < statesMax) this.exhausted++;
  }

  addVerdict({ violated }: NaiveResult): void {
    if (violated !== null) this.#broken.push(violated);
  }

  /** The number of violations of properties whose name begins with `prefix`. */
  brokenBy(prefix: string): number {
    return this.#broken.filter((name) => name.startsWith(prefix)).length;
  }
}
