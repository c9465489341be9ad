/** Delivery of committed entries, and of the reads that waited for them. */

import { slice } from "../log/index.ts";
import type { Log } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import type { Deliver, Readable } from "../total-order/index.ts";

/** An entry of the log. Only commands are delivered; all others are the protocol's own. */
export type LogEntry =
  | { readonly type: "command"; readonly command: Plain }
  | { readonly type: "noop" | "configuration" | "hole" };

/** A read that can be answered once everything up to `index` has been delivered here. */
export type KnownRead = { readonly id: Plain; readonly index: number };

/** The deliveries of a node, and the reads that wait for more. */
type Delivered = { readonly commitIndex: number; readonly reads: readonly KnownRead[] };

/** The commands after the index `after` up to and including `through`, in order. Both have to be in the log, or `after` before it. */
export function deliveriesIn(log: Log<LogEntry>, after: number, through: number): readonly Deliver[] {
  return delivering(log, after, through).map(({ output }) => output);
}

function delivering(log: Log<LogEntry>, after: number, through: number): Told<Deliver>[] {
  const effects: Told<Deliver>[] = [];
  for (const [at, entry] of slice(log, after + 1, through).entries()) {
    if (entry.type !== "command") continue;
    effects.push({ type: "output", output: { type: "deliver", index: after + 1 + at, command: entry.command } });
  }
  return effects;
}

/** The reads that can be answered after everything up to `index` has been delivered. */
export function readablesUpTo(reads: readonly KnownRead[], index: number): readonly Told<Readable>[] {
  return reads
    .filter((read) => read.index <= index)
    .map((read) => ({ type: "output", output: { type: "readable", ...read } }));
}

/** The entries up to `index` are committed. Delivers their commands in order, and answers the reads that waited for them. */
export function deliverUpTo(
  log: Log<LogEntry>,
  { commitIndex, reads }: Delivered,
  index: number,
): { readonly delivered: Delivered; readonly effects: readonly Told<Deliver | Readable>[] } {
  // Most steps end here, so this copies nothing.
  const effects: Told<Deliver | Readable>[] = delivering(log, commitIndex, index);
  for (const readable of readablesUpTo(reads, index)) effects.push(readable);
  return { delivered: { commitIndex: index, reads: reads.filter((read) => read.index > index) }, effects };
}

type Told<O> = { readonly type: "output"; readonly output: O };
