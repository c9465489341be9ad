/** Random runs of consensus protocols, for their tests: agreement, validity, integrity, and a decision once the faults end. */

import * as fc from "fast-check";
import type { Consensus } from "../../consensus/index.ts";
import type { Plain } from "../../plain/plain.ts";
import type { Input, Protocol } from "../../protocol.ts";
import { Cluster } from "../cluster.ts";
import type { Calls, Member, NodeOutput } from "../cluster.ts";
import { encode } from "../../plain/encoding.ts";
import { demandNoFailure, untilFailure } from "../random-runs.ts";
import type { Tries } from "../random-runs.ts";
import { arbitraryAction, arbitrarySchedule, perform } from "../schedule.ts";
import type { Action } from "../schedule.ts";

/** A cluster whose nodes agree on one value. */
export type ConsensusCase<S extends Consensus> = {
  readonly protocol: Calls<S>;
  readonly members: readonly Member<S>[];
};

/** How often each node proposes, and its timers fire, until all nodes must have decided. */
const ROUNDS_MAX = 30;

const VALUES = ["u", "v", "w", "x", "y", "z"];

/** Up to `lengthMax` events, in which clients propose one of six values. */
function consensusSchedules<S extends Consensus>(lengthMax: number): fc.Arbitrary<readonly Action<S>[]> {
  const requests = fc.record({ type: fc.constant("propose" as const), value: fc.constantFrom(...VALUES) });
  return arbitrarySchedule(arbitraryAction<S>(requests), lengthMax);
}

/**
 * Checks all decisions so far.
 *
 * @throws Error with the name of the property that does not hold
 */
export function demandSafety<S extends Consensus>(outputs: readonly NodeOutput<S>[], proposed: readonly Plain[]): void {
  const decided = outputs.map(({ output }) => encode(output.value));
  const lives = outputs.map(({ node, life }) => `${node} ${life}`);
  const possible = new Set(proposed.map((value) => encode(value)));
  if (new Set(decided).size > 1) throw new Error("agreement does not hold: nodes decide differently.");
  if (decided.some((value) => !possible.has(value)))
    throw new Error("validity does not hold: a decision was not proposed.");
  if (new Set(lives).size < lives.length) throw new Error("integrity does not hold: a node decides twice in a life.");
}

/** A cluster after the events of `schedule`. */
function runOf<S extends Consensus>(
  { protocol, members }: ConsensusCase<S>,
  schedule: readonly Action<S>[],
): Cluster<S> {
  const cluster = new Cluster<S>(protocol, members);
  for (const action of schedule) perform(cluster, action);
  return cluster;
}

/**
 * From now on every message arrives, every node runs, and one node at a time proposes and has its timers fire.
 *
 * @throws Error if a node does not decide in its present life
 */
function demandDecision<S extends Consensus>(cluster: Cluster<S>, request: S["request"]): void {
  cluster.settle();
  const hasDecided = (id: string, life: number): boolean =>
    cluster.outputs.some((output) => output.node === id && output.life === life);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    for (const { id } of cluster.nodes) {
      const input: Input<S> = { type: "request", request };
      cluster.input(id, input);
      cluster.settle();
      for (const timer of cluster.nodes.find((node) => node.id === id)?.life?.timers ?? []) {
        cluster.input(id, { type: "timeout", timer });
        cluster.settle();
      }
    }
    if (cluster.nodes.every(({ id, starts }) => hasDecided(id, starts))) return;
  }
  throw new Error(`termination does not hold: not all nodes decide in ${ROUNDS_MAX} rounds without faults.`);
}

function simulate<S extends Consensus>(of: ConsensusCase<S>, schedule: readonly Action<S>[], late: S["request"]): void {
  const cluster = runOf(of, schedule);
  const proposed = schedule.flatMap((action) => (action.type === "request" ? [action.request.value] : []));
  demandSafety(cluster.outputs, proposed);
  demandDecision(cluster, late);
  demandSafety(cluster.outputs, [...proposed, late.value]);
}

/** @throws Error with a seed, the property that does not hold, and a short schedule that shows it */
export async function demandConsensus<S extends Consensus>(
  of: ConsensusCase<S>,
  late: S["request"],
  options: Tries & { readonly lengthMax: number },
): Promise<void> {
  await demandNoFailure(consensusSchedules<S>(options.lengthMax), (schedule) => simulate(of, schedule, late), options);
}

/** The first failure of a protocol with a fault, or null if all runs hold. */
export async function consensusFailure<S extends Consensus>(
  protocol: Protocol<S>,
  members: readonly Member<S>[],
  late: S["request"],
  { runs, lengthMax }: { readonly runs: number; readonly lengthMax: number },
): Promise<string | null> {
  const property = fc.property(consensusSchedules<S>(lengthMax), (schedule) => {
    simulate({ protocol, members }, schedule, late);
  });
  const { failed, errorInstance } = await untilFailure(property, { seed: 1996, numRuns: runs });
  return failed ? String(errorInstance) : null;
}
