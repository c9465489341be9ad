/** Plays a scenario with one protocol, and measures it. */

import { errorText } from "@quorate/core/words";
import { CALL_MILLISECONDS_MAX, latenessOf } from "../call-timeout.ts";
import { EXIT, UserError } from "../exit.ts";
import type { Comparison } from "./comparison-spec.ts";
import { NODES, TIMEOUTS } from "./scenarios.ts";
import type { Scenario } from "./scenarios.ts";
import { HEARTBEAT } from "./timed-cluster.ts";
import type { ComparedCluster, Happening } from "./timed-cluster.ts";

/** Times are in message delays from the scenario's beginning. */
export type Outcome = {
  readonly protocol: string;
  /** When another node had delivered the scenario's command, and when all running nodes had. Null: never. */
  readonly delivered: number | null;
  readonly everywhere: number | null;
  /** The messages between nodes, and the writes to their disks, until the cluster was at rest again. */
  readonly messages: number;
  readonly flushes: number;
  /** The fate of the leadership, and of an interrupted command. */
  readonly happenings: readonly Happening[];
};

/** Much longer than any protocol needs. */
const TIME_MAX = 1000;
/** A client gives its command again if it has not been delivered for so long. */
const RETRY = 100;
/** In a rivalry all nodes wait this long before they try to lead for the first time. */
const SAME_TIMEOUT = 40;

/** As `play`, for a protocol that may be faulty. @throws UserError if it throws, delivers nothing, or does not come to an end */
export function playInTime(of: Comparison, scenario: Scenario, milliseconds: number = CALL_MILLISECONDS_MAX): Outcome {
  const outcomes: Outcome[] = [];
  const blame = (): string =>
    `it has not ended after ${milliseconds / 1000} s: a function does not return, or messages never end`;
  let fault: string | null;
  try {
    fault = latenessOf(milliseconds, () => outcomes.push(play(of, scenario)), blame);
  } catch (error) {
    fault = errorText(error);
  }
  if (fault === null) return outcomes[0] as Outcome;
  throw new UserError(EXIT.evaluation, `${of.protocol} can't play the scenario "${scenario.name}": ${fault}`);
}

/** @throws Error if the cluster does not even deliver a command at the beginning */
export function play(of: Comparison, scenario: Scenario): Outcome {
  let isSame = false;
  const cluster = of.cluster(NODES, (node, isRival) => {
    return isSame && !isRival ? SAME_TIMEOUT : (TIMEOUTS.get(node) ?? SAME_TIMEOUT);
  });
  const isReady = deliver(cluster, "first", NODES.length) !== null;
  if (!isReady) throw new Error(`${of.protocol} delivers nothing in ${TIME_MAX} message delays without faults.`);
  // Nodes begin to wait when they hear from their leader.
  isSame = scenario.isRivalry === true;
  afterHeartbeat(cluster);
  const [leader = NODES[0]] = cluster.leaders;
  if (leader !== undefined) scenario.prepare?.(cluster, leader);
  const { now, messages, flushes, happenings } = cluster;
  const known = happenings.length;
  const had = cluster.delivered(scenario.command);
  if (leader !== undefined) scenario.begin?.(cluster, leader);
  const delivered = deliver(cluster, scenario.command, had + 1);
  const everywhere = delivered === null ? null : deliver(cluster, scenario.command, cluster.running.length);
  cluster.run(() => cluster.isIdle, HEARTBEAT);
  const cost = { messages: cluster.messages - messages, flushes: cluster.flushes - flushes };
  const fate = fateOf(cluster, scenario);
  return {
    protocol: of.protocol,
    delivered: delivered === null ? null : delivered - now,
    everywhere: everywhere === null ? null : everywhere - now,
    ...cost,
    happenings: [...cluster.happenings.slice(known), ...fate].map(({ at, says }) => ({ at: at - now, says })),
  };
}

/** Lets time pass until so many nodes have delivered the command. Returns the time, or null if they never do. */
function deliver(cluster: ComparedCluster, command: string, nodes: number): number | null {
  let taken = cluster.delivered(command) > 0 ? cluster.now : null;
  const isDelivered = cluster.run(() => {
    const isDue = taken === null || (cluster.delivered(command) === 0 && cluster.now - taken > RETRY);
    if (isDue && cluster.submit(command)) taken = cluster.now;
    return cluster.delivered(command) >= nodes;
  }, TIME_MAX);
  return isDelivered ? cluster.now : null;
}

/** Lets time pass until a heartbeat has been answered, so that the next one comes as late as possible. */
function afterHeartbeat(cluster: ComparedCluster): void {
  cluster.run(() => cluster.isIdle, HEARTBEAT);
  const { messages } = cluster;
  cluster.run(() => cluster.messages > messages && cluster.isIdle, 2 * HEARTBEAT);
}

/** Whether an interrupted command is delivered everywhere, even later. */
function fateOf(cluster: ComparedCluster, { interrupted }: Scenario): readonly Happening[] {
  if (interrupted === undefined) return [];
  const isKept = cluster.run(() => cluster.delivered(interrupted) === cluster.running.length, RETRY);
  return [{ at: cluster.now, says: `the interrupted command is ${isKept ? "delivered too" : "lost"}` }];
}
