/** Random runs in which disks are lost, besides all other faults. What clients see has to be right all the same. */

import { env } from "node:process";
import { expect, test } from "vitest";
import { triesIn } from "../conformance/random-runs.ts";
import { demandProperties, rareSights } from "../conformance/total-order/runs.ts";
import type { Case, OrderSubject } from "../conformance/total-order/subject.ts";
import { vrMembers } from "../conformance/viewstamped-replication.ts";
import { vrOrder } from "../conformance/viewstamped-replication-order.ts";
import { lastIndex } from "../log/index.ts";
import { viewstampedReplication } from "./index.ts";
import type { Config, Durable, ViewstampedReplication } from "./index.ts";

/**
 * Half of the restarts of the last f nodes find an empty disk: if more nodes lose theirs, there may be no majority left that knows the
 * state. Any rule would do that depends on the disk alone, so that a run can be repeated. A node in recovery keeps its disk.
 */
function isLost({ nodes, self }: Config, { view, log, isRecovering }: Durable): boolean {
  if (view === 0 || isRecovering || nodes.indexOf(self) <= nodes.length / 2) return false;
  return (view + lastIndex(log)) % 2 === 0;
}

const subject: OrderSubject<ViewstampedReplication> = {
  ...vrOrder,
  protocol: {
    ...viewstampedReplication,
    start(config, durable) {
      const disk = (durable.disks[config.nodes.indexOf(config.self)] ?? 0) + 1;
      const found = isLost(config, durable) ? viewstampedReplication.initial({ ...config, disk }) : durable;
      return viewstampedReplication.start(config, found);
    },
  },
  // The properties of logs don't hold while an operation is missing on a lost disk.
  view: { ...vrOrder.view, matches: () => [] },
  mayLoseDelivered: true,
  watch: () => {
    let committed = 0;
    return {
      commitIndex: () => committed,
      onStep: (_config, _before, _input, { state }) => {
        committed = Math.max(committed, state.volatile.commitNumber);
      },
      sightsIn: (before, { state }) =>
        before.durable.isRecovering && !state.durable.isRecovering ? ["recovered"] : [],
    };
  },
};

const SMALL = { entriesPerMessageMax: 3, inflightMax: 3, uncommittedMax: 15, silentHeartbeats: 4 };
const three: Case<ViewstampedReplication> = { subject, members: vrMembers(["a", "b", "c"], SMALL) };
const five: Case<ViewstampedReplication> = { subject, members: vrMembers(["a", "b", "c", "d", "e"], SMALL) };

test.each([
  ["three nodes, one of which loses disks,", three],
  ["five nodes, two of which lose disks,", five],
  [
    "three nodes with several parts of a log under way",
    { subject, members: vrMembers(["a", "b", "c"], { ...SMALL, entriesPerMessageMax: 1, partsInflightMax: 3 }) },
  ],
])("%s deliver the same commands in the same order, and again once the faults end", async (_name, cluster) => {
  await demandProperties(cluster, { ...triesIn(env, 60), lengthMax: 300 });
});

test("the runs include recoveries", async () => {
  expect(await rareSights(three, { recovered: 0.5, commands: 30 }, { runs: 10, lengthMax: 1000 })).toEqual([]);
});
