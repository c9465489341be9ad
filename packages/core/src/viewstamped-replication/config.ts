import { assertPositive, flowLimits } from "../leader-log/index.ts";
import type { FlowOptions } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Config } from "./types.ts";

/** The options of `vrConfig`. */
export type VrOptions = FlowOptions & {
  readonly self: NodeId;
  /** The first nodes of the cluster, in any order. Empty if this node joins a cluster, which then has to include it in its group. */
  readonly nodes: readonly NodeId[];
  /** The name of the cluster. Messages of other clusters are dropped. */
  readonly cluster?: string;
  /**
   * Whether a node that misses its primary asks the others before it starts a view change. So a node with a broken link does not
   * interrupt a primary that the others can reach. Default: false.
   */
  readonly polls?: boolean;
  /**
   * A node asks for operations that it lacks after so many heartbeats without any, also in a recovery. Default: 1, which is right if links keep the
   * order of messages. Where heartbeats overtake others, messages may just be slow. `reportLoss` does not wait for it.
   */
  readonly resendAfterHeartbeats?: number;
  /**
   * How many messages with parts of the log a primary has under way to a backup that has asked for them. By default one, which is
   * too slow for a backup to catch up if clients write more than one message holds in each round trip. More only help on links that keep the order.
   */
  readonly partsInflightMax?: number;
  /** After this many heartbeats without answers from a majority, a primary gives up. With 1 it does so at its first heartbeat. Default: 10. */
  readonly silentHeartbeats?: number;
  /**
   * The number of this node's disk: 0 for its first one, and a higher one each time that the disk is lost. If an empty disk is not
   * the first, the node recovers its state from the others before it takes part in anything. That needs more than half of all nodes
   * besides this one. Give the number at each later start too: it is only stored while the node is a member.
   */
  readonly disk?: number;
};

/**
 * The configuration of the node `self`.
 *
 * @throws RangeError if there are nodes and `self` is not among them, if a node is named twice, or if a number is not a safe integer in its range
 */
export function vrConfig(options: VrOptions): Config {
  const { self, cluster = "", polls = false, disk = 0 } = options;
  const { resendAfterHeartbeats = 1, silentHeartbeats = 10 } = options;
  const nodes = [...options.nodes].sort();
  const twice = nodes.find((node, at) => node === nodes[at - 1]);
  if (twice !== undefined) throw new RangeError(`Node ${twice} is named twice.`);
  if (nodes.length > 0 && !nodes.includes(self))
    throw new RangeError(`Node ${self} is not among the nodes: ${nodes.join(", ")}.`);
  if (!Number.isSafeInteger(disk) || disk < 0) {
    throw new RangeError(`disk is ${disk}, and has to be a safe integer of at least 0.`);
  }
  const { partsInflightMax } = options;
  const counts = {
    resendAfterHeartbeats,
    silentHeartbeats,
    ...(partsInflightMax === undefined ? {} : { partsInflightMax }),
  };
  assertPositive(counts);
  return { self, cluster, nodes, polls, disk, ...flowLimits(options), ...counts };
}

/** The number of nodes that are more than half of all: f + 1 of 2f + 1. Any two majorities have a node in common. */
export function majorityOf({ nodes }: Config): number {
  return Math.floor(nodes.length / 2) + 1;
}

/** The nodes other than this one. */
export function othersOf({ nodes, self }: Config): readonly NodeId[] {
  return nodes.filter((node) => node !== self);
}
