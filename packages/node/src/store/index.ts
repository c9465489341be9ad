/** The replicated key-value store: etcd's data model as a deterministic state machine over immutable values. */

export { TXN_NESTING_MAX } from "./commands.ts";
export { isCompacting, isSwept, pilesUp, Sweeper } from "./compact.ts";
export { eventsSince } from "./events.ts";
export type { Events } from "./events.ts";
export { hashKv, hashKvInSlices } from "./hash.ts";
export type { KvHash } from "./hash.ts";
export { indexSizeOf } from "./index-size.ts";
export { KEPT_BYTES_MAX, KEPT_BYTES_MIN } from "./kept-reads.ts";
export { keyOf } from "./keys.ts";
export { workOut } from "./long-commands.ts";
export { opsIn } from "./own-puts.ts";
export { storeMachine } from "./machine.ts";
export { isSorted, keysInParts, surveyOf } from "./long-range.ts";
export { range, rangeInSlices } from "./range.ts";
export { wantsAll } from "./range-order.ts";
export { quietUntil } from "./first-change.ts";
export { membersIn } from "./manifest.ts";
export { withMembers } from "./members.ts";
export { isCrowdedFor, leastBytesOf, reachAtWorst, reachOf } from "./reach.ts";
export { passWorkOf, scansIn, scanWorkOf } from "./scans.ts";
export { Segmenter } from "./segments/segmenter.ts";
export { bytesOfChunk, receivedChunk, sentChunk } from "./sent-chunks.ts";
export { lengthOfRead } from "./read-length.ts";
export type { ReadLength } from "./read-length.ts";
export { canBeSaved, contentOf, pageOf, pagesOf, withChunksOf } from "./snapshot.ts";
export { alarmsOf, compactedOf, keyCountOf, keysFrom, leaseGrantOf, leasesOf, leaseTtlOf } from "./state.ts";
export {
  archivedBetween,
  changesBetween,
  diskSizeOf,
  isFull,
  isRemoved,
  lessorTermOf,
  membersOf,
  revisionOf,
  sizeInUseOf,
  sizeOf,
} from "./state.ts";
export { Pace, whole } from "./slices.ts";
export type { Slices } from "./slices.ts";
export type { StoreState } from "./state.ts";
export { readsOf } from "./txn.ts";
export type { Reads } from "./txn.ts";
export { countNow, eachKeyNow } from "./versions.ts";
export type * from "./types.ts";
export { versionAfter } from "./versions.ts";
