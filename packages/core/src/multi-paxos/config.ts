import { assertPositive, flowLimits } from "../leader-log/index.ts";
import type { FlowOptions } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Config } from "./types.ts";

/** The options of `multiPaxosConfig`. */
export type MultiPaxosOptions = FlowOptions & {
  readonly self: NodeId;
  /** The first nodes of the cluster, in any order. Empty if this node joins a cluster, which then has to add it. */
  readonly nodes: readonly NodeId[];
  /** The name of the cluster. Messages of other clusters are dropped. */
  readonly cluster?: string;
  /**
   * Whether a node that misses its leader asks the others before it tries to take over. So a node with a broken link does not
   * interrupt a leader that the others can reach. Default: false.
   */
  readonly polls?: boolean;
  /**
   * Whether no-ops replace the proposals that a former leader still has behind the last slot of the present one. Otherwise these may be
   * chosen at any later change of the leader. Default: false.
   */
  readonly fillsLeftovers?: boolean;
  /**
   * A message was lost if an acceptor has answered so many later heartbeats, and not the message. Default: 1, which is right if links
   * keep the order of messages. Where heartbeats overtake others, messages may just be slow. `reportLoss` does not wait for it.
   */
  readonly resendAfterHeartbeats?: number;
  /** After this many heartbeats without answers from a majority, a leader gives up. With 1 it does so at its first heartbeat. Default: 10. */
  readonly silentHeartbeats?: number;
};

/**
 * The configuration of the node `self`.
 *
 * @throws RangeError if there are nodes and `self` is not among them, if a node is named twice, or if a number is not a positive safe integer
 */
export function multiPaxosConfig(options: MultiPaxosOptions): Config {
  const { self, cluster = "", polls = false, resendAfterHeartbeats = 1, silentHeartbeats = 10 } = options;
  const nodes = [...options.nodes].sort();
  const twice = nodes.find((node, at) => node === nodes[at - 1]);
  if (twice !== undefined) throw new RangeError(`Node ${twice} is named twice.`);
  if (nodes.length > 0 && !nodes.includes(self)) {
    throw new RangeError(`Node ${self} is not among the nodes: ${nodes.join(", ")}.`);
  }
  const heartbeats = { resendAfterHeartbeats, silentHeartbeats };
  assertPositive(heartbeats);
  const optional = options.fillsLeftovers === true ? { fillsLeftovers: true } : {};
  return { self, cluster, nodes, learners: [], polls, ...optional, ...flowLimits(options), ...heartbeats };
}

/** The number of nodes that are more than half of all. Any two majorities have a node in common. */
export function majorityOf({ nodes }: Config): number {
  return Math.floor(nodes.length / 2) + 1;
}

/** The acceptors other than this node. */
export function acceptorsOf({ nodes, self }: Config): readonly NodeId[] {
  return nodes.filter((node) => node !== self);
}

/** All members other than this node. */
export function othersOf(config: Config): readonly NodeId[] {
  return [...acceptorsOf(config), ...config.learners.filter((node) => node !== config.self)];
}

export function isMember({ nodes, learners }: Config, node: NodeId): boolean {
  return nodes.includes(node) || learners.includes(node);
}

/** Those of `all` that are about acceptors. Answers of learners count nowhere. */
export function ofAcceptors<P extends { readonly node: NodeId }>(config: Config, all: readonly P[]): readonly P[] {
  return config.learners.length === 0 ? all : all.filter(({ node }) => config.nodes.includes(node));
}
