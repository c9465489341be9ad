/**
 * State transfer between epochs, section 7.2. A node of an earlier epoch, or one that joins, gets what was committed since, and enters
 * each epoch as soon as it has everything of the one before.
 */

import { allChunks, chunkCount, NO_CHUNKS, withChunks } from "../log/index.ts";
import { commitTo, holds, withCommitNumber, withEntries } from "./entries.ts";
import { andThen, send, unchanged, withTransfer } from "./effects.ts";
import { epochOf, groupOf, inEpoch } from "./epochs.ts";
import { sendLog } from "./get-state.ts";
import type { Message, NewSnapshot, NewState } from "./messages.ts";
import { incomingOf, install, isOfOtherDisk } from "./new-state.ts";
import type { NodeId } from "../protocol.ts";
import { isSame } from "../plain/same.ts";
import { enterEpoch } from "./reconfiguration.ts";
import { enterView } from "./roles.ts";
import type { Behind, Config, View, VrEffect, VrState, VrStep } from "./types.ts";
import { areNumbersPossible } from "./validation.ts";
import { doViewChange } from "./view-change.ts";

/** The sender is behind. It gets committed operations only, since it may take part in no view in which others are. */
export function onEarlierEpoch(config: Config, state: VrState, from: NodeId, message: Message): VrStep {
  if (message.type !== "getState") return { state, effects: [send(config, state, from, { type: "startEpoch" })] };
  const { commitNumber } = state.volatile;
  if (!areNumbersPossible(config, message) || message.after >= commitNumber) return unchanged(state);
  const step = sendLog(config, state, from, message, commitNumber);
  return { ...step, effects: step.effects.map(inViewOfContent).map(asPartOfLog) };
}

/**
 * By the time that an answer arrives, its receiver may be in this epoch, and have asked for the whole log. So it must not look like the end
 * of that, or a view would begin without the operations after the commit-number.
 */
function asPartOfLog(effect: VrEffect): VrEffect {
  return effect.type === "send" && effect.message.type === "newState"
    ? { ...effect, message: { ...effect.message, opNumber: effect.message.commitNumber + 1 } }
    : effect;
}

/**
 * A node that recovers, or was replaced, may have a snapshot or entries of a view that it has not entered. Its messages name that view,
 * or the receiver would drop them as impossible, and might ask this node again without end.
 */
function inViewOfContent(effect: VrEffect): VrEffect {
  if (effect.type !== "send") return effect;
  const { message } = effect;
  if (message.type !== "newSnapshot" && message.type !== "newState") return effect;
  const last = message.type === "newSnapshot" ? message.indexView : (message.entries.at(-1)?.view ?? 0);
  return { ...effect, message: { ...message, view: Math.max(message.view, last) } };
}

/** This node is behind. */
export function onLaterEpoch(config: Config, state: VrState, from: NodeId, message: Message): VrStep {
  const { behind } = state.volatile;
  if (message.type === "newState" || message.type === "newSnapshot") {
    if (behind?.from !== from || !areNumbersPossible(config, message)) return unchanged(state);
    return message.type === "newState"
      ? onCommitted(config, state, from, message)
      : onCommittedChunk(config, state, behind, message);
  }
  if (behind === null) return ask(config, state, { from, waited: 0, incoming: null });
  const counted = withMessage(behind, from, message);
  if (!isOverdue(config, counted, from, message)) return unchanged(withBehind(state, counted));
  return ask(config, state, { from, waited: 0, incoming: behind.from === from ? behind.incoming : null });
}

/**
 * Counts a message as time. A node that joins has no timer, so the others' messages are its clock. Without a primary they send only
 * polls, and may need this node to get one.
 */
function withMessage(behind: Behind, from: NodeId, message: Message): Behind {
  const isPoll = message.type === "poll";
  const { polls = 0, ...others } = behind;
  const later = from === behind.from ? 0 : polls + Number(isPoll);
  const waited = behind.waited + Number(isPoll || isRepeated(message));
  return { ...others, waited, ...(later === 0 ? {} : { polls: later }) };
}

/** A node that is silent during so many polls of the others counts as ended. If it ran, it would poll as often as each of them. */
const POLLS_MAX = 8;

/** Whether to ask the sender of a message now. The node that was asked may have ended, but with another one a snapshot begins again. */
function isOverdue(config: Config, behind: Behind, from: NodeId, message: Message): boolean {
  const { waited, incoming, polls = 0 } = behind;
  const isLate = waited >= config.resendAfterHeartbeats;
  const isGone = polls >= POLLS_MAX || (isLate && waited >= config.silentHeartbeats);
  return behind.from === from ? isLate : isGone || (incoming === null && isRepeated(message));
}

/** Whether the message comes with each heartbeat. */
function isRepeated(message: Message): boolean {
  return (
    message.type === "startEpoch" ||
    message.type === "startViewChange" ||
    (message.type === "commit" && message.round > 0)
  );
}

/** Asks for everything after the commit-number: what this node has behind that may have been replaced. */
export function ask(config: Config, state: VrState, behind: Behind): VrStep {
  const { from, incoming } = behind;
  const [snapshot, chunks] = [incoming?.index ?? 0, chunkCount(incoming ?? NO_CHUNKS)];
  const after = state.volatile.commitNumber;
  return {
    state: withBehind(state, behind),
    effects: [send(config, state, from, { type: "getState", after, snapshot, chunks })],
  };
}

function withBehind(state: VrState, behind: Behind | null): VrState {
  return isSame(behind, state.volatile.behind) ? state : { ...state, volatile: { ...state.volatile, behind } };
}

function onCommitted(config: Config, state: VrState, from: NodeId, message: NewState): VrStep {
  const { after, entries, view } = message;
  const epoch = epochOf(state.durable.view);
  const last = entries.findIndex(({ type }) => type === "configuration");
  const taken = last === -1 ? entries : entries.slice(0, last + 1);
  if (after !== state.volatile.commitNumber || taken.some((entry) => epochOf(entry.view) !== epoch)) {
    return unchanged(state);
  }
  return andThen(
    leaveView(config, state),
    (next) => commitTo({ ...next, durable: withEntries(next.durable, after, taken) }, after + taken.length),
    (next) => goOn(config, next, from, view),
  );
}

function onCommittedChunk(config: Config, state: VrState, behind: Behind, message: NewSnapshot): VrStep {
  const { index, indexView, group, chunk, count, data, isLast, view } = message;
  const known = groupOf(state.durable);
  if (index <= state.volatile.commitNumber || group.epoch < known.epoch) return unchanged(state);
  // The own log may have later operations that were acknowledged, so it is kept.
  if (holds(state.durable, index, indexView)) {
    return andThen(
      leaveView(config, state),
      (next) => commitTo(next, index),
      (next) => goOn(config, next, behind.from, view),
    );
  }
  if (isOfOtherDisk(behind.incoming, message)) return ask(config, state, { ...behind, incoming: null });
  const earlier = behind.incoming?.index === index ? behind.incoming : NO_CHUNKS;
  if (chunk !== chunkCount(earlier)) return unchanged(state);
  const received = withChunks(earlier, [data]);
  if (chunkCount(received) === count) {
    // A node that has joined does not know the first group.
    const there = group.epoch === known.epoch ? known : group;
    return andThen(
      leaveView(config, state),
      (next) => install(next, { index, view: indexView, group: there, chunks: allChunks(received) }),
      (next) => goOn(config, next, behind.from, view),
    );
  }
  const kept: Behind = { from: behind.from, waited: 0, incoming: incomingOf(message, received) };
  return isLast ? ask(config, state, kept) : unchanged(withBehind(state, kept));
}

/**
 * The committed operations may be others than those of this node's view, so it is not normal in that any more. It still helps its epoch
 * to end, since the node that sends them may crash.
 */
function leaveView(config: Config, state: VrState): VrStep {
  const { role } = state.volatile;
  if (role.type === "outside" || role.type === "recovering") return unchanged(withTransfer(state, null));
  return enterView(config, state, state.durable.view + 1);
}

/** Goes on until this node is in the epoch of `from`, and then joins the view of that. */
function goOn(config: Config, state: VrState, from: NodeId, view: View): VrStep {
  return andThen(enterEpoch(config, withCommitNumber(state)), (next) => {
    const own = inEpoch(config, next.durable);
    if (epochOf(next.durable.view) < epochOf(view)) return ask(own, next, { from, waited: 0, incoming: null });
    const there = withBehind(next, null);
    const { role } = there.volatile;
    if (role.type !== "backup" || view <= there.durable.view) return unchanged(there);
    return andThen(enterView(own, there, view), (joined) => doViewChange(own, joined));
  });
}
