/**
 * State transfer to a node that no leader can help. A node of an earlier epoch, or one that joins, gets the slots that were chosen since, and
 * enters each epoch as soon as it has everything of the one before. Until then it stays an acceptor of its own epoch: the nodes that know more
 * may crash. Within an epoch, an acceptor gets the slots without which it can't lead: see `offerSnapshot`.
 */

import { batch, chunksEnd } from "../leader-log/index.ts";
import { allChunks, append, chunkCount, emptyLog, lastIndex, NO_CHUNKS } from "../log/index.ts";
import { slice, truncateAfter, withChunks } from "../log/index.ts";
import type { NodeId, Send } from "../protocol.ts";
import { andThen, knownLeader, leaderOf, send, unchanged, withBehind, withChosen, withRole } from "./effects.ts";
import { BALLOTS_PER_EPOCH, epochOf, groupOf, inEpoch } from "./epochs.ts";
import { deliverThrough, install } from "./learner.ts";
import type { ChosenSlots, ChosenSnapshot, GetChosen, Message } from "./messages.ts";
import { enterEpoch } from "./reconfiguration.ts";
import { changeRole, firstRole, LEADERLESS } from "./roles.ts";
import type { Behind, Config, Entry, MultiPaxos, MultiPaxosState, MultiPaxosStep, Snapshot } from "./types.ts";
import { areNumbersPossible } from "./validation.ts";

/** A node asks again after so many of its timers, unless something arrives. */
const WAITED_MAX = 3;

/** The sender is behind. */
export function onEarlierEpoch(config: Config, state: MultiPaxosState, from: NodeId, message: Message): MultiPaxosStep {
  if (message.type === "getChosen") return onGetChosen(config, state, from, message);
  return { state, effects: [send(config, state, from, { type: "startEpoch" })] };
}

function onGetChosen(config: Config, state: MultiPaxosState, from: NodeId, message: GetChosen): MultiPaxosStep {
  if (!areNumbersPossible(message) || message.after >= state.volatile.delivered) return unchanged(state);
  return message.after < state.durable.log.before
    ? sendSnapshot(config, state, from, message)
    : { state, effects: [chosenAfter(config, state, from, message)] };
}

function chosenAfter(config: Config, state: MultiPaxosState, to: NodeId, { after }: GetChosen): Send<MultiPaxos> {
  const { log } = state.durable;
  const entries = batch(config, log, after + 1).slice(0, state.volatile.delivered - after);
  // Chosen slots have no holes.
  return send(config, state, to, {
    type: "chosenSlots",
    after,
    entries: entries.filter((entry) => entry.type !== "hole"),
  });
}

/** A leader goes on with the snapshot that it has begun to send, even if it compacts its log again. */
function sendSnapshot(config: Config, state: MultiPaxosState, to: NodeId, asked: GetChosen): MultiPaxosStep {
  const leader = leaderOf(state);
  const progress = leader?.progress.find(({ node }) => node === to);
  const kept = progress?.type === "unknown" ? progress.snapshot : null;
  // The node may have got these slots from the leader of its own epoch since, and then drops the chunks.
  const sending = kept?.index === asked.snapshot && asked.snapshot > asked.after ? kept : withMembers(state);
  if (sending === null) return unchanged(state);
  const effects = chunksOf(config, state, to, asked, sending);
  if (leader === null || progress?.type !== "unknown") return { state, effects };
  const others = leader.progress.map((of) => (of === progress ? { ...progress, silent: 0, snapshot: sending } : of));
  return { state: withRole(state, { ...leader, progress: others }), effects };
}

/**
 * Sends the first chunk of this node's snapshot to an acceptor that lacks compacted slots, and which then asks for the others. Where links are
 * broken, that acceptor may be the only one that reaches a majority, and it can't lead without these slots.
 */
export function offerSnapshot(config: Config, state: MultiPaxosState, to: NodeId): MultiPaxosStep {
  const snapshot = withMembers(state);
  if (snapshot === null) return unchanged(state);
  return { state, effects: chunksOf({ ...config, chunksInflightMax: 1 }, state, to, NOTHING, snapshot) };
}

/** The part of a snapshot that a node has before the first chunk. */
const NOTHING: Pick<GetChosen, "snapshot" | "chunks"> = { snapshot: 0, chunks: 0 };

function chunksOf(
  config: Config,
  state: MultiPaxosState,
  to: NodeId,
  asked: Pick<GetChosen, "snapshot" | "chunks">,
  { index, chunks, group }: Required<Snapshot>,
): readonly Send<MultiPaxos>[] {
  const first = asked.snapshot === index ? asked.chunks : 0;
  const next = chunks.slice(first, chunksEnd(config, chunks, first));
  return next.map((data, at) => {
    const place = { index, group, chunk: first + at, count: chunks.length };
    return send(config, state, to, { type: "chosenSnapshot", ...place, data, isLast: at === next.length - 1 });
  });
}

/** This node's snapshot, with the members at its end. It does not have those from before all changes. */
function withMembers(state: MultiPaxosState): Required<Snapshot> | null {
  const { snapshot } = state.durable;
  return snapshot === null ? null : { group: state.volatile.groups[0] ?? groupOf(state), ...snapshot };
}

/** This node is behind. */
export function onLaterEpoch(config: Config, state: MultiPaxosState, from: NodeId, message: Message): MultiPaxosStep {
  const { behind } = state.volatile;
  if (message.type === "chosenSlots" || message.type === "chosenSnapshot") {
    if (behind?.from !== from || !areNumbersPossible(message)) return unchanged(state);
    return message.type === "chosenSlots"
      ? onChosenSlots(config, state, message, behind)
      : onChosenSnapshot(config, state, message, behind);
  }
  if (behind !== null && behind.waited < WAITED_MAX) return unchanged(state);
  return ask(config, state, from, behind?.from === from ? behind.incoming : null);
}

/** The same messages within an epoch. They bind no node to a ballot, so any other node can become the leader in the meantime. */
export function onSameEpoch(
  config: Config,
  state: MultiPaxosState,
  from: NodeId,
  message: GetChosen | ChosenSlots | ChosenSnapshot,
): MultiPaxosStep {
  if (!config.nodes.includes(from) || !areNumbersPossible(message)) return unchanged(state);
  // A leader sends all that the others lack, without being asked.
  if (message.type === "getChosen") {
    return leaderOf(state) === null ? onGetChosen(config, state, from, message) : unchanged(state);
  }
  if (knownLeader(config, state) !== null) return unchanged(state);
  const { behind, delivered } = state.volatile;
  const known = behind?.from === from ? behind : null;
  if (message.type === "chosenSlots") {
    return known === null ? unchanged(state) : onChosenSlots(config, state, message, known);
  }
  if (known === null && behind !== null && behind.waited < WAITED_MAX) return unchanged(state);
  return onChosenSnapshot(config, state, message, known ?? { from, after: delivered, waited: 0, incoming: null });
}

/** Asks `from` for everything after the delivered slots. This node has the part `incoming` of a snapshot. */
export function ask(
  config: Config,
  state: MultiPaxosState,
  from: NodeId,
  incoming: Behind["incoming"],
): MultiPaxosStep {
  const [snapshot, chunks] = [incoming?.index ?? 0, chunkCount(incoming ?? NO_CHUNKS)];
  const after = state.volatile.delivered;
  return {
    state: withBehind(state, { from, after, waited: 0, incoming }),
    effects: [send(config, state, from, { type: "getChosen", after, snapshot, chunks })],
  };
}

/** A timer has fired, and nothing has arrived since the last one. */
export function withWaiting(state: MultiPaxosState): MultiPaxosState {
  const { behind } = state.volatile;
  if (behind === null) return state;
  return withBehind(state, { ...behind, waited: Math.min(behind.waited + 1, WAITED_MAX) });
}

function onChosenSlots(config: Config, state: MultiPaxosState, message: ChosenSlots, behind: Behind): MultiPaxosStep {
  // A copy of an answer that was taken.
  if (message.after !== behind.after) return unchanged(state);
  const { epoch } = groupOf(state);
  // The leader of this node's epoch may have told it of some slots since.
  const { delivered: after } = state.volatile;
  const entries = message.entries.slice(after - message.after);
  const last = entries.findIndex(({ type }) => type === "configuration");
  const taken = last === -1 ? entries : entries.slice(0, last + 1);
  if (taken.some(({ ballot }) => epochOf(ballot) !== epoch)) return unchanged(state);
  if (taken.length === 0) return goOn(config, state, message, behind);
  const { log } = state.durable;
  const through = after + taken.length;
  // The values that this node has accepted for later slots may be needed until the epoch ends.
  const later = through < lastIndex(log) ? slice(log, through + 1, lastIndex(log)) : [];
  const next = append(truncateAfter(log, after), [...taken, ...later]);
  return andThen(
    stopLeading(config, { ...state, durable: { ...state.durable, log: next } }),
    (stopped) => deliverThrough(stopped, through),
    (there) => goOn(config, withChosen(there), message, behind),
  );
}

function onChosenSnapshot(
  config: Config,
  state: MultiPaxosState,
  message: ChosenSnapshot,
  behind: Behind,
): MultiPaxosStep {
  const { index, group, chunk, count, data, isLast } = message;
  const known = groupOf(state);
  if (index <= state.volatile.delivered || group.epoch < known.epoch) return unchanged(state);
  const earlier = behind.incoming?.index === index ? behind.incoming : NO_CHUNKS;
  if (chunk !== chunkCount(earlier)) {
    // The last question was lost, or its answer.
    const isLost = behind.waited === WAITED_MAX;
    return isLost ? ask(config, state, behind.from, behind.incoming) : unchanged(state);
  }
  const received = withChunks(earlier, [data]);
  if (chunkCount(received) < count) {
    const incoming = { index, ...received };
    return isLast
      ? ask(config, state, behind.from, incoming)
      : { state: withBehind(state, { ...behind, waited: 0, incoming }), effects: [] };
  }
  // A node that has joined does not know the first group.
  const isKnown = group.epoch === known.epoch;
  return andThen(
    stopLeading(config, isKnown ? state : leap(state, group.epoch)),
    (next) => install(next, index, allChunks(received), isKnown ? known : group),
    (next) => {
      const own = inEpoch(config, next);
      return changeRole(own, next, firstRole(own));
    },
    (next) => goOn(config, next, message, behind),
  );
}

/** The slots may be others than this node has proposed. It does not lead its ballot again. */
function stopLeading(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const { type } = state.volatile.role;
  return type === "leader" || type === "preparing" ? changeRole(config, state, LEADERLESS) : unchanged(state);
}

/** Goes on until this node is in the epoch of the node that it has asked. */
function goOn(config: Config, state: MultiPaxosState, { ballot }: Message, { from }: Behind): MultiPaxosStep {
  return andThen(enterEpoch(config, state), (next) => {
    const isThere = groupOf(next).epoch >= epochOf(ballot);
    return isThere ? unchanged(withBehind(next, null)) : ask(config, next, from, null);
  });
}

/** All slots of this node's epoch are chosen, and the snapshot contains them. So nothing that it has accepted is needed any more. */
function leap({ durable, volatile }: MultiPaxosState, epoch: number): MultiPaxosState {
  const log = emptyLog<Entry>(durable.log.before);
  return { durable: { ...durable, promised: epoch * BALLOTS_PER_EPOCH, log }, volatile };
}
