import { flowLimits, silenceLimits } from "../leader-log/index.ts";
import type { FlowOptions, PingOptions, SilenceLimits } from "../leader-log/index.ts";
import type { NodeId } from "../protocol.ts";
import type { Config } from "./types.ts";

/** The options of `zabConfig`. */
export type ZabOptions = FlowOptions &
  PingOptions &
  Pick<SilenceLimits, "resendAfterHeartbeats"> & {
    readonly self: NodeId;
    /** The first nodes of the cluster, in any order. Empty if this node joins a cluster, whose leader then has to be asked for it. */
    readonly nodes: readonly NodeId[];
    /** The name of the cluster. Messages of other clusters are dropped. */
    readonly cluster?: string;
    /** After this many heartbeats without answers from a quorum, a leader gives up. With 1 it does so at its first heartbeat. Default: 10. */
    readonly silentHeartbeats?: number;
    /**
     * Whether a leader sends NEWEPOCH again to a follower whose answers are late, and takes ACK-E as a sign of life. Heartbeats must not
     * overtake transactions, and these two messages may. Without it, no leader stays on a line that needs `silentHeartbeats` for one
     * message. Default: false.
     */
    readonly repeatsEpoch?: boolean;
  };

/**
 * The configuration of the node `self`.
 *
 * @throws RangeError if there are nodes and `self` is not among them, if a node is named twice, or if a number is not a positive safe integer
 */
export function zabConfig(options: ZabOptions): Config {
  const { self, cluster = "" } = options;
  const nodes = [...options.nodes].sort();
  const twice = nodes.find((node, at) => node === nodes[at - 1]);
  if (twice !== undefined) throw new RangeError(`Node ${twice} is named twice.`);
  if (nodes.length > 0 && !nodes.includes(self)) {
    throw new RangeError(`Node ${self} is not among the nodes: ${nodes.join(", ")}.`);
  }
  const repeating = options.repeatsEpoch === true ? ({ repeatsEpoch: true } as const) : {};
  const pinging = options.sendsPings === true ? ({ sendsPings: true } as const) : {};
  return { self, cluster, nodes, ...flowLimits(options), ...silenceLimits(options), ...pinging, ...repeating };
}
