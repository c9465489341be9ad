/** The entries of the store's trees, their orders and their sizes in bytes. */

import { formOf } from "../codec.ts";
import type { Bytes, KeyValue, LeaseId } from "./types.ts";
import { areLarge } from "./tree/node.ts";
import type { Order, Tree } from "./tree/node.ts";

/** A version that was replaced or deleted. It is visible at revisions below `until`. */
export type Past = { readonly kv: KeyValue; readonly until: number };

/**
 * A change of a key. `sub` numbers the changes of one revision from 0. `replaced` is the revision of the previous version, or 0
 * if there was none.
 */
export type Change = {
  readonly revision: number;
  readonly sub: number;
  readonly type: "put" | "delete";
  readonly key: Bytes;
  readonly replaced: number;
};

/** `ttl` is in seconds. `grant` is its number among all leases ever granted, since an id can be granted again. */
export type Lease = { readonly id: LeaseId; readonly ttl: number; readonly grant: number };

/** The key is deleted with the lease. */
export type Attachment = { readonly lease: LeaseId; readonly key: Bytes };

/** Added to an entry's bytes for numbers and names of fields. */
export const OVERHEAD_BYTES = 64;

export const byKey: Order<KeyValue, Bytes> = {
  keyOf: ({ key }) => key,
  compare: compareBytes,
  compareEncoded: (kv, key) => kv.compare("key", key),
  boundOf: (key) => key,
  bytesOf: kvBytes,
};

/** Identifies a version of a key. */
export type VersionKey = Pick<KeyValue, "key" | "modRevision">;

export type Versions = Tree<Past, VersionKey>;

/** Whether this is the version of that key at that revision. One that was put and deleted in the same revision counts for it. */
export function isVersionAt({ kv, until }: Past, { key, modRevision }: VersionKey): boolean {
  return kv.key === key && (kv.modRevision === modRevision || (kv.modRevision < modRevision && modRevision < until));
}

/** The past versions of each key, the oldest first. A key has at most one version at a revision. */
export const byVersion: Order<Past, VersionKey> = {
  keyOf: ({ kv }) => kv,
  compare: (a, b) => compareBytes(a.key, b.key) || a.modRevision - b.modRevision,
  compareEncoded: (past, { key, modRevision }) => {
    const kv = past.into("kv");
    const difference = kv.compare("key", key);
    return difference === 0 ? kv.integer("modRevision") - modRevision : difference;
  },
  boundOf: ({ key, modRevision }) => ({ key, modRevision }),
  bytesOf: ({ kv }) => kvBytes(kv),
  // Large versions are few for their size, and a copy would cost more than it saves.
  form: formOf<Past>(
    ["kv", "key", "value", "createRevision", "modRevision", "version", "lease", "until"],
    ({ kv }) => !areLarge(1, kvBytes(kv)),
  ),
};

/** Identifies a change. */
export type ChangeKey = Pick<Change, "revision" | "sub">;

export const byRevision: Order<Change, ChangeKey> = {
  keyOf: (change) => change,
  compare: (a, b) => a.revision - b.revision || a.sub - b.sub,
  boundOf: ({ revision, sub }) => ({ revision, sub }),
  bytesOf: ({ key }) => key.length + OVERHEAD_BYTES,
  // Only watchers that are behind, and compactions, read old changes.
  isSeldomRead: true,
};

export const byLease: Order<Lease, LeaseId> = {
  keyOf: ({ id }) => id,
  compare: compareLeaseIds,
  boundOf: (id) => id,
  bytesOf: () => OVERHEAD_BYTES,
};

export const byAttachment: Order<Attachment, Attachment> = {
  keyOf: (attachment) => attachment,
  compare: (a, b) => compareLeaseIds(a.lease, b.lease) || compareBytes(a.key, b.key),
  boundOf: (attachment) => attachment,
  bytesOf: ({ key }) => key.length + OVERHEAD_BYTES,
};

function kvBytes({ key, value }: KeyValue): number {
  return key.length + value.length + OVERHEAD_BYTES;
}

export function compareBytes(a: Bytes, b: Bytes): number {
  if (a === b) return 0;
  return a < b ? -1 : 1;
}

/** Compares as numbers. There are no leading zeros, so the longer one is greater. */
export function compareLeaseIds(a: LeaseId, b: LeaseId): number {
  return a.length - b.length || compareBytes(a, b);
}
