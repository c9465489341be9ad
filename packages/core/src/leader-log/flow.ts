/** Limits for what a leader sends before it is answered, and for what it accepts before that is committed. */

import { lastIndex, slice } from "../log/index.ts";
import type { Log } from "../log/index.ts";
import { isRecord } from "../plain/plain.ts";
import type { Plain } from "../plain/plain.ts";
import { countWithin, sizeOf } from "../plain/size.ts";

export type FlowOptions = {
  /** The maximal number of entries in a message. Default: 256. */
  readonly entriesPerMessageMax?: number;
  /**
   * The maximal size of a message's entries together, by `sizeOf`. A larger entry is sent alone. Unlimited by default, since a
   * log may contain entries of any size, even if new commands are limited.
   */
  readonly bytesPerMessageMax?: number | null;
  /**
   * The maximal number of unanswered messages with entries for each follower. Default: 64. A step that sends such messages or takes
   * an answer copies the list of unanswered ones, so with many thousands of them the total time is quadratic in their number.
   */
  readonly inflightMax?: number;
  /**
   * The maximal number of unanswered chunks of a snapshot for each follower. Default: 1. With more, links should keep the order
   * of chunks: a chunk that overtakes another is refused, and has to be sent again.
   */
  readonly chunksInflightMax?: number;
  /**
   * No further chunk is sent while the unanswered ones have this size together, by `sizeOf`. A chunk that only stands for data on a disk
   * can state their size in a field `bytes`. With this limit, a transfer begins with few chunks. Unlimited by default.
   */
  readonly chunkBytesInflightMax?: number;
  /**
   * A follower lags if its answers are this many rounds of reads behind, or messages with entries. It then gets only few of the messages
   * for rounds and commits, since these could fill a slow line. Use the value of `inflightMax`. Unlimited by default.
   */
  readonly lagMax?: number;
  /** The maximal number of uncommitted entries at a leader that accepts more, unless there are none. Default: 4096. */
  readonly uncommittedMax?: number;
};

type WithoutDefault = "chunkBytesInflightMax" | "lagMax";

/** The options with their defaults. */
export type FlowLimits = Required<Omit<FlowOptions, WithoutDefault>> & Pick<FlowOptions, WithoutDefault>;

/** The limits for the chunks of a snapshot that are under way. */
export type ChunkLimits = Pick<FlowLimits, "chunksInflightMax" | "chunkBytesInflightMax">;

/** @throws RangeError if a limit is not a positive safe integer */
export function flowLimits(options: FlowOptions): FlowLimits {
  const { entriesPerMessageMax = 256, bytesPerMessageMax = null, inflightMax = 64 } = options;
  const { chunksInflightMax = 1, chunkBytesInflightMax, lagMax, uncommittedMax = 4096 } = options;
  const optional = {
    ...(chunkBytesInflightMax === undefined ? {} : { chunkBytesInflightMax }),
    ...(lagMax === undefined ? {} : { lagMax }),
  };
  const limits = { entriesPerMessageMax, inflightMax, chunksInflightMax, uncommittedMax, ...optional };
  assertPositive(bytesPerMessageMax === null ? limits : { ...limits, bytesPerMessageMax });
  return { ...limits, bytesPerMessageMax };
}

/** @throws RangeError that names the first of these numbers that is not a positive safe integer */
export function assertPositive(numbers: Readonly<Record<string, number>>): void {
  for (const [name, number] of Object.entries(numbers)) {
    if (Number.isSafeInteger(number) && number >= 1) continue;
    throw new RangeError(`${name} is ${number}, and has to be a safe integer of at least 1.`);
  }
}

/** The entries from the index `next` on for one message, within its limits; at least one, if there is one. */
export function batch<E extends Plain>(
  { entriesPerMessageMax, bytesPerMessageMax = null }: Pick<FlowLimits, "entriesPerMessageMax"> & FlowOptions,
  log: Log<E>,
  next: number,
): readonly E[] {
  const count = countWithin(entriesPerMessageMax, bytesPerMessageMax);
  const entries = slice(log, next, Math.min(lastIndex(log), next - 1 + count));
  // A single entry is sent whatever its size.
  if (bytesPerMessageMax === null || entries.length <= 1) return entries;
  let bytes = 0;
  const end = entries.findIndex((entry) => (bytes += sizeOf(entry)) > bytesPerMessageMax);
  return end === -1 ? entries : entries.slice(0, Math.max(1, end));
}

/**
 * A transfer begins with one chunk, and gets this many times as far with each round trip. Its beginning is often repeated or given up:
 * both ends of a new connection report losses, and a leader may change.
 */
const GROWTH = 4;

/** The number after the last chunk that may be under way while the receiver waits for the chunk `wanted`. */
export function chunksEnd(limits: ChunkLimits, chunks: readonly Plain[], wanted: number): number {
  const { chunksInflightMax, chunkBytesInflightMax } = limits;
  if (chunkBytesInflightMax === undefined) return Math.min(wanted + chunksInflightMax, chunks.length);
  const endMax = Math.min(wanted + chunksInflightMax, GROWTH * wanted + 1, chunks.length);
  let end = Math.min(wanted, endMax);
  for (let bytes = 0; end < endMax && bytes < chunkBytesInflightMax; end++) bytes += sizeOfChunk(chunks[end] ?? null);
  return end;
}

function sizeOfChunk(chunk: Plain): number {
  const stated = isRecord(chunk) ? chunk["bytes"] : undefined;
  return typeof stated === "number" && stated >= 0 ? stated : sizeOf(chunk);
}

/**
 * Whether a leader accepts `count` more commands. If everything is committed, it does so whatever their number, since repeated
 * refusals would not help.
 */
export function hasRoom(
  { uncommittedMax }: Pick<FlowLimits, "uncommittedMax">,
  log: Log<Plain>,
  commitIndex: number,
  count: number,
): boolean {
  const uncommitted = lastIndex(log) - commitIndex;
  return uncommitted === 0 || uncommitted + count <= uncommittedMax;
}
