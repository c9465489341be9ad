/** The sender of a snapshot may lose its disk, and get another node's snapshot with the same index. */

import { describe, expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import { exchange } from "../conformance/exchange.ts";
import { nodeId } from "../protocol.ts";
import { viewstampedReplication, vrConfig } from "./index.ts";
import type { ViewstampedReplication } from "./index.ts";

const [a, b, c] = [nodeId("a"), nodeId("b"), nodeId("c")];
const nodes = [a, b, c];

/** c has missed x, which a has on its disk number `disk` as these chunks. The first one is in flight. */
function sending(isLaterEpoch: boolean, disk: number, chunks: readonly string[]) {
  const members = nodes.map((self) => ({ id: self, config: vrConfig({ self, nodes, chunksInflightMax: 1 }) }));
  const step: typeof viewstampedReplication.step = (config, state, input) =>
    viewstampedReplication.step(config.self === a ? { ...config, disk } : config, state, input);
  const cluster = new Cluster<ViewstampedReplication>({ ...viewstampedReplication, step }, members, "synchronous");
  cluster.input(a, { type: "timeout", timer: "silence" });
  cluster.settle();
  cluster.input(a, { type: "request", request: { type: "broadcast", commands: ["x"] } });
  if (isLaterEpoch) cluster.input(a, { type: "request", request: { type: "reconfigure", nodes } });
  exchange(cluster, [a, b]);
  cluster.input(a, { type: "request", request: { type: "compact", index: 1, chunks } });
  for (const envelope of cluster.inFlight) cluster.remove(envelope);
  cluster.input(a, { type: "timeout", timer: "heartbeat" });
  exchange(cluster, [a, c], "newSnapshot");
  return cluster;
}

describe.each([true, false])("from a later epoch: %s", (isLaterEpoch) => {
  test.each([[["new 1", "new 2"]], [["new"]]])("a node with a chunk of the lost disk restores only %j", (chunks) => {
    const cluster = sending(isLaterEpoch, 1, chunks);
    for (const envelope of cluster.inFlight) cluster.remove(envelope);
    const lost = sending(isLaterEpoch, 0, ["old 1", "old 2"]);
    for (const envelope of lost.inFlight.filter(({ to }) => to === c)) cluster.deliver(envelope);
    cluster.settle();
    const restored = cluster.outputs.filter(({ output }) => output.type === "restore");
    expect(restored).toMatchObject([{ node: c, output: { chunks } }]);
  });
});
