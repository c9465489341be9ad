/**
 * Locks and elections among clients. Each client that wants one has a key under its name, and the oldest key has it. The keys are those
 * of etcd's client libraries, so users of these and of the services contend with each other.
 *
 * Source: etcd, `client/v3/concurrency`.
 */

import { setImmediate, setTimeout } from "node:timers/promises";
import { keyOf, leaseTtlOf, revisionOf } from "../../store/index.ts";
import type { Bytes, Compare, KeyValue, LeaseId, PutOp, TxnOp } from "../../store/types.ts";
import { MemberError } from "../../server/backend.ts";
import { fail, MEMBER_FAULTS } from "../errors.ts";
import { randomLeaseId } from "../lease-ids.ts";
import { resultOf } from "../member.ts";
import type { ApiMember } from "../member.ts";
import { CANCELLED } from "../status.ts";
import type { UnaryContext } from "../transport/transport.ts";
import { BY_AGE } from "./line.ts";
import type { Line, Place } from "./line.ts";

/** In seconds, as in etcd. */
const OWN_LEASE_TTL = 60;

export const LOST_PLACE = "the call lost its place in line, but its lease is alive: repeat the call";

export class Contenders {
  readonly #member: ApiMember;
  readonly #line: Line;

  constructor(member: ApiMember, line: Line) {
    this.#member = member;
    this.#line = line;
  }

  /**
   * Adds a key for the lease, or writes the one that it has again. That tells earlier calls with the same lease of this one.
   *
   * A write may be committed long after its call was given up, and must not undo a Proclaim then. So a value is only replaced if the
   * key is unchanged since this member saw it, while the client was waiting.
   */
  async join(lease: LeaseId, value: Bytes, requestBytes: number, client: UnaryContext): Promise<KeyValue> {
    const key = this.#line.keys.key + BigInt(lease).toString(16);
    const read = { ...BY_AGE, limit: 1, key, rangeEnd: "" };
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
    // If it comes with the end of its connection, Node reads that in the next turn.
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
  async first(): Promise<KeyValue | null> {
    for (;;) {
      const first = this.#line.first();
      if (first !== "unknown") return first;
      await this.#line.search();
    }
  }

  /**
   * Waits until no key is older than `joined`. Resolves with false if that is deleted by then. Leaves if the client does not wait
   * so long, or the member stops.
   */
  async untilFirst(joined: KeyValue, client: UnaryContext): Promise<boolean> {
    const member = this.#member;
    const isWanted = (): boolean => !client.isOver && !member.isStopping;
    let isCertain = isWanted() && this.#line.isFirst(joined.createRevision);
    if (!isCertain && isWanted()) await this.#wait(joined, client);
    // This member may be catching up or cut off, and the lease may have ended long ago.
    while (!isCertain && isWanted()) isCertain = await this.#catchUp();
    if (isWanted()) return this.#isThere(joined);
    await this.#leave(joined);
    return fail(member.isStopping ? MEMBER_FAULTS.stopped : CANCELLED);
  }

  /** Resolves when no key is older, the client is gone, or the member stops. */
  async #wait({ createRevision }: Place, client: UnaryContext): Promise<void> {
    const ends: (() => void)[] = [];
    try {
      await new Promise<void>((resolve, reject) => {
        ends.push(
          this.#line.wait({ createRevision, onFirst: resolve, onFailure: reject }),
          this.#member.onStop(resolve),
        );
        client.onClosed(resolve);
      });
    } finally {
      for (const end of ends) end();
    }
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

  /** An overloaded leader is asked again: the key would block the line for as long as its lease lives. */
  async #leave(joined: KeyValue): Promise<void> {
    const member = this.#member;
    do {
      try {
        await member.propose(this.#leaving(joined), 0);
        return;
      } catch (error) {
        if (!(error instanceof MemberError) || error.fault !== "tooManyRequests") throw error;
      }
      await setTimeout(member.limits.electionMs / 2);
    } while (!member.isStopping && this.#isThere(joined));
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
    const isOldest = { ...this.#line.keys, target: "create", result: "greater", revision: createRevision - 1 } as const;
    return { type: "txn", compare: [isOldest], success: [], failure: [unlessWritten] };
  }

  #isThere({ key, createRevision }: Place): boolean {
    return keyOf(this.#member.backend.store(), key)?.createRevision === createRevision;
  }
}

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
