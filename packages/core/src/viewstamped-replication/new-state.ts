/** The answers of a state transfer, section 5.2, and what follows when this node has the whole log. */

import { readablesUpTo } from "../leader-log/index.ts";
import { allChunks, chunkCount, emptyLog, NO_CHUNKS, withChunks } from "../log/index.ts";
import type { ReceivedChunks } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { acknowledge, withoutWaiting } from "./backup.ts";
import { andThen, isNormal, unchanged, withTransfer } from "./effects.ts";
import { becomeNormal, commitDurably, holds, withEntries } from "./entries.ts";
import { groupOf, reconfigurationIn } from "./epochs.ts";
import { getState } from "./get-state.ts";
import type { NewSnapshot, NewState } from "./messages.ts";
import { follow } from "./roles.ts";
import type { Config, OpNumber, Snapshot, Transfer, VrEffect, VrState, VrStep } from "./types.ts";
import { beginView } from "./view-change.ts";

/** A part of the log. Asks for the next one, until all has arrived. */
export function onNewState(config: Config, state: VrState, from: NodeId, message: NewState): VrStep {
  const { transfer } = state.volatile;
  const { after, entries, opNumber, commitNumber } = message;
  if (transfer?.from !== from || after !== transfer.agreed) return unchanged(state);
  if (!hasCommitted(state, message)) return unchanged(state);
  const agreed = after + entries.length;
  const durable = withEntries(state.durable, after, entries);
  const taken = withTransfer({ ...state, durable }, { from, agreed, incoming: null });
  return andThen(commitDurably(taken, Math.min(commitNumber, agreed)), (next) => {
    return agreed < opNumber ? getState(config, next, from) : finish(config, next, agreed);
  });
}

/**
 * Whether the sender's log has this node's committed operations. They may come from a later epoch, and so from a view that has replaced
 * the sender's. A log made of both would count as equal to the sender's, since it ends with the same viewstamp.
 */
function hasCommitted({ durable, volatile: { commitNumber } }: VrState, { after, entries }: NewState): boolean {
  const entry = entries[commitNumber - after - 1];
  return after >= commitNumber || (entry !== undefined && holds(durable, commitNumber, entry.view));
}

/** This node has the log of `transfer.from`, which ends with `opNumber`. What it has behind that is of earlier views. */
function finish(config: Config, state: VrState, opNumber: OpNumber): VrStep {
  const { role } = state.volatile;
  const done = withTransfer(state, null);
  // The next epoch may have begun, and the lost disk may have acknowledged operations there. So the recovery goes on in that epoch.
  if (role.type === "recovering" && isLastOfEpoch(done, opNumber)) return unchanged(done);
  switch (role.type) {
    case "changing":
      return beginView(config, done, opNumber);
    case "backup":
    case "recovering":
      return andThen(follow(config, isNormal(done.durable) ? done : becomeNormal(done, opNumber)), (next) =>
        acknowledge(config, next, 0),
      );
    case "polling":
    case "starting":
    case "primary":
    case "outside":
      return unchanged(done);
  }
}

/** Whether this operation ends the present epoch once it is committed. */
function isLastOfEpoch(state: VrState, opNumber: OpNumber): boolean {
  return reconfigurationIn(becomeNormal(state, opNumber).durable) !== null;
}

/** A chunk of a snapshot, in place of operations that the sender has compacted. One that overtakes another has to come again. */
export function onNewSnapshot(config: Config, state: VrState, from: NodeId, message: NewSnapshot): VrStep {
  const { transfer } = state.volatile;
  const { index, indexView, chunk, count, data, isLast } = message;
  if (transfer?.from !== from || index <= transfer.agreed) return unchanged(state);
  const after: Transfer = { from, agreed: index, incoming: null };
  const more = (next: VrState): VrStep => getState(config, next, from);
  // The own log may have later operations that were acknowledged, so it is kept.
  if (holds(state.durable, index, indexView)) return andThen(commitDurably(withTransfer(state, after), index), more);
  if (isOfOtherDisk(transfer.incoming, message)) return more(withTransfer(state, { ...transfer, incoming: null }));
  const earlier = transfer.incoming?.index === index ? transfer.incoming : NO_CHUNKS;
  if (chunk !== chunkCount(earlier)) return unchanged(state);
  const received = withChunks(earlier, [data]);
  if (chunkCount(received) === count) {
    const snapshot = { index, view: indexView, group: groupOf(state.durable), chunks: allChunks(received) };
    return andThen(install(withTransfer(state, after), snapshot), more);
  }
  const kept = withTransfer(state, { from, agreed: transfer.agreed, incoming: incomingOf(message, received) });
  return isLast ? more(kept) : withoutWaiting(kept);
}

/** After a lost disk, the sender may have another node's snapshot with the same index. The chunks of both can't be combined. */
export function isOfOtherDisk(incoming: Transfer["incoming"], { index, disk }: NewSnapshot): boolean {
  return incoming?.index === index && incoming.disk !== disk;
}

export function incomingOf({ index, disk }: NewSnapshot, received: ReceivedChunks): Transfer["incoming"] {
  return disk === undefined ? { index, ...received } : { index, disk, ...received };
}

/** The snapshot replaces the whole log. */
export function install({ durable, volatile }: VrState, snapshot: Snapshot): VrStep {
  const { index, group, chunks } = snapshot;
  const restore: VrEffect = { type: "output", output: { type: "restore", index, chunks } };
  return {
    state: {
      durable: { ...durable, commitNumber: index, log: emptyLog(index), snapshot, groups: [group] },
      volatile: { ...volatile, commitNumber: index, reads: volatile.reads.filter((read) => read.index > index) },
    },
    effects: [restore, ...readablesUpTo(volatile.reads, index)],
  };
}
