import { flowLimits, silenceLimits } from "../leader-log/index.ts";
import type { FlowOptions, PingOptions, SilenceLimits } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Config } from "./types.ts";

/** The options of `fixedLeaderConfig`. */
export type FixedLeaderOptions = FlowOptions &
  PingOptions &
  Pick<SilenceLimits, "resendAfterHeartbeats"> & {
    readonly self: NodeId;
    /** All nodes of the cluster, in any order. The first one by name leads at the beginning. */
    readonly nodes: readonly NodeId[];
    /** The name of the cluster. Messages of other clusters are dropped. */
    readonly cluster?: string;
    /** After this many heartbeats without an answer, a follower counts as unreachable. Default: 10. */
    readonly silentHeartbeats?: number;
  };

/**
 * The configuration of the node `self`.
 *
 * @throws RangeError if `self` is not among the nodes, if a node is named twice, or if a number is not a positive safe integer
 */
export function fixedLeaderConfig(options: FixedLeaderOptions): Config {
  const { self, cluster = "" } = options;
  const nodes = [...options.nodes].sort();
  const twice = nodes.find((node, at) => node === nodes[at - 1]);
  if (twice !== undefined) throw new RangeError(`Node ${twice} is named twice.`);
  if (!nodes.includes(self)) throw new RangeError(`Node ${self} is not among the nodes: ${nodes.join(", ")}.`);
  const pinging = options.sendsPings === true ? ({ sendsPings: true } as const) : {};
  return { self, cluster, nodes, ...flowLimits(options), ...silenceLimits(options), ...pinging };
}

/** The number of nodes that are more than half of all. */
export function majorityOf({ nodes }: Config): number {
  return Math.floor(nodes.length / 2) + 1;
}

/** The node that leads a new cluster of `nodes`. */
export function firstLeader(nodes: readonly NodeId[]): NodeId | null {
  return [...nodes].sort()[0] ?? null;
}
