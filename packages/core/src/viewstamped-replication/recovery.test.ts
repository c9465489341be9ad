/** Recovery, while messages or nodes still have the state from before the loss of a disk. */

import { expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import type { Envelope } from "../conformance/cluster.ts";
import { a, b, broadcast, request, timeout } from "../conformance/viewstamped-replication-scenario.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { viewstampedReplication, vrConfig } from "./index.ts";
import type { ViewstampedReplication } from "./index.ts";

const [c, d, e] = [nodeId("c"), nodeId("d"), nodeId("e")];

/** A cluster in which each restart finds an empty disk. */
function clusterOf(nodes: readonly NodeId[], joining: readonly NodeId[] = []) {
  const members = [...nodes, ...joining].map((self) => {
    return { id: self, config: vrConfig({ self, nodes: nodes.includes(self) ? nodes : [] }) };
  });
  const losingDisks: typeof viewstampedReplication = {
    ...viewstampedReplication,
    start(config, durable) {
      const found = durable.view === 0 ? durable : viewstampedReplication.initial({ ...config, disk: 1 });
      return viewstampedReplication.start(config, found);
    },
  };
  const cluster = new Cluster<ViewstampedReplication>(losingDisks, members, "synchronous");
  /** Delivers the messages that `arrives` selects, and takes the others out of the network. */
  const exchange = (arrives: (envelope: Envelope<ViewstampedReplication>) => boolean) => {
    for (let next = cluster.inFlight.find(arrives); next !== undefined; next = cluster.inFlight.find(arrives)) {
      cluster.remove(next);
      cluster.deliver(next);
    }
    const others = cluster.inFlight;
    for (const envelope of others) cluster.remove(envelope);
    return others;
  };
  const deliveredAt = (id: NodeId) => {
    return cluster.outputs.flatMap(({ node, output }) =>
      node === id && output.type === "deliver" ? [output.command] : [],
    );
  };
  return { cluster, exchange, deliveredAt };
}

function among(...nodes: readonly NodeId[]): (envelope: Envelope<ViewstampedReplication>) => boolean {
  return ({ from, to }) => nodes.includes(from) && nodes.includes(to);
}

test("an answer from before the loss of a disk does not end the recovery", () => {
  const { cluster, exchange, deliveredAt } = clusterOf([a, b, c]);
  // c misses the beginning of view 1, and asks for the empty log twice. The first answer is slow.
  cluster.input(a, timeout("silence"));
  exchange(({ to }) => to !== c);
  cluster.input(a, timeout("heartbeat"));
  const slow = exchange(({ message }) => message.type !== "newState");
  cluster.input(a, timeout("heartbeat"));
  cluster.settle();
  // a and c commit x. Then c loses its disk, and gets the slow answer in its recovery.
  cluster.input(a, broadcast("x"));
  exchange(({ to }) => to !== b);
  cluster.crash(c);
  cluster.start(c);
  exchange(({ to, message }) => to !== c || message.type !== "newState");
  for (const envelope of slow) cluster.deliver(envelope);
  cluster.input(c, timeout("heartbeat"));
  cluster.settle();
  // b and c go on without a.
  cluster.crash(a);
  cluster.input(b, timeout("silence"));
  exchange(() => true);
  cluster.input(b, broadcast("y"));
  exchange(() => true);
  expect(deliveredAt(b)).toEqual(["x", "y"]);
});

test("a recovery does not end in an epoch that may be over", () => {
  const { cluster, exchange, deliveredAt } = clusterOf([a, b, c], [d, e]);
  // a ends the epoch, which b and c don't learn, and commits x with d.
  cluster.input(a, timeout("silence"));
  cluster.settle();
  cluster.input(a, request({ type: "reconfigure", nodes: [a, d, e] }));
  exchange(
    ({ to, message }) =>
      to === a || to === d || (message.view === 1 && !("commitNumber" in message && message.commitNumber > 0)),
  );
  cluster.input(a, broadcast("x"));
  exchange(among(a, d));
  expect(deliveredAt(d)).toEqual(["x"]);
  // a loses its disk. b and c answer it in another view of the old epoch, and then end that epoch too.
  cluster.crash(a);
  cluster.input(b, timeout("silence"));
  exchange(({ message }) => message.type !== "prepareOk");
  cluster.start(a);
  exchange(among(a, b, c));
  for (let beat = 0; beat < 2; beat++) {
    cluster.input(b, timeout("heartbeat"));
    exchange(among(a, b, c, e));
  }
  // a and e must not go on without d.
  for (let view = 0; view < 3; view++) {
    cluster.input(e, timeout("silence"));
    exchange(among(a, e));
    cluster.input(e, broadcast("w"));
    exchange(among(a, e));
  }
  expect(deliveredAt(e)).toEqual([]);
  // With d they do, and a recovers.
  cluster.input(e, timeout("silence"));
  cluster.settle();
  cluster.input(d, broadcast("y"));
  cluster.settle();
  expect(deliveredAt(e)).toEqual(["x", "y"]);
  cluster.input(a, timeout("heartbeat"));
  cluster.settle();
  cluster.input(a, timeout("heartbeat"));
  cluster.settle();
  expect(deliveredAt(a)).toEqual(["x", "x", "y"]);
});

test.each(["first", "last"])(
  "a response that comes %s does not count if its sender has lost its disk since",
  (place) => {
    const { cluster, exchange, deliveredAt } = clusterOf([a, b, c, d, e]);
    // c calls for view 2, but its message to b is slow. It loses its disk, and only d answers.
    cluster.input(a, timeout("silence"));
    cluster.settle();
    cluster.input(c, timeout("silence"));
    const slow = exchange(() => false).filter(({ to }) => to === b);
    cluster.crash(c);
    cluster.start(c);
    const response = exchange(({ to }) => to === d).filter(({ to }) => to === c);
    // d loses its disk too, and with it the number of c's disk.
    cluster.crash(d);
    cluster.start(d);
    exchange(among(a, b, d, e));
    if (place === "first") for (const envelope of response) cluster.deliver(envelope);
    cluster.input(c, timeout("heartbeat"));
    exchange(among(a, c, e));
    if (place === "last") for (const envelope of response) cluster.deliver(envelope);
    exchange(among(a, c, e));
    // c must not help to commit x, since b and d begin view 2 with its slow message.
    cluster.input(a, broadcast("x"));
    exchange((envelope) => among(a, c, e)(envelope) && envelope.message.type !== "commit");
    for (const envelope of slow) cluster.deliver(envelope);
    cluster.input(b, timeout("heartbeat"));
    exchange(among(b, d));
    cluster.input(b, broadcast("y"));
    exchange(among(b, d, e));
    cluster.input(b, timeout("heartbeat"));
    exchange(among(b, d, e));
    expect([a, b].map(deliveredAt)).toEqual([[], ["y"]]);
  },
);
