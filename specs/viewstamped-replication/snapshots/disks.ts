/** The disks after view 3, in which n3 has ordered x and y. */

import { log } from "@quorate/core";
import { groupOf, viewstampedReplication } from "@quorate/core/viewstamped-replication";
import type { Config, Durable, Entry } from "@quorate/core/viewstamped-replication";
import { SNAPSHOT } from "../shared/properties.ts";

const VIEW = 3;
const X = { type: "command", view: VIEW, command: "x" } as const;
const Y = { type: "command", view: VIEW, command: "y" } as const;

/** The operations that were committed and delivered before the run. */
export const EARLIER = [X, Y].map((entry, at) => ({ index: at + 1, entry, term: VIEW }));

/** The disk of a node that has delivered both operations, and has a snapshot of the first `index`. */
export function currentDisk(config: Config, index: number): Durable {
  const disk = normalIn(config, VIEW, [X, Y]);
  const snapshot = { index, view: VIEW, group: groupOf(disk), chunks: SNAPSHOT };
  return { ...disk, commitNumber: EARLIER.length, log: log.dropThrough(disk.log, index), snapshot };
}

/** The possible disks of the late node. Their commit-number is 0. */
export const lateDisks = {
  /** The node has ordered w as the primary of an earlier view, and no other node has got it. */
  stale: (config: Config): Durable => {
    const view = config.nodes.indexOf(config.self) + 1;
    return normalIn(config, view, [{ type: "command", view, command: "w" }]);
  },
  short: (config: Config): Durable => normalIn(config, VIEW, [X]),
  lost: (config: Config): Durable => viewstampedReplication.initial({ ...config, disk: 1 }),
};

function normalIn(config: Config, view: number, entries: readonly Entry[]): Durable {
  const empty = viewstampedReplication.initial(config);
  return { ...empty, view, lastNormal: view, log: log.append(empty.log, entries) };
}
