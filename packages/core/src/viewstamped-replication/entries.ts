/** The log: the views of its entries, what is equal in two logs, and what is committed. */

import { invariant } from "../assert.ts";
import { deliverUpTo } from "../leader-log/index.ts";
import { append, entryAt, lastIndex, truncateAfter } from "../log/index.ts";
import type { Durable, Entry, OpNumber, View, VrState, VrStep } from "./types.ts";

/**
 * The view of the entry at `index`, which can be the snapshot's last entry or any in the log.
 *
 * @throws InvariantViolation if the entry was compacted, or does not exist yet
 */
export function viewAt({ log, snapshot }: Durable, index: OpNumber): View {
  return index === log.before ? (snapshot?.view ?? 0) : entryAt(log, index).view;
}

/**
 * Whether the log, or the snapshot before it, has an entry with this viewstamp. Then it equals every other log with that entry up
 * to there, since a primary gives its numbers in the order of its own log.
 */
export function holds(durable: Durable, index: OpNumber, view: View): boolean {
  const { log } = durable;
  return index >= log.before && index <= lastIndex(log) && viewAt(durable, index) === view;
}

/**
 * The durable state with the entries after `after` from a later log. The own log is kept up to the first difference. So it never
 * gets shorter than its committed part, which all later logs have.
 */
export function withEntries(durable: Durable, after: OpNumber, entries: readonly Entry[]): Durable {
  const last = lastIndex(durable.log);
  invariant(after <= last, "a log grows at its end", { after, last });
  const firstNew = entries.findIndex((entry, at) => !holds(durable, after + 1 + at, entry.view));
  if (firstNew === -1) return durable;
  const kept = truncateAfter(durable.log, after + firstNew);
  return { ...durable, log: append(kept, entries.slice(firstNew)) };
}

/** The operations up to `index` are committed, and delivered here. Less is known already, and changes nothing. */
export function commitTo(state: VrState, index: OpNumber): VrStep {
  const { durable, volatile } = state;
  if (index <= volatile.commitNumber) return { state, effects: [] };
  const last = lastIndex(durable.log);
  invariant(index <= last, "committed operations are in the log", { index, last });
  const { delivered, effects } = deliverUpTo(
    durable.log,
    { commitIndex: volatile.commitNumber, reads: volatile.reads },
    index,
  );
  const { commitIndex: commitNumber, reads } = delivered;
  return { state: { durable, volatile: { ...volatile, commitNumber, reads } }, effects };
}

/** Writes what is committed. This happens when the disk writes anyway, so a restarted node knows most of it. */
export function withCommitNumber(state: VrState): VrState {
  const { durable, volatile } = state;
  const { commitNumber } = volatile;
  return durable.commitNumber === commitNumber ? state : { ...state, durable: { ...durable, commitNumber } };
}

/**
 * As `commitTo`, in a view change or a state transfer. The sender may have `index` from a later epoch, so a view above this node's may lack
 * these operations. The number is written, or that view's primary could replace them after a restart. A late `startView` of this
 * view could remove them then too, if the transfer had not ended.
 */
export function commitDurably(state: VrState, index: OpNumber): VrStep {
  const step = commitTo(state, index);
  return step.state === state ? step : { ...step, state: withCommitNumber(step.state) };
}

/** This node has the log of its primary, so its own log counts as one of this view from now on. */
export function becomeNormal(state: VrState, opNumber: OpNumber): VrState {
  const { durable, volatile } = withCommitNumber(state);
  const log = truncateAfter(durable.log, Math.max(opNumber, volatile.commitNumber));
  return {
    durable: { ...durable, log, lastNormal: durable.view, isRecovering: false },
    volatile: { ...volatile, transfer: null },
  };
}
