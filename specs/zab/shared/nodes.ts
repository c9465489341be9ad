/** The clusters of Zab's specs. */

import type { ClusterNode } from "@quorate/checker";
import { log, nodeId } from "@quorate/core";
import type { NodeId, Plain } from "@quorate/core";
import { zab, zabConfig } from "@quorate/core/zab";
import type { Durable, Entry, Zab, ZabOptions } from "@quorate/core/zab";
import type { Commitments } from "../../shared/log-histories.ts";
import { afterTimeout, running } from "../../shared/running.ts";
import type { Beginning } from "../../shared/running.ts";
import { OTHER_CHUNKS, SNAPSHOT } from "./properties.ts";

export type Nodes = { readonly [name: string]: ClusterNode<Zab> };

/** The disks at the start, with what was broadcast and committed before. */
export type Earlier = {
  readonly broadcast: readonly Plain[];
  readonly committed: Commitments<Entry>;
  readonly disk: (self: NodeId) => Durable;
};

/** The names n1, n2 and so on. The epochs 1, 2 and so on belong to them in this order. */
export function names(count: number): readonly NodeId[] {
  return Array.from({ length: count }, (_, index) => nodeId(`n${index + 1}`));
}

/**
 * The nodes of a cluster by name. When nodes start, only the votes of the `candidates` arrive. Nodes that are not among the `first` ones
 * join later.
 */
export function nodesOf(
  nodes: readonly NodeId[],
  candidates: readonly NodeId[],
  earlier: Earlier = NEW,
  options: Omit<ZabOptions, "self" | "nodes"> = {},
  first: readonly NodeId[] = nodes,
): Nodes {
  return Object.fromEntries(
    nodes.map((self) => {
      const config = zabConfig({ self, nodes: first.includes(self) ? first : [], ...options });
      const start: typeof zab.start = (config, durable) => {
        const { state, effects } = zab.start(config, durable);
        const isHeard = candidates.includes(self);
        return { state, effects: effects.filter((effect) => isHeard || effect.type !== "send") };
      };
      const initial = (): Durable => earlier.disk(self);
      return [self, { protocol: { ...zab, initial, start }, config }];
    }),
  );
}

/** The same after the last node has become the leader, and all others have accepted its history, which is empty. */
export function nodesWithLeader(nodes: readonly NodeId[], options: Omit<ZabOptions, "self" | "nodes"> = {}): Nodes {
  const last = nodes.at(-1) ?? nodeId("n1");
  return running(nodesOf(nodes, nodes, NEW, options), [{ node: last, input: { type: "timeout", timer: "heartbeat" } }]);
}

/** The options of a cluster that begins so. Nodes that restart need a prefix, see `running`. */
export function beginningWithLeader(
  nodes: readonly NodeId[],
  options: Omit<ZabOptions, "self" | "nodes">,
  restarts: boolean,
): Beginning<Zab> {
  if (!restarts) return { nodes: nodesWithLeader(nodes, options) };
  return afterTimeout(nodesOf(nodes, nodes, NEW, options), nodes.at(-1) ?? nodeId("n1"), "heartbeat");
}

const transaction = (epoch: number, command: string): Entry => ({ type: "command", epoch, command });

function disk(currentEpoch: number, ...entries: readonly Entry[]): Durable {
  const history = log.append(log.emptyLog<Entry>(), entries);
  return { acceptedEpoch: currentEpoch, currentEpoch, log: history, snapshot: null };
}

/** A new cluster. */
export const NEW: Earlier = { broadcast: [], committed: [], disk: () => disk(0) };

const [first, second] = [transaction(3, "first"), transaction(3, "second")];

/** All nodes but n1 have accepted the epoch of n3, and have committed two transactions. n1 has never run. */
export const COMMITTED: Earlier = {
  broadcast: ["first", "second"],
  committed: [first, second].map((entry, at) => ({ index: at + 1, entry, term: 3 })),
  disk: (self) => (self === "n1" ? disk(0) : disk(3, first, second)),
};

/** The same after these nodes have replaced the first transaction by a snapshot. */
export const COMPACTED: Earlier = {
  ...COMMITTED,
  disk(self) {
    const whole = COMMITTED.disk(self);
    const snapshot = { index: 1, epoch: first.epoch, chunks: self === "n2" ? OTHER_CHUNKS : SNAPSHOT };
    return self === "n1" ? whole : { ...whole, log: log.dropThrough(whole.log, 1), snapshot };
  },
};

/**
 * Two leaders have each left a transaction on their own disks only: n1 in the first epoch, and then n2, whose history the others but n1
 * had accepted before.
 */
export const TWO_LEADERS: Earlier = {
  broadcast: ["of n1", "of n2"],
  committed: [],
  disk(self) {
    switch (self) {
      case "n1":
        return disk(1, transaction(1, "of n1"));
      case "n2":
        return disk(2, transaction(2, "of n2"));
      default:
        return disk(2);
    }
  },
};
