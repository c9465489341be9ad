/** The properties that `quorate-check recording` checks for running nodes with total order broadcast from Paxos. */

import { recordingSpec } from "@quorate/checker";
import { paxos } from "@quorate/core";
import type { Paxos } from "@quorate/core";
import { totalOrderWithLossReports } from "@quorate/core/equivalence";
import type { ReportLoss, Rounds } from "@quorate/core/equivalence";
import { broadcastMonitors, orderMonitors } from "../shared/total-order-monitors.ts";

export default recordingSpec<Rounds<Paxos, ReportLoss>>({
  protocol: totalOrderWithLossReports(paxos),
  nodeSteps: {
    /** A node never goes back to an earlier round. */
    roundsMonotonic: (before, after) => after.disk.instance.round >= before.disk.instance.round,
  },
  monitors: orderMonitors,
  complete: broadcastMonitors,
});
