/**
 * Converts the state to chunks of plain data, and back.
 *
 * The first chunk, the manifest, contains the small fields and the shape of each tree. Nearly every other chunk is a leaf: the same
 * page, not a copy, and its entries may be only on the disk. So a snapshot takes hardly any memory, and two snapshots of one
 * store share the chunks that did not change in between (`===`). These need not be written to the disk again. `sent-chunks.ts`
 * has the forms in which other members receive them.
 */

import { InvariantViolation } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { sweptBy, sweptOf } from "./compact.ts";
import { checkedManifest, chunkCountOf, FORMAT } from "./manifest.ts";
import type { Manifest, SegmentsManifest, TreeManifest, TreeName } from "./manifest.ts";
import { byAttachment, byKey, byLease, byRevision, byVersion } from "./orders.ts";
import type { Attachment, Change, Lease, Past } from "./orders.ts";
import { hasFields, isBytes, isCount, isGrantedLeaseId, isLeaseId } from "./plain.ts";
import { isList } from "@quorate/core/plain";
import { isOneOf, isPositive } from "./plain.ts";
import type { Check } from "./plain.ts";
import { isKeyFilter } from "./segments/key-filter.ts";
import type { KeyFilter } from "./segments/key-filter.ts";
import { segmentsOf, treesOf } from "./segments/segments.ts";
import type { Segments } from "./segments/segments.ts";
import type { StoreState } from "./state.ts";
import { Page } from "../pages/page.ts";
import type { Runs } from "../pages/page.ts";
import type { Leaf, Order, Tree } from "./tree/node.ts";
import { checkedLeaf, countIn, joined, partsOf, treeOf } from "./tree/shape.ts";
import type { KeyValue } from "./types.ts";

/** Whether `toChunks` is quick. A snapshot can hold an unfinished compaction, but not an unfinished deletion. */
export function canBeSaved({ deletions }: StoreState): boolean {
  return deletions.length === 0;
}

/** Does the work that is left, unless `fromChunks` would find it again. */
function readyToSave(state: StoreState): StoreState {
  return canBeSaved(state) && sweptBy(state.changes, state.compacted) < state.compacted ? state : sweptOf(state);
}

/** Takes long unless `canBeSaved`. */
export function toChunks(state: StoreState): readonly Plain[] {
  return withChunksOf(state, []);
}

/** The chunks `others`, and then those of the store. There may be a hundred thousand, so it takes long to add others to them later. */
export function withChunksOf(state: StoreState, others: readonly Plain[]): readonly Plain[] {
  const {
    current,
    history,
    segments,
    changes,
    leases,
    attachments,
    swept: _swept,
    deletions: _deletions,
    ...small
  } = readyToSave(state);
  const chunks = new ChunkWriter();
  // In the order of the chunks.
  const trees = {
    current: chunks.tree(current),
    history: chunks.tree(history),
    changes: chunks.tree(changes),
    leases: chunks.tree(leases),
    attachments: chunks.tree(attachments),
  };
  const manifest: Manifest =
    segments === null
      ? { ...small, format: FORMAT.withoutSegments, trees }
      : { ...small, format: FORMAT.withSegments, trees, segments: chunks.segments(segments) };
  return joined([others, [manifest], ...chunks.lists]);
}

/** Collects the chunks after the manifest. Each call returns what the manifest says of them. */
class ChunkWriter {
  readonly lists: (readonly Plain[])[] = [];

  tree<T extends Plain, K extends Plain>(tree: Tree<T, K>): TreeManifest {
    const { leaves, shape } = partsOf(tree);
    for (const list of leaves) this.lists.push(list);
    return { leaves: countIn(leaves), shape };
  }

  segments({ closed, open }: Segments): SegmentsManifest {
    const manifests = closed.map(({ versions, end, filter }) => {
      const tree = this.tree(versions);
      if (filter !== null) this.lists.push([filter]);
      return { versions: tree, end, hasFilter: filter !== null };
    });
    return { closed: manifests, open: this.tree(open) };
  }
}

/** The pages of a store, also while work is left, except for those that only unfinished deletions refer to. */
export function pagesOf(state: StoreState): readonly Plain[] {
  const { current, history, segments, changes, leases, attachments } = state;
  const trees: readonly Tree<Plain, Plain>[] = [current, history, changes, leases, attachments, ...treesOf(segments)];
  return joined(trees.flatMap((tree) => partsOf(tree).leaves));
}

/** A chunk as plain data: the entries of a page. `pageOf` converts these to a page again. */
export function contentOf(chunk: Plain): Plain {
  return chunk instanceof Page ? chunk.runs : chunk;
}

/** Converts a received chunk to a page if it contains a page's entries. `fromChunks` checks the rest. */
export function pageOf(chunk: Plain): Plain {
  const first = isList(chunk) && isList(chunk[0] ?? null) ? firstOf(chunk) : null;
  if (first === null) return chunk;
  const { isKeyValue, isPast, isChange } = entriesUpTo(Number.MAX_SAFE_INTEGER);
  if (isKeyValue(first)) return checkedLeaf(byKey, runsOf(isKeyValue, chunk, "current"));
  if (isPast(first)) return checkedLeaf(byVersion, runsOf(isPast, chunk, "history"));
  if (isChange(first)) return checkedLeaf(byRevision, runsOf(isChange, chunk, "changes"));
  if (isLease(first)) return checkedLeaf(byLease, runsOf(isLease, chunk, "leases"));
  if (isAttachment(first)) return checkedLeaf(byAttachment, runsOf(isAttachment, chunk, "attachments"));
  return chunk;
}

function firstOf([run]: readonly Plain[]): Plain {
  return run !== undefined && isList(run) ? (run[0] ?? null) : null;
}

/** @throws InvariantViolation if the chunks are not those of a store */
export function fromChunks(chunks: readonly Plain[]): StoreState {
  const manifest = checkedManifest(chunks[0] ?? null);
  const { format: _, trees, segments: listed, ...small } = manifest;
  const wanted = chunkCountOf(manifest);
  if (wanted !== chunks.length) {
    throw new InvariantViolation(`the manifest of a snapshot lists ${wanted} chunks, but there are ${chunks.length}`);
  }
  const reader = new ChunkReader(chunks);
  const { isKeyValue, isPast, isChange } = entriesUpTo(small.revision);
  // In the order of the chunks.
  const current = reader.tree("current", trees.current, byKey, isKeyValue);
  const history = reader.tree("history", trees.history, byVersion, isPast);
  const changes = reader.tree("changes", trees.changes, byRevision, isChange);
  const leases = reader.tree("leases", trees.leases, byLease, isLease);
  const attachments = reader.tree("attachments", trees.attachments, byAttachment, isAttachment);
  const segments = listed === undefined ? null : reader.segments(listed, isPast);
  const swept = sweptBy(changes, small.compacted);
  return { ...small, swept, deletions: [], current, history, segments, changes, leases, attachments };
}

/** Takes the chunks after the manifest, in their order. */
class ChunkReader {
  readonly #chunks: readonly Plain[];
  #next = 1;

  constructor(chunks: readonly Plain[]) {
    this.#chunks = chunks;
  }

  tree<T extends Plain, K>(
    name: TreeName,
    { leaves, shape }: TreeManifest,
    order: Order<T, K>,
    isEntry: IsEntry<T>,
  ): Tree<T, K> {
    const from = this.#next;
    this.#next += leaves;
    const leafIn = (chunk: Plain, at: number): Leaf<T, K> => {
      if (!(chunk instanceof Page)) return checkedLeaf(order, runsOf(isEntry, chunk, name, from + at));
      // This member has written the page itself, or checked it on arrival.
      if (order.isSeldomRead === true) chunk.onSeldomRead();
      return chunk;
    };
    return treeOf(order, this.#chunks.slice(from, this.#next).map(leafIn), shape);
  }

  segments({ closed, open }: SegmentsManifest, isPast: IsEntry<Past>): Segments {
    const segments = closed.map(({ versions, end, hasFilter }) => ({
      versions: this.tree("history", versions, byVersion, isPast),
      end,
      filter: hasFilter ? this.#filter() : null,
    }));
    return segmentsOf(segments, this.tree("history", open, byVersion, isPast));
  }

  #filter(): KeyFilter {
    const at = this.#next++;
    const chunk = this.#chunks[at] ?? null;
    if (isKeyFilter(chunk)) return chunk;
    throw new InvariantViolation(`chunk ${at} of a snapshot should be the filter of a segment, but is something else`);
  }
}

type IsEntry<T extends Plain> = (value: Plain) => value is T;

function runsOf<T extends Plain>(isEntry: IsEntry<T>, chunk: Plain, name: TreeName, at?: number): Runs<T> {
  const isRun = (run: Plain): run is readonly T[] => isList(run) && run.every(isEntry);
  if (isList(chunk) && chunk.every(isRun)) return chunk;
  const which = at === undefined ? "a chunk" : `chunk ${at}`;
  throw new InvariantViolation(
    `${which} of a snapshot should contain entries of the tree "${name}", but contains others`,
  );
}

/** Checks entries of a store whose newest revision is `last`. */
function entriesUpTo(last: number): {
  readonly isKeyValue: IsEntry<KeyValue>;
  readonly isPast: IsEntry<Past>;
  readonly isChange: IsEntry<Change>;
} {
  const isRevision: Check = (value) => isPositive(value) && typeof value === "number" && value <= last;
  const kv = hasFields({
    key: isBytes,
    value: isBytes,
    createRevision: isRevision,
    modRevision: isRevision,
    version: isPositive,
    lease: isLeaseId,
  });
  const past = hasFields({ kv, until: isRevision });
  const change = hasFields({
    revision: isRevision,
    sub: isCount,
    type: isOneOf("put", "delete"),
    key: isBytes,
    replaced: isCount,
  });
  return {
    isKeyValue: (value): value is KeyValue => kv(value),
    isPast: (value): value is Past => past(value),
    isChange: (value): value is Change => change(value),
  };
}

const leaseFields = hasFields({ id: isGrantedLeaseId, ttl: isCount, grant: isPositive });
const attachmentFields = hasFields({ lease: isGrantedLeaseId, key: isBytes });

function isLease(value: Plain): value is Lease {
  return leaseFields(value);
}

function isAttachment(value: Plain): value is Attachment {
  return attachmentFields(value);
}
