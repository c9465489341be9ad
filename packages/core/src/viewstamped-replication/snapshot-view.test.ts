/** A node passes on a snapshot of a view that it has not entered. */

import { expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import { exchange } from "../conformance/exchange.ts";
import { nodeId } from "../protocol.ts";
import { epochOf } from "./epochs.ts";
import { viewstampedReplication, vrConfig } from "./index.ts";
import type { ViewstampedReplication } from "./index.ts";

const [a, b, c, d, e] = [nodeId("a"), nodeId("b"), nodeId("c"), nodeId("d"), nodeId("e")];

test("a node of an earlier epoch takes the snapshot that a replaced node has got from the next group", () => {
  const nodes = [a, b, c, d, e];
  const members = nodes.map((self) => ({ id: self, config: vrConfig({ self, nodes }) }));
  const cluster = new Cluster<ViewstampedReplication>(viewstampedReplication, members, "synchronous");
  cluster.input(a, { type: "timeout", timer: "silence" });
  cluster.settle();
  // d and e miss the removal of e, and a command of the next epoch.
  cluster.input(a, { type: "request", request: { type: "reconfigure", nodes: [a, b, c, d] } });
  exchange(cluster, [a, b, c]);
  cluster.input(a, { type: "request", request: { type: "broadcast", commands: ["x"] } });
  exchange(cluster, [a, b, c]);
  cluster.input(a, { type: "request", request: { type: "compact", index: 2, chunks: ["s"] } });
  for (const envelope of cluster.inFlight) cluster.remove(envelope);
  cluster.input(e, { type: "timeout", timer: "silence" });
  exchange(cluster, [a, e]);
  cluster.input(e, { type: "timeout", timer: "heartbeat" });
  exchange(cluster, [d, e]);
  expect(cluster.outputs.filter(({ output }) => output.type === "restore").map(({ node }) => node)).toEqual([e, d]);
});

test("a node of an earlier epoch takes the entries of a replaced node that has got only a part of the next epoch", () => {
  const nodes = [a, b, c, d, e];
  const members = nodes.map((self) => ({ id: self, config: vrConfig({ self, nodes, entriesPerMessageMax: 2 }) }));
  const cluster = new Cluster<ViewstampedReplication>(viewstampedReplication, members, "synchronous");
  const hasDelivered = (id: string) =>
    cluster.outputs.some(({ node, output }) => node === id && output.type === "deliver");
  cluster.input(a, { type: "timeout", timer: "silence" });
  cluster.settle();
  for (const request of [
    { type: "reconfigure", nodes: [a, b, c, d] },
    { type: "broadcast", commands: ["x", "y"] },
    { type: "reconfigure", nodes: [a, b, d] },
  ] as const) {
    cluster.input(a, { type: "request", request });
    exchange(cluster, [a, b, c]);
  }
  for (const envelope of cluster.inFlight) cluster.remove(envelope);
  cluster.input(e, { type: "timeout", timer: "silence" });
  for (let part = 0; part < 2; part++) {
    exchange(cluster, [a, e], "newState");
    exchange(cluster, [a, e], "getState");
  }
  expect(hasDelivered(e)).toBe(true);
  cluster.input(e, { type: "timeout", timer: "heartbeat" });
  exchange(cluster, [d, e]);
  cluster.input(d, { type: "timeout", timer: "silence" });
  expect(cluster.inFlight.filter(({ from }) => from === d).map(({ message }) => epochOf(message.view))).toContain(1);
});
