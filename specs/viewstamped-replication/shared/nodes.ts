/** The clusters of the specs of Viewstamped Replication. */

import { isEqual } from "@quorate/checker";
import type { ClusterNode } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { viewstampedReplication, vrConfig } from "@quorate/core/viewstamped-replication";
import type { Durable, ViewstampedReplication, VrOptions } from "@quorate/core/viewstamped-replication";
import { running } from "../../shared/running.ts";

export type Nodes = { readonly [name: string]: ClusterNode<ViewstampedReplication> };

type Options = Omit<VrOptions, "self" | "nodes">;

/** The names n1, n2 and so on. They are the primaries of the views 1, 2 and so on in this order. */
export function names(count: number): readonly NodeId[] {
  return Array.from({ length: count }, (_, index) => nodeId(`n${index + 1}`));
}

/** The nodes of a new cluster by name. Those that are not among the `first` ones join later. */
export function nodesOf(nodes: readonly NodeId[], options: Options = {}, first: readonly NodeId[] = nodes): Nodes {
  return Object.fromEntries(
    nodes.map((self) => {
      const config = vrConfig({ self, nodes: first.includes(self) ? first : [], ...options });
      return [self, { protocol: viewstampedReplication, config }];
    }),
  );
}

/** The same after the first view has begun: n1 is its primary, and all others are normal in it. */
export function nodesInView1(nodes: readonly NodeId[], options: Options = {}): Nodes {
  const [first = nodeId("n1")] = nodes;
  return running(nodesOf(nodes, options), [{ node: first, input: { type: "timeout", timer: "silence" } }]);
}

/** The nodes, which lose their disks when they crash. One that has written nothing since the beginning has nothing to lose. */
export function withoutDisks(nodes: Nodes): Nodes {
  return Object.fromEntries(
    Object.entries(nodes).map(([name, { protocol, config }]) => {
      const start: typeof protocol.start = (own, durable) => {
        return isEqual(durable, protocol.initial(own))
          ? protocol.start(own, durable)
          : viewstampedReplication.start(own, emptied(own, durable));
      };
      return [name, { config, protocol: { ...protocol, start } }];
    }),
  );
}

function emptied(config: ViewstampedReplication["config"], { disks }: Durable): Durable {
  const lost = disks[config.nodes.indexOf(config.self)] ?? 0;
  return viewstampedReplication.initial({ ...config, disk: lost + 1 });
}
