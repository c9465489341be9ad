/**
 * Locks and elections among clients. Each client that wants one has a key under its name, and the oldest key has it. The keys are those
 * of etcd's client libraries, so users of these and of the services contend with each other.
 *
 * Source: etcd, `client/v3/concurrency`.
 */

import { setImmediate, setTimeout } from "node:timers/promises";
import { leaseTtlOf, range, revisionOf } from "../store/index.ts";
import type { Bytes, Compare, KeyRange, KeyValue, LeaseId, PutOp, RangeOp, TxnOp } from "../store/types.ts";
import { fail, MEMBER_FAULTS } from "./errors.ts";
import { randomLeaseId } from "./lease-ids.ts";
import { resultOf } from "./member.ts";
import type { ApiMember } from "./member.ts";
import { CANCELLED } from "./status.ts";
import type { UnaryContext } from "./transport/transport.ts";
import { onChangeOf } from "./watch/changes.ts";
import type { WatchHub } from "./watch/hub.ts";

/** In seconds, as in etcd. */
const OWN_LEASE_TTL = 60;

export const LOST_PLACE = "the call lost its place in line, but its lease is alive: repeat the call";

/** A contender's key, which identifies it together with the revision of its creation. */
export type Place = { readonly key: Bytes; readonly createRevision: number };

export class Contenders {
  readonly #member: ApiMember;
  readonly #hub: WatchHub;
  readonly #keys: KeyRange;

  constructor(member: ApiMember, hub: WatchHub, name: Bytes) {
    this.#member = member;
    this.#hub = hub;
    // "0" follows "/".
    this.#keys = { key: `${name}/`, rangeEnd: `${name}0` };
  }

  /**
   * Adds a key for the lease, or writes the one that it has again. That tells earlier calls with the same lease of this one.
   *
   * A write may be committed long after its call was given up, and must not undo a Proclaim then. So a value is only replaced if the
   * key is unchanged since this member saw it, while the client was waiting.
   */
  async join(lease: LeaseId, value: Bytes, requestBytes: number, client: UnaryContext): Promise<KeyValue> {
    const key = this.#keys.key + BigInt(lease).toString(16);
    const read = { ...FIRST, key, rangeEnd: "" };
    const success = [putOf(key, value, lease), read];
    const putIf = async (condition: Compare, otherwise: readonly PutOp[]): Promise<[boolean, KeyValue | null]> => {
      const txn: TxnOp = { type: "txn", compare: [condition], success, failure: [...otherwise, read] };
      const { succeeded, responses } = resultOf((await this.#member.propose(txn, requestBytes)).value, "txn");
      const response = responses.at(-1);
      return [succeeded, response?.type === "range" ? (response.kvs[0] ?? null) : null];
    };
    // This also holds for a missing key.
    const isUnchanged = modified(key, "less", revisionOf(this.#member.backend.store()) + 1);
    // A request that was held up on its way comes together with its cancellation, which takes effect a moment later.
    await setImmediate();
    if (client.isOver) fail(CANCELLED);
    const [, written] = await putIf(isUnchanged, [{ ...putOf(key, "", lease), ignoreValue: true }]);
    if (written === null) throw new Error("A key that was just written is missing.");
    for (let seen = written; seen.value !== value && !client.isOver;) {
      const [isPut, found] = await putIf(modified(key, "equal", seen.modRevision), []);
      if (found?.createRevision !== written.createRevision) break;
      if (isPut) return found;
      // Another call's new value counts as the later one.
      if (found.value !== written.value) break;
      seen = found;
    }
    return written;
  }

  /** The oldest contender. */
  first(): KeyValue | null {
    return this.#find({ ...FIRST, ...this.#keys });
  }

  /** The oldest contender with its first value, if it has led from the start and that is not compacted; otherwise with its newest. */
  firstAsElected(): KeyValue | null {
    const leader = this.first();
    if (leader === null || leader.createRevision === leader.modRevision) return leader;
    const revision = leader.createRevision;
    // Counting only goes through the changes since then. A search would go through all past contenders.
    const all = range(this.#member.backend.store(), { ...COUNT, ...this.#keys, revision });
    if (!all.ok || all.value.count !== 1) return leader;
    return this.#find({ ...FIRST, key: leader.key, rangeEnd: "", revision }) ?? leader;
  }

  /**
   * Waits until no key is older than `joined`. Resolves with false if that is deleted by then. Leaves if the client does not wait
   * so long, or the member stops.
   */
  async untilFirst(joined: KeyValue, client: UnaryContext): Promise<boolean> {
    const member = this.#member;
    let wake = (): void => undefined;
    client.onClosed(() => wake());
    let hasWaited = false;
    while (!client.isOver && !member.isStopping) {
      const revision = revisionOf(member.backend.store());
      const maxCreateRevision = joined.createRevision - 1;
      const before = this.#find({ ...FIRST, ...this.#keys, sortOrder: "descend", maxCreateRevision });
      if (before === null) {
        if (!hasWaited) return this.#isThere(joined);
        // This member may be catching up or cut off, and the lease may have ended long ago.
        hasWaited = !(await this.#catchUp());
        continue;
      }
      const woken = new Promise<void>((resolve) => {
        wake = resolve;
      });
      // Each waits for the one before it, so that a deletion wakes only one.
      const ends = [this.onChange(before, revision, () => wake()), member.onStop(() => wake())];
      await woken;
      for (const end of ends) end();
      hasWaited = true;
    }
    await member.propose(this.#leaving(joined), 0);
    return fail(member.isStopping ? MEMBER_FAULTS.stopped : CANCELLED);
  }

  /** Resolves with false, after a pause, if no leader confirms what this member knows. */
  async #catchUp(): Promise<boolean> {
    try {
      await this.#member.backend.linearize();
      return true;
    } catch {
      await setTimeout(this.#member.limits.electionMs / 10);
      return false;
    }
  }

  /**
   * Deletes the key, unless another call with the same lease may have got the lock: a later one, which has written the key again, or
   * an earlier one, if the key is the oldest.
   */
  #leaving({ key, createRevision, modRevision }: KeyValue): TxnOp {
    const unlessWritten: TxnOp = {
      type: "txn",
      compare: [modified(key, "equal", modRevision)],
      success: [{ type: "deleteRange", key, rangeEnd: "", prevKv: false }],
      failure: [],
    };
    if (createRevision === modRevision) return unlessWritten;
    const isOldest = { ...this.#keys, target: "create", result: "greater", revision: createRevision - 1 } as const;
    return { type: "txn", compare: [isOldest], success: [], failure: [unlessWritten] };
  }

  #isThere({ key, createRevision }: Place): boolean {
    return this.#find({ ...FIRST, key, rangeEnd: "" })?.createRevision === createRevision;
  }

  /** Calls `onChange` once when this contender, or without one any, has changed after `revision`. Returns a function that stops this. */
  onChange(contender: KeyValue | null, revision: number, onChange: () => void): () => void {
    const keys = contender === null ? this.#keys : { key: contender.key, rangeEnd: "" };
    return onChangeOf(this.#member, this.#hub, keys, revision, onChange);
  }

  #find(op: RangeOp): KeyValue | null {
    const answer = range(this.#member.backend.store(), op);
    return answer.ok ? (answer.value.kvs[0] ?? null) : null;
  }
}

const FIRST = {
  type: "range",
  limit: 1,
  revision: 0,
  sortOrder: "ascend",
  sortTarget: "create",
  keysOnly: false,
  countOnly: false,
  minModRevision: 0,
  maxModRevision: 0,
  minCreateRevision: 0,
  maxCreateRevision: 0,
} as const;

const COUNT = { ...FIRST, sortOrder: "none", sortTarget: "key", countOnly: true } as const;

function modified(key: Bytes, result: "less" | "equal", revision: number): Compare {
  return { key, rangeEnd: "", target: "mod", result, revision };
}

export function putOf(key: Bytes, value: Bytes, lease: LeaseId): PutOp {
  return { type: "put", key, value, lease, prevKv: false, ignoreValue: false, ignoreLease: false };
}

/** Carries out `op` if the key is still the same contender's. Resolves with whether it was. */
export async function changeIfThere(
  member: ApiMember,
  { key, createRevision }: Place,
  op: TxnOp["success"][number],
  requestBytes = 0,
): Promise<boolean> {
  // Otherwise a missing key would count as the contender's.
  if (createRevision <= 0) return false;
  const compare = [{ key, rangeEnd: "", target: "create", result: "equal", revision: createRevision }] as const;
  const { value } = await member.propose({ type: "txn", compare, success: [op], failure: [] }, requestBytes);
  return resultOf(value, "txn").succeeded;
}

/** Whether the lease exists. A key can be deleted without it, for example by an earlier call that was given up. */
export function isAlive(member: ApiMember, lease: LeaseId): boolean {
  return leaseTtlOf(member.backend.store(), lease) !== null;
}

/** The client's lease, or a new one that ends by itself. */
export async function leaseOrNew(member: ApiMember, lease: LeaseId): Promise<LeaseId> {
  if (lease !== "0") return lease;
  const id = randomLeaseId();
  await member.propose({ type: "leaseGrant", id, ttl: Math.max(OWN_LEASE_TTL, member.limits.leaseTtlMin) }, 0);
  return id;
}
