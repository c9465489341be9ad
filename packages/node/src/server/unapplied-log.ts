/** What a member's log tells beyond the commands that it has applied. */

import type { Plain, Signature } from "@quorate/core";
import type { ProtocolView, Runnable } from "../protocols/index.ts";
import { membersIn, membersOf } from "../store/index.ts";
import type { Member, MemberId } from "../store/types.ts";
import type { AppliedState } from "./applied-state.ts";
import { commandIn } from "./command-origin.ts";
import { addsOrRemoves, CommittedMembers } from "./committed-members.ts";
import { addressesIn } from "./logged-members.ts";

export type UnappliedLogOptions<S extends Signature> = {
  readonly runnable: Pick<Runnable<S>, "deliveries" | "snapshot">;
  readonly state: Pick<AppliedState<S>, "store" | "applied" | "applier">;
  readonly durable: () => S["durable"];
  readonly view: () => Pick<ProtocolView, "commitIndex" | "lastIndex">;
};

type Addresses = ReadonlyMap<MemberId, readonly string[]>;

/** A protocol writes hardly any entries of its own in a row. */
const OWN_ENTRIES_MAX = 64;

const NO_ADDRESSES: Addresses = new Map();

/** Its getters are described in `Replication`. */
export class UnappliedLog<S extends Signature> {
  readonly #options: UnappliedLogOptions<S>;
  readonly #committedMembers = new CommittedMembers();
  /** The log's last index at the start, and the members' addresses up to there. */
  readonly #found: { readonly end: number; readonly addresses: Addresses };

  /** `found` is the disk's content at the start. */
  constructor(found: S["durable"], options: UnappliedLogOptions<S>) {
    this.#options = options;
    const { runnable, state, view } = options;
    const logged = (after: number, through: number): readonly Plain[] =>
      runnable.deliveries(found, after, through).flatMap(({ command }) => commandIn(command));
    const end = view().lastIndex;
    const addresses = addressesIn(logged(0, state.applied), logged(state.applied, end), membersOf(state.store));
    this.#found = { end, addresses };
  }

  get committedMembers(): readonly Member[] {
    const { runnable, state, view } = this.#options;
    const durable = this.#options.durable();
    // A received snapshot may wait behind earlier commands. The log then lacks the changes that it contains.
    const snapshot = runnable.snapshot(durable);
    const isAhead = snapshot !== null && snapshot.applied > state.applied;
    const store = isAhead ? { ...state.store, ...membersIn(snapshot.chunks) } : state.store;
    const applied = isAhead ? snapshot.applied : state.applied;
    return this.#committedMembers.of(store, applied, view().commitIndex, (after, through) =>
      runnable.deliveries(durable, after, through),
    );
  }

  get hasUncommittedChange(): boolean {
    const { runnable, durable, view } = this.#options;
    const { commitIndex, lastIndex } = view();
    return runnable.deliveries(durable(), commitIndex, lastIndex).some(addsOrRemoves);
  }

  get appliedThrough(): number {
    const { runnable, state, durable, view } = this.#options;
    const { applied } = state;
    const through = Math.min(view().commitIndex, applied + OWN_ENTRIES_MAX);
    // In place of the next entries, the log may begin with a snapshot that has just arrived.
    if (through <= applied || (runnable.snapshot(durable())?.applied ?? 0) > applied) return applied;
    const [next] = runnable.deliveries(durable(), applied, through);
    return next === undefined ? through : next.index - 1;
  }

  get loggedAddresses(): Addresses {
    const { state, view } = this.#options;
    const { end, addresses } = this.#found;
    // The log may end with entries that have no command, and so don't count as applied.
    const isApplied = view().commitIndex >= end && (state.applied >= end || !state.applier.isBehind);
    return isApplied ? NO_ADDRESSES : addresses;
  }
}
