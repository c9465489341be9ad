/**
 * Converts the state to chunks of plain data, and back.
 *
 * The first chunk, the manifest, contains the small fields and the shape of each tree. Each other chunk is a leaf: the same
 * page, not a copy, and its entries may be only on the disk. So a snapshot takes hardly any memory, and two snapshots of one
 * store share the chunks that did not change in between (`===`). These need not be written to the disk again. `sent-chunks.ts`
 * has the forms in which other members receive them.
 */

import { InvariantViolation } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { isAlarmType, isMembers } from "./commands.ts";
import { sweptBy, sweptOf } from "./compact.ts";
import { byAttachment, byKey, byLease, byRevision, byVersion } from "./orders.ts";
import type { Attachment, Change, Lease, Past } from "./orders.ts";
import { hasFields, isBytes, isCount, isGrantedLeaseId, isLeaseId, isListOf, isMemberId } from "./plain.ts";
import { isList } from "@quorate/core/plain";
import { isOneOf, isPositive } from "./plain.ts";
import type { Check } from "./plain.ts";
import type { StoreState } from "./state.ts";
import { Page } from "../pages/page.ts";
import type { Runs } from "../pages/page.ts";
import type { Leaf, Order, Tree } from "./tree/node.ts";
import { checkedLeaf, countIn, joined, partsOf, treeOf } from "./tree/shape.ts";
import type { Shape } from "./tree/shape.ts";
import type { KeyValue } from "./types.ts";

/** The version of the format that this code writes and reads. */
const FORMAT = 2;

type TreeManifest = { readonly leaves: number; readonly shape: Shape };

/** In the order of the chunks. */
const TREES = ["current", "history", "changes", "leases", "attachments"] as const;
type TreeName = (typeof TREES)[number];

type Manifest = Omit<StoreState, TreeName | "swept" | "deletions"> & {
  readonly format: typeof FORMAT;
  readonly trees: { readonly [N in TreeName]: TreeManifest };
};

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
    changes,
    leases,
    attachments,
    swept: _swept,
    deletions: _deletions,
    ...small
  } = readyToSave(state);
  const parts = {
    current: partsOf(current),
    history: partsOf(history),
    changes: partsOf(changes),
    leases: partsOf(leases),
    attachments: partsOf(attachments),
  };
  const manifestOf = (name: TreeName): TreeManifest => ({
    leaves: countIn(parts[name].leaves),
    shape: parts[name].shape,
  });
  const manifest: Manifest = {
    ...small,
    format: FORMAT,
    trees: {
      current: manifestOf("current"),
      history: manifestOf("history"),
      changes: manifestOf("changes"),
      leases: manifestOf("leases"),
      attachments: manifestOf("attachments"),
    },
  };
  const leaves = TREES.flatMap((name): readonly (readonly Plain[])[] => parts[name].leaves);
  return joined([others, [manifest], ...leaves]);
}

/** The pages of a store, also while work is left, except for those that only unfinished deletions refer to. */
export function pagesOf(state: StoreState): readonly Plain[] {
  const { current, history, changes, leases, attachments } = state;
  const parts = [partsOf(current), partsOf(history), partsOf(changes), partsOf(leases), partsOf(attachments)];
  return joined(parts.flatMap(({ leaves }): readonly (readonly Plain[])[] => leaves));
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
  const [manifest] = chunks;
  if (manifest === undefined || !isManifest(manifest)) {
    throw new InvariantViolation(`a snapshot of a store begins with a manifest of format ${FORMAT}; this one does not`);
  }
  const { format: _, trees, ...small } = manifest;
  const wanted = TREES.reduce((sum, name) => sum + trees[name].leaves, 1);
  if (wanted !== chunks.length) {
    throw new InvariantViolation(`the manifest of a snapshot lists ${wanted} chunks, but there are ${chunks.length}`);
  }
  let end = 1;
  const built = <T extends Plain, K>(name: TreeName, order: Order<T, K>, isEntry: IsEntry<T>): Tree<T, K> => {
    const from = end;
    end += trees[name].leaves;
    const leafIn = (chunk: Plain, at: number): Leaf<T, K> => {
      if (!(chunk instanceof Page)) return checkedLeaf(order, runsOf(isEntry, chunk, name, from + at));
      // This member has written the page itself, or checked it on arrival.
      if (order.isSeldomRead === true) chunk.onSeldomRead();
      return chunk;
    };
    return treeOf(order, chunks.slice(from, end).map(leafIn), trees[name].shape);
  };
  const { isKeyValue, isPast, isChange } = entriesUpTo(small.revision);
  // In the order of TREES.
  const current = built("current", byKey, isKeyValue);
  const history = built("history", byVersion, isPast);
  const changes = built("changes", byRevision, isChange);
  const leases = built("leases", byLease, isLease);
  const attachments = built("attachments", byAttachment, isAttachment);
  const swept = sweptBy(changes, small.compacted);
  return { ...small, swept, deletions: [], current, history, changes, leases, attachments };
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

const shapeFields = hasFields({ leaves: isCount, shape: isListOf(isListOf(isPositive)) });
const manifestFields = hasFields({
  format: isOneOf(FORMAT),
  revision: isPositive,
  compacted: (value) => value === -1 || isCount(value),
  grants: isCount,
  lessorTerm: isCount,
  members: isMembers,
  removedMembers: isListOf(isMemberId),
  alarms: isListOf(hasFields({ member: isMemberId, alarm: isAlarmType })),
  trees: hasFields(Object.fromEntries(TREES.map((name) => [name, shapeFields]))),
});

function isManifest(value: Plain): value is Manifest {
  return manifestFields(value);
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
