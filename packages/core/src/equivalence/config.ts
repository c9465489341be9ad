import type { NodeId } from "../protocol.ts";
import type { RoundsConfig, UnderWay } from "./types.ts";

/** The options of `roundsConfig`. K is the configuration of the consensus. */
export type RoundsOptions<K> = {
  readonly self: NodeId;
  /** All nodes of the cluster, in any order. The first one by name is the first coordinator. */
  readonly nodes: readonly NodeId[];
  /** This node's configuration of the consensus, the same in each round. */
  readonly consensus: K;
  /** The maximal number of each node's messages in a proposal. Default: 256. */
  readonly messagesPerRoundMax?: number;
  /** Their maximal size together, by `sizeOf`. A larger message is proposed alone. Unlimited by default. */
  readonly bytesPerRoundMax?: number | null;
  /** The maximal number of undelivered messages of a node that accepts more, unless there are none. Default: 4096. */
  readonly undeliveredMax?: number;
  /** After this many heartbeats without progress, the next node proposes as well. Default: 10. */
  readonly silentHeartbeats?: number;
  /**
   * After this many heartbeats without an effect, messages count as lost and are sent again. Default: 1. If this is too low, slow
   * messages are sent twice, and make others slower.
   */
  readonly resendAfterHeartbeats?: number;
  /**
   * A node counts as gone if this many of its heartbeats are missing; at most `silentHeartbeats`. Decisions that it was asked for are
   * then asked from another node. If it is the coordinator, the node that takes over does not wait again after each round. By default no
   * node counts as gone.
   */
  readonly goneAfterHeartbeats?: number;
  /**
   * Whether a node sends all its undelivered messages again if none of them was delivered for `resendAfterHeartbeats`, and all that it
   * has held back if it is a proposer when another node takes over. By default it sends as many as fit into a proposal, which is too
   * few for a busy node if that number of heartbeats is high.
   */
  readonly resendsAll?: boolean;
  /**
   * How much may be under way to a node that was away. Links should then keep the order of messages, and losses should be reported:
   * otherwise an answer is only sent again after four times `resendAfterHeartbeats`. Without `goneAfterHeartbeats`, a lost sender of a snapshot is
   * waited for six times that long. By default the node gets one message for each round trip, and may never catch up while clients write.
   */
  readonly underWay?: UnderWay;
  /**
   * Whether a node only tries to become the coordinator if it hears a majority that is not ahead. By default one that was cut off
   * takes the role when it returns, and all clients wait for it. Needs `goneAfterHeartbeats` of at least 2.
   */
  readonly claimsIfCurrent?: boolean;
};

/**
 * The configuration of the node `self` for total order broadcast from consensus.
 *
 * @throws RangeError if `self` is not among the nodes, if a node is named twice, if a number is not a positive safe integer, or if
 *   `goneAfterHeartbeats` is above `silentHeartbeats`, or too low for `claimsIfCurrent`
 */
export function roundsConfig<K>(options: RoundsOptions<K>): RoundsConfig<K> {
  const { self, consensus, messagesPerRoundMax = 256, bytesPerRoundMax = null } = options;
  const { undeliveredMax = 4096, silentHeartbeats = 10, resendAfterHeartbeats = 1 } = options;
  const nodes = [...options.nodes].sort();
  const twice = nodes.find((node, at) => node === nodes[at - 1]);
  if (twice !== undefined) throw new RangeError(`Node ${twice} is named twice.`);
  if (!nodes.includes(self)) throw new RangeError(`Node ${self} is not among the nodes: ${nodes.join(", ")}.`);
  const { goneAfterHeartbeats, underWay, claimsIfCurrent = false } = options;
  const optional = goneAfterHeartbeats === undefined ? {} : { goneAfterHeartbeats };
  const limits = { messagesPerRoundMax, undeliveredMax, silentHeartbeats, resendAfterHeartbeats, ...optional };
  const numbers = bytesPerRoundMax === null ? limits : { ...limits, bytesPerRoundMax };
  for (const [name, number] of Object.entries({ ...numbers, ...underWay })) {
    if (Number.isSafeInteger(number) && number >= 1) continue;
    throw new RangeError(`${name} is ${number}, and has to be a safe integer of at least 1.`);
  }
  if ((goneAfterHeartbeats ?? 0) > silentHeartbeats) {
    throw new RangeError(`goneAfterHeartbeats has to be at most silentHeartbeats, which is ${silentHeartbeats}.`);
  }
  if (claimsIfCurrent && (goneAfterHeartbeats ?? 0) < 2) {
    throw new RangeError(
      "claimsIfCurrent needs goneAfterHeartbeats of at least 2, to tell whether a majority is heard.",
    );
  }
  return {
    self,
    nodes,
    consensus,
    ...limits,
    bytesPerRoundMax,
    ...(options.resendsAll === true ? { resendsAll: true } : {}),
    ...(underWay === undefined ? {} : { underWay }),
    ...(claimsIfCurrent ? { claimsIfCurrent } : {}),
  };
}
