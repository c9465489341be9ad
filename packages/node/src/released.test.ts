/** This version can open data directories of released versions, and clients see the same data. */

import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import * as z from "zod";
import { LocalCluster } from "./testing/local-cluster.ts";
import { askAll, readReleased, unpack } from "./testing/released.ts";

let cluster: LocalCluster;

afterEach(async () => {
  await cluster.close();
});

test.each([
  ["raft-3", "raft"],
  ["raft-4", "raft"],
  ["raft-4-layout-4", "raft"],
  ["raft-4-layout-5", "raft"],
  ["raft-4-layout-6", "raft"],
  ["zab-1", "zab"],
])("%s, left by a member that was killed", async (format, protocol) => {
  const released = readReleased(join(import.meta.dirname, `testing/released/${format}.json`));
  const { session } = z.object({ session: z.string() }).parse(released.answers);
  cluster = await LocalCluster.start(1, { protocol }, ({ dataDir }) => {
    unpack(released, dataDir);
    return Promise.resolve();
  });
  const leader = await cluster.leader();
  expect(await askAll(cluster.endpoint(leader), session)).toEqual(released.answers);
  // The directory now belongs to this version, and must open again.
  await cluster.stop(leader);
  await cluster.run(leader);
  await cluster.leader();
  expect(await askAll(cluster.endpoint(leader), session)).toEqual(released.answers);
});
