/** State transfer between epochs, while a primary of the earlier epoch still works. */

import { expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import { exchange } from "../conformance/exchange.ts";
import { a, b, broadcast, request, timeout } from "../conformance/viewstamped-replication-scenario.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { viewstampedReplication, vrConfig } from "./index.ts";
import type { ViewstampedReplication } from "./index.ts";

const [c, d, e] = [nodeId("c"), nodeId("d"), nodeId("e")];

test("a replaced primary does not overwrite operations that a snapshot of a later epoch has shown to be committed", () => {
  const nodes = [a, b, c, d, e];
  const members = nodes.map((self) => ({ id: self, config: vrConfig({ self, nodes }) }));
  const cluster = new Cluster<ViewstampedReplication>(viewstampedReplication, members, "synchronous");
  const loseFrom = (node: NodeId): void => {
    for (const envelope of cluster.inFlight) if (envelope.from === node) cluster.remove(envelope);
  };
  // In view 1, only a and c get x.
  cluster.input(a, timeout("silence"));
  cluster.settle();
  cluster.input(a, broadcast("x"));
  exchange(cluster, [a, c]);
  loseFrom(a);
  // b begins view 2 without x, and orders w. a asks for that log, and the answer is slow.
  cluster.input(b, timeout("silence"));
  exchange(cluster, [b, d, e], "startView");
  loseFrom(b);
  cluster.input(b, broadcast("w"));
  exchange(cluster, [a, b], "newState");
  // c commits x in view 3, compacts it, and ends the epoch.
  cluster.input(d, timeout("silence"));
  exchange(cluster, [c, d, e]);
  cluster.input(c, request({ type: "compact", index: 1, chunks: ["s"] }));
  cluster.input(c, request({ type: "reconfigure", nodes: [a, c, d] }));
  exchange(cluster, [c, d, e]);
  loseFrom(c);
  // The snapshot makes a deliver its own x. Then the answer of b arrives, and a restarts.
  cluster.input(c, timeout("heartbeat"));
  exchange(cluster, [a, c], "newState");
  // a has left the view of b, and no longer waits for that answer.
  expect(cluster.nodes.find(({ id }) => id === a)?.life?.memory).toMatchObject({
    durable: { view: 3 },
    volatile: { commitNumber: 1, transfer: null },
  });
  exchange(cluster, [a, b]);
  cluster.settle();
  cluster.crash(a);
  cluster.start(a);
  const delivered = cluster.outputs.flatMap(({ node, output }) => {
    return node === a && output.type === "deliver" ? [output.command] : [];
  });
  expect(delivered).toEqual(["x", "x"]);
});

/** View 4 has committed x and ended the epoch. c has got only x from there, and is in view 3 with b, whose log is v, w. */
function withReplacedView(): Cluster<ViewstampedReplication> {
  const nodes = [a, b, c, d, e];
  const members = nodes.map((self) => ({ id: self, config: vrConfig({ self, nodes, entriesPerMessageMax: 1 }) }));
  const cluster = new Cluster<ViewstampedReplication>(viewstampedReplication, members, "synchronous");
  const loseAll = (): void => {
    for (const envelope of cluster.inFlight) cluster.remove(envelope);
  };
  // Only a has x of view 1, and only b has v and w of view 2.
  cluster.input(a, timeout("silence"));
  cluster.settle();
  cluster.input(a, broadcast("x"));
  cluster.input(b, timeout("silence"));
  exchange(cluster, [b, c, d], "startView");
  cluster.input(b, broadcast("v", "w"));
  loseAll();
  // b and d call for view 3, and their messages to c are slow.
  cluster.input(d, timeout("silence"));
  exchange(cluster, [b, d]);
  const slow = cluster.inFlight.filter(({ to }) => to === c);
  cluster.input(d, timeout("silence"));
  exchange(cluster, [a, d, e]);
  cluster.input(d, request({ type: "reconfigure", nodes }));
  exchange(cluster, [a, d, e]);
  loseAll();
  cluster.input(d, timeout("heartbeat"));
  exchange(cluster, [c, d], "newState");
  exchange(cluster, [c, d], "getState");
  for (const envelope of slow) cluster.deliver(envelope);
  return cluster;
}

test("a node with operations from a later epoch does not continue them with the log of a replaced view", () => {
  const cluster = withReplacedView();
  exchange(cluster, [b, c]);
  cluster.settle();
  const delivered = cluster.outputs.flatMap(({ node, output }) =>
    output.type === "deliver" ? [`${node} ${JSON.stringify(output.command)}`] : [],
  );
  expect(delivered.sort()).toEqual([a, b, c, d, e].map((node) => `${node} "x"`));
});

/** a leads three nodes. */
function ofThree(): Cluster<ViewstampedReplication> {
  const nodes = [a, b, c];
  const members = nodes.map((self) => ({ id: self, config: vrConfig({ self, nodes }) }));
  const cluster = new Cluster<ViewstampedReplication>(viewstampedReplication, members, "synchronous");
  cluster.input(a, timeout("silence"));
  cluster.settle();
  return cluster;
}

test("a node gets the latest snapshot if late operations have overtaken the one that it has begun", () => {
  const cluster = ofThree();
  for (const input of [broadcast("x"), request({ type: "reconfigure", nodes: [a, b, c] })]) {
    cluster.input(a, input);
    exchange(cluster, [a, b]);
  }
  const late = cluster.inFlight.slice(0, 2);
  expect(late.map(({ message }) => message.type)).toEqual(["prepare", "commit"]);
  for (const envelope of cluster.inFlight) cluster.remove(envelope);
  // c gets the first chunk of a snapshot with x, and then x itself.
  cluster.input(a, request({ type: "compact", index: 1, chunks: ["s", "t"] }));
  cluster.input(a, timeout("heartbeat"));
  exchange(cluster, [a, c], "newSnapshot");
  exchange(cluster, [a, c], "getState");
  for (const envelope of late) cluster.deliver(envelope);
  cluster.input(a, request({ type: "compact", index: 2, chunks: ["u"] }));
  for (let round = 0; round < 30; round++) {
    cluster.input(a, timeout("heartbeat"));
    cluster.settle();
  }
  expect(cluster.outputs.at(-1)).toMatchObject({ node: c, output: { type: "restore", index: 2 } });
});

test("a primary repairs a reported loss, also to a node that it has once asked for the end of an epoch", () => {
  const cluster = ofThree();
  cluster.input(a, request({ type: "reconfigure", nodes: [a, b, c] }));
  exchange(cluster, [a, c], "prepareOk");
  exchange(cluster, [a, b]);
  // c hears of the next epoch from b, and enters it by the commit of a, before b has answered.
  cluster.input(b, timeout("silence"));
  exchange(cluster, [b, c], "getState");
  cluster.settle();
  cluster.input(b, request({ type: "transferLeadership", to: c }));
  cluster.settle();
  cluster.input(c, broadcast("x"));
  for (const envelope of cluster.inFlight) cluster.remove(envelope);
  cluster.input(c, request({ type: "reportLoss", node: b }));
  cluster.settle();
  expect(cluster.outputs.filter(({ output }) => output.type === "deliver").map(({ node }) => node)).toEqual([c, b]);
});
