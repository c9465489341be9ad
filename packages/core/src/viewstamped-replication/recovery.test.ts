/** Recovery, while messages to the node from before the loss of its disk are still under way. */

import { expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import type { Envelope } from "../conformance/cluster.ts";
import { a, b, broadcast, timeout } from "../conformance/viewstamped-replication-scenario.ts";
import { nodeId } from "../protocol.ts";
import { viewstampedReplication, vrConfig } from "./index.ts";
import type { ViewstampedReplication } from "./index.ts";

const c = nodeId("c");

test("an answer from before the loss of a disk does not end the recovery", () => {
  const nodes = [a, b, c];
  const members = nodes.map((self) => ({ id: self, config: vrConfig({ self, nodes }) }));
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
  const delivered = cluster.outputs.flatMap(({ node, output }) => {
    return node === b && output.type === "deliver" ? [output.command] : [];
  });
  expect(delivered).toEqual(["x", "y"]);
});
