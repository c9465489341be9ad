/** State transfer, section 5.2: a node asks another one for the log that it lacks, and gets it in messages of bounded size. */

import { batch, chunksEnd, ownerOf } from "../leader-log/index.ts";
import { chunkCount, lastIndex, NO_CHUNKS } from "../log/index.ts";
import type { NodeId, Send } from "../protocol.ts";
import { isNormal, leaderOf, send, unchanged, withRole, withTransfer } from "./effects.ts";
import type { GetState } from "./messages.ts";
import { nextParts, partsAfter, withoutParts } from "./parts.ts";
import { toOne } from "./replication.ts";
import type { Config, OpNumber, Snapshot, Transfer, ViewstampedReplication, VrState, VrStep } from "./types.ts";

/** Asks `from` for everything that this node lacks, or goes on where an earlier answer has ended. */
export function getState(config: Config, state: VrState, from: NodeId): VrStep {
  const { role, transfer } = state.volatile;
  const asked = transfer?.from === from ? transfer : newTransfer(state, from);
  const { agreed: after, incoming } = asked;
  const body = {
    type: "getState",
    after,
    snapshot: incoming?.index ?? 0,
    chunks: chunkCount(incoming ?? NO_CHUNKS),
  } as const;
  const waiting = role.type === "backup" ? withRole(state, { ...role, waited: 0 }) : state;
  return { state: withTransfer(waiting, asked), effects: [send(config, state, from, body)] };
}

/**
 * In this node's own view, its log is the beginning of its primary's. Otherwise only the committed part is certain, and its last operation
 * comes again to be compared: see `hasCommitted`.
 */
function newTransfer({ durable, volatile }: VrState, from: NodeId): Transfer {
  const agreed = isNormal(durable) ? lastIndex(durable.log) : Math.max(0, volatile.commitNumber - 1);
  return { from, agreed, incoming: null };
}

/** Only a primary answers, and in a view change a node that the next primary has chosen, whose log does not change then. */
export function onGetState(config: Config, state: VrState, from: NodeId, message: GetState): VrStep {
  const primary = leaderOf(state);
  if (primary === null && ownerOf(config.nodes, message.view) !== from) return unchanged(state);
  const { log } = state.durable;
  const { after } = message;
  const backup = primary?.progress.find(({ node }) => node === from);
  const underWay = backup === undefined ? [] : (partsAfter(config, backup, after)?.ends ?? []);
  const needsSnapshot = after < log.before && underWay.length === 0;
  return config.partsInflightMax !== undefined && backup !== undefined && !needsSnapshot
    ? toOne(state, from, (progress) => nextParts(config, state, progress, after))
    : sendLog(config, state, from, message, lastIndex(log));
}

/** Sends operations up to `through`, or a snapshot in place of those that were compacted. */
export function sendLog(config: Config, state: VrState, from: NodeId, message: GetState, through: OpNumber): VrStep {
  const { log, snapshot } = state.durable;
  const primary = leaderOf(state);
  const kept = primary?.progress.find(({ node }) => node === from)?.snapshot ?? null;
  // A node of an earlier epoch may have got these operations from that epoch's primary since, and then drops the chunks.
  const goesOn = kept?.index === message.snapshot && message.snapshot > message.after;
  const sending = message.after >= log.before ? null : goesOn ? kept : snapshot;
  const effects =
    sending === null
      ? [newState(config, state, from, message, through)]
      : chunksOf(config, state, from, message, sending);
  if (primary === null) return { state, effects };
  // The answers bring everything up to here, so `prepare` goes on after it.
  const progress = primary.progress.map((of) => {
    return of.node === from
      ? { ...withoutParts(of), sent: lastIndex(log), inflight: [], silent: 0, snapshot: sending }
      : of;
  });
  return { state: withRole(state, { ...primary, progress }), effects };
}

function newState(
  config: Config,
  state: VrState,
  to: NodeId,
  { after }: GetState,
  opNumber: OpNumber,
): Send<ViewstampedReplication> {
  const entries = batch(config, state.durable.log, after + 1).slice(0, opNumber - after);
  const { commitNumber } = state.volatile;
  return send(config, state, to, { type: "newState", after, entries, opNumber, commitNumber });
}

function chunksOf(
  config: Config,
  state: VrState,
  to: NodeId,
  message: GetState,
  { index, view: indexView, group, chunks }: Snapshot,
): readonly Send<ViewstampedReplication>[] {
  // The snapshot of a lost disk may have had more chunks.
  const first = message.snapshot === index && message.chunks < chunks.length ? message.chunks : 0;
  const disk = config.disk === 0 ? {} : { disk: config.disk };
  const next = chunks.slice(first, chunksEnd(config, chunks, first));
  return next.map((data, at) => {
    const isLast = at === next.length - 1;
    const place = { index, indexView, group, chunk: first + at, count: chunks.length };
    return send(config, state, to, { type: "newSnapshot", ...place, data, isLast, ...disk });
  });
}
