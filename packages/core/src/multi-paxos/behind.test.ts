/** State transfer between epochs, while a candidate of the earlier epoch still works. */

import { expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import { exchange } from "../conformance/exchange.ts";
import { a, b, broadcast, request, timeout } from "../conformance/multi-paxos-scenario.ts";
import { slice } from "../log/index.ts";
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

test("a candidate does not deliver a slot that was chosen at a higher ballot, which a former leader could replace", () => {
  const [f, g] = [nodeId("f"), nodeId("g")];
  const nodes = [a, b, c, d, e, f, g];
  const members = nodes.map((self) => {
    return { id: self, config: multiPaxosConfig({ self, nodes, entriesPerMessageMax: 1 }) };
  });
  const cluster = new Cluster<MultiPaxos>(multiPaxos, members, "synchronous");
  // At ballot 1, a needs one more promise.
  cluster.input(a, timeout("election"));
  exchange(cluster, [a, d, e]);
  // At ballot 2, only b accepts v.
  cluster.input(b, timeout("election"));
  exchange(cluster, [b, d, e, f]);
  cluster.input(b, broadcast("v"));
  // At ballot 3, x is chosen, and the epoch ends.
  cluster.input(c, timeout("election"));
  exchange(cluster, [c, d, e, f]);
  cluster.input(c, broadcast("x"));
  cluster.input(c, request({ type: "reconfigure", nodes: [c, d, g], learners: [] }));
  exchange(cluster, [c, d, e, f]);
  for (const envelope of cluster.inFlight) if (envelope.from === c) cluster.remove(envelope);
  // g gets x from the next epoch, and then promises ballot 1.
  cluster.input(c, timeout("heartbeat"));
  exchange(cluster, [c, g], "chosenSlots");
  exchange(cluster, [c, g], "getChosen");
  exchange(cluster, [a, g]);
  // After a restart, a accepts v.
  cluster.crash(a);
  cluster.start(a);
  exchange(cluster, [a, b]);
  const accepted = cluster.nodes.flatMap(({ id, disk }) => (id === a ? slice(disk.log, 1, 1) : []));
  expect(accepted).toMatchObject([{ command: "v" }]);
  const delivering = cluster.outputs.filter(({ output }) => output.type === "deliver").map(({ node }) => node);
  expect(delivering).toEqual([c, d, e, f, g]);
});

test("a node gets the latest snapshot if late proposals have overtaken the one that it has begun", () => {
  const nodes = [a, b, c];
  const members = nodes.map((self) => ({ id: self, config: multiPaxosConfig({ self, nodes }) }));
  const cluster = new Cluster<MultiPaxos>(multiPaxos, members, "synchronous");
  cluster.input(a, timeout("election"));
  cluster.settle();
  for (const input of [broadcast("x"), request({ type: "reconfigure", nodes, learners: [d] })]) {
    cluster.input(a, input);
    exchange(cluster, [a, b]);
  }
  const late = cluster.inFlight.slice(0, 2);
  expect(late.map(({ message }) => message.type)).toEqual(["accept", "learn"]);
  for (const envelope of cluster.inFlight) cluster.remove(envelope);
  // c gets the first chunk of a snapshot with x, and then x itself.
  cluster.input(a, request({ type: "compact", index: 1, chunks: ["s", "t"] }));
  cluster.input(a, timeout("heartbeat"));
  exchange(cluster, [a, c], "chosenSnapshot");
  exchange(cluster, [a, c], "getChosen");
  for (const envelope of late) cluster.deliver(envelope);
  cluster.input(a, request({ type: "compact", index: 2, chunks: ["u"] }));
  cluster.input(c, timeout("silence"));
  cluster.input(c, timeout("election"));
  for (let round = 0; round < 30; round++) {
    if (cluster.nodes[2]?.life?.timers.includes("heartbeat") === true) cluster.input(c, timeout("heartbeat"));
    cluster.input(a, timeout("heartbeat"));
    cluster.settle();
  }
  expect(cluster.outputs.at(-1)).toMatchObject({ node: c, output: { type: "restore", index: 2 } });
});
