/**
 * For a protocol whose log has an entry for each read. The log is only cut at a command, so with reads alone it would grow without end.
 * The leader therefore adds a command that changes nothing, and the entries before it count towards the next cut.
 */

import type { TxnOp } from "../store/types.ts";
import type { CompactionLimits } from "./compaction.ts";

export const EMPTY_COMMAND: TxnOp = { type: "txn", compare: [], success: [], failure: [] };

/** About the size of a read's entry. */
export const READ_BYTES = 128;

/** With low limits, such commands would otherwise be a good part of the log. */
const READS_MIN = 100;

/** Whether so many entries behind the last command are as much as stays in the log after a cut. */
export function needsCommand(reads: number, limits: CompactionLimits): boolean {
  return reads >= READS_MIN && reads >= limits.kept * Math.min(limits.commands, limits.bytes / READ_BYTES);
}
