/** The clusters of the fixed leader's specs. */

import type { ClusterNode } from "@quorate/checker";
import { log, nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { epochAfterFailover, fixedLeader, fixedLeaderConfig } from "@quorate/core/fixed-leader";
import type { Entry, FixedLeader, FixedLeaderInput, FixedLeaderOptions, Message } from "@quorate/core/fixed-leader";
import { isPing } from "@quorate/core/leader-log";

export type Nodes = { readonly [name: string]: ClusterNode<FixedLeader> };

/** The names n1, n2 and so on. The first one leads at the beginning. */
export function names(count: number): readonly NodeId[] {
  return Array.from({ length: count }, (_, index) => nodeId(`n${index + 1}`));
}

/**
 * The nodes of a cluster by name, each with its configuration.
 *
 * @param isLost the messages that the network always loses, by the input that caused them; none by default
 * @param initial the disks at the start; empty by default
 */
export function nodesOf(
  nodes: readonly NodeId[],
  options: Omit<FixedLeaderOptions, "self" | "nodes"> = {},
  isLost: (message: Message, cause: FixedLeaderInput) => boolean = () => false,
  initial: typeof fixedLeader.initial = (config) => fixedLeader.initial(config),
): Nodes {
  const protocol: typeof fixedLeader = {
    ...fixedLeader,
    initial,
    step: (config, state, input) => {
      const step = fixedLeader.step(config, state, input);
      const effects = step.effects.filter((effect) => effect.type !== "send" || !isLost(effect.message, input));
      return { state: step.state, effects };
    },
  };
  return Object.fromEntries(
    nodes.map((self) => [self, { protocol, config: fixedLeaderConfig({ self, nodes, ...options }) }]),
  );
}

/**
 * The disks after two leaders: n1 has an entry of the first epoch that no other node has, and n2 one of a later epoch. Nobody
 * leads now.
 */
export function afterTwoLeaders({ self }: FixedLeader["config"]): FixedLeader["durable"] {
  const later = epochAfterFailover(1);
  const own: { readonly [node: string]: readonly Entry[] } = {
    n1: [{ type: "command", epoch: 1, command: "old" }],
    n2: [{ type: "noop", epoch: later }],
  };
  const entries: readonly Entry[] = [{ type: "noop", epoch: 1 }, ...(own[self] ?? [])];
  return {
    epoch: self === "n1" ? 1 : later,
    leader: null,
    appointer: null,
    log: log.append(log.emptyLog<Entry>(), entries),
    snapshot: null,
  };
}

/**
 * Whether a leader only tells what is committed. If this is lost, followers learn it with the next entry or heartbeat. Each such
 * message has an answer, and answers can overtake others, so there would be many times as many states.
 */
export function isAnnouncement(message: Message, cause: FixedLeaderInput): boolean {
  const looksForLoss = cause.type === "timeout" || (cause.type === "request" && cause.request.type === "reportLoss");
  return message.type === "append" && message.entries.length === 0 && !isPing(message) && !looksForLoss;
}
