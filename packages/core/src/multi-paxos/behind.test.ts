/** State transfer between epochs, while a candidate of the earlier epoch still works. */

import { expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import { exchange } from "../conformance/exchange.ts";
import { a, b, broadcast, request, timeout } from "../conformance/multi-paxos-scenario.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { multiPaxos, multiPaxosConfig } from "./index.ts";
import type { MultiPaxos } from "./index.ts";

const [c, d, e] = [nodeId("c"), nodeId("d"), nodeId("e")];

test("a candidate does not deliver a proposal that a chosen slot has replaced between two parts of a promise", () => {
  const nodes = [a, b, c, d, e];
  const members = nodes.map((self) => {
    return { id: self, config: multiPaxosConfig({ self, nodes, entriesPerMessageMax: 1 }) };
  });
  const cluster = new Cluster<MultiPaxos>(multiPaxos, members, "synchronous");
  const loseFrom = (node: NodeId): void => {
    for (const envelope of cluster.inFlight) if (envelope.from === node) cluster.remove(envelope);
  };
  // At ballot 1, only a accepts v and w.
  cluster.input(a, timeout("election"));
  cluster.settle();
  cluster.input(a, broadcast("v", "w"));
  loseFrom(a);
  // At ballot 2, b gets the promise of d, and from a the part with v.
  cluster.input(b, timeout("silence"));
  cluster.input(b, timeout("election"));
  exchange(cluster, [b, d]);
  exchange(cluster, [a, b], "promise");
  // At ballot 3, x is chosen, and the epoch ends.
  cluster.input(c, timeout("silence"));
  cluster.input(c, timeout("election"));
  exchange(cluster, [c, d, e]);
  cluster.input(c, broadcast("x"));
  cluster.input(c, request({ type: "reconfigure", nodes: [a, c, d], learners: [] }));
  exchange(cluster, [c, d, e]);
  loseFrom(c);
  // a gets x from the next epoch, and then sends the part with w.
  cluster.input(c, timeout("heartbeat"));
  exchange(cluster, [a, c], "chosenSlots");
  exchange(cluster, [a, c], "getChosen");
  exchange(cluster, [a, b]);
  const delivered = cluster.outputs.flatMap(({ node, output }) => {
    return output.type === "deliver" ? [[node, output.command]] : [];
  });
  expect(delivered).toEqual([c, d, e, a].map((node) => [node, "x"]));
});
