/** The leader's messages to the acceptors: proposals, snapshots and heartbeats. */

import { invariant } from "../assert.ts";
import { batch, chunksEnd, lagsInEntries } from "../leader-log/index.ts";
import { lastIndex, slice } from "../log/index.ts";
import type { NodeId, Send } from "../protocol.ts";
import { othersOf } from "./config.ts";
import { andThen, leaderOf, send, unchanged, withRole } from "./effects.ts";
import { overdueBy } from "./progress.ts";
import { proposalAt } from "./slots.ts";
import type {
  Batch,
  Config,
  Leader,
  MultiPaxos,
  MultiPaxosState,
  MultiPaxosStep,
  Progress,
  ProgressBase,
  ReportLoss,
} from "./types.ts";

/** The next messages to an acceptor, and the leader's data about it afterwards. */
export type Sending = { readonly progress: Progress; readonly messages: readonly Send<MultiPaxos>[] };

type Stream = Extract<Progress, { readonly type: "stream" }>;
type Transfer = Extract<Progress, { readonly type: "snapshot" }>;

/** The slots after `after` up to `last`. */
type Slots = Pick<Batch, "after" | "last">;

/** Sends to each acceptor everything that may be sent now. */
export function flowToAll(config: Config, state: MultiPaxosState): MultiPaxosStep {
  return toEach(state, (leader, progress) => flow(config, state, leader, progress));
}

/** The same, and tells every acceptor that does not lag what is chosen, and so who leads. */
export function announce(config: Config, state: MultiPaxosState): MultiPaxosStep {
  return toEach(state, (leader, progress) => {
    const sending = flow(config, state, leader, progress);
    if (sending.messages.length > 0) return sending;
    const lags =
      progress.type === "stream" &&
      lagsInEntries(config, progress.inflight.length, progress.sent, state.volatile.delivered);
    if (lags) return sending;
    const news = { type: "learn", chosen: state.volatile.delivered } as const;
    return { ...sending, messages: [send(config, state, progress.node, news, "now")] };
  });
}

export function toEach(state: MultiPaxosState, make: (leader: Leader, progress: Progress) => Sending): MultiPaxosStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const sendings = leader.progress.map((progress) => make(leader, progress));
  return {
    state: withRole(state, { ...leader, progress: sendings.map(({ progress }) => progress) }),
    effects: sendings.flatMap(({ messages }) => messages),
  };
}

/** Asks the acceptors whether this node still leads. Their answers also reveal which earlier messages were lost. */
export function sendHeartbeats(
  config: Config,
  state: MultiPaxosState,
  nodes: readonly NodeId[] = othersOf(config),
): MultiPaxosStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const round = leader.round + 1;
  const heartbeat = { type: "heartbeat", chosen: state.volatile.delivered, round } as const;
  return {
    state: withRole(state, { ...leader, round }),
    effects: nodes.map((node) => send(config, state, node, heartbeat, "now")),
  };
}

/** The acceptor's next answer then shows which messages were lost. */
export function onReportLoss(config: Config, state: MultiPaxosState, { node }: ReportLoss): MultiPaxosStep {
  if (!othersOf(config).includes(node)) return unchanged(state);
  const doubted = toEach(state, ({ round }, progress) => {
    return { progress: progress.node === node ? overdueBy(round + 1, progress) : progress, messages: [] };
  });
  return andThen(doubted, (next) => sendHeartbeats(config, next, [node]));
}

/** Everything that may be sent to an acceptor now, within the limits. */
export function flow(config: Config, state: MultiPaxosState, leader: Leader, progress: Progress): Sending {
  switch (progress.type) {
    case "unknown":
      return { progress, messages: [] };
    case "stream":
      return progress.sent < state.durable.log.before
        ? sendChunks(config, state, leader, transferTo(state, progress))
        : sendProposals(config, state, leader, progress);
    case "snapshot":
      return sendChunks(config, state, leader, progress);
  }
}

function sendProposals(config: Config, state: MultiPaxosState, leader: Leader, progress: Stream): Sending {
  const { sent, inflight, node } = progress;
  const slots = { after: sent, last: lastIndex(state.durable.log) };
  const batches = batchesOf(config, state, leader, slots, config.inflightMax - inflight.length);
  return {
    progress: { ...progress, sent: batches.at(-1)?.last ?? sent, inflight: [...inflight, ...batches] },
    messages: batches.map((of) => accept(config, state, node, of)),
  };
}

/** The slots after `after` up to `last`, or the first of them, in as few messages as the limits allow, and at most `max`. */
function batchesOf(
  config: Config,
  { durable: { log } }: MultiPaxosState,
  leader: Leader,
  { after, last }: Slots,
  max: number,
): readonly Batch[] {
  const batches: Batch[] = [];
  for (let sent = after; sent < last && batches.length < max; sent = batches.at(-1)?.last ?? last) {
    const end = Math.min(last, sent + batch(config, log, sent + 1).length);
    batches.push({ after: sent, last: end, overdue: overdueAt(config, leader) });
  }
  return batches;
}

/** Phase 2a. It leaves while the leader's own disk writes, which has the ballot already. */
function accept(config: Config, state: MultiPaxosState, to: NodeId, { after, last }: Batch): Send<MultiPaxos> {
  const { log, promised } = state.durable;
  const proposals = slice(log, after + 1, last).map((entry) => proposalAt(promised, entry));
  return send(config, state, to, { type: "accept", after, proposals, chosen: state.volatile.delivered }, "now");
}

function transferTo({ durable }: MultiPaxosState, { node, round, silent }: ProgressBase): Transfer {
  const { snapshot, log } = durable;
  invariant(snapshot !== null, "a compacted log has a snapshot", { before: log.before });
  return { node, round, silent, type: "snapshot", snapshot, chunk: 0, sent: 0, overdue: 0 };
}

/** The round whose answer shows that a message of now was lost. */
function overdueAt({ resendAfterHeartbeats }: Config, { round }: Leader): number {
  return round + resendAfterHeartbeats;
}

/** The leader keeps the snapshot that it sends, even if it compacts its log again, unless it has to begin again anyway. */
function sendChunks(config: Config, state: MultiPaxosState, leader: Leader, progress: Transfer): Sending {
  const { chunk, node } = progress;
  const snapshot = (chunk === 0 && progress.sent === 0 ? state.durable.snapshot : null) ?? progress.snapshot;
  const { index, chunks } = snapshot;
  const first = Math.max(progress.sent, chunk);
  const next = chunks.slice(first, chunksEnd(config, chunks, chunk));
  if (next.length === 0) return { progress, messages: [] };
  const messages = next.map((data, at) => {
    return send(config, state, node, { type: "install", index, chunk: first + at, count: chunks.length, data }, "now");
  });
  // Further chunks don't put off what a reported loss has made overdue. With one heartbeat to wait, that would not matter.
  const isDoubted = config.resendAfterHeartbeats > 1 && first > chunk && progress.overdue <= leader.round;
  const overdue = isDoubted ? progress.overdue : overdueAt(config, leader);
  return { progress: { ...progress, snapshot, sent: first + next.length, overdue }, messages };
}

/** The acceptor has answered the round `answered`. What it should have acknowledged before is sent again, and nothing else. */
export function resendLost(
  config: Config,
  state: MultiPaxosState,
  leader: Leader,
  progress: Progress,
  answered: number,
): Sending {
  switch (progress.type) {
    case "unknown":
      return { progress, messages: [] };
    case "stream": {
      const lost = progress.inflight.filter(({ overdue }) => overdue <= answered);
      const [first] = lost;
      if (first === undefined) return { progress, messages: [] };
      if (first.after < state.durable.log.before) {
        return sendChunks(config, state, leader, transferTo(state, progress));
      }
      const again = joined(lost).flatMap((slots) => batchesOf(config, state, leader, slots, lost.length));
      const others = progress.inflight.filter((of) => !lost.includes(of));
      return {
        progress: { ...progress, inflight: [...others, ...again].sort((a, b) => a.after - b.after) },
        messages: again.map((of) => accept(config, state, progress.node, of)),
      };
    }
    case "snapshot":
      return progress.overdue <= answered && progress.sent > progress.chunk
        ? sendChunks(config, state, leader, { ...progress, sent: progress.chunk })
        : { progress, messages: [] };
  }
}

/** Neighbouring slots together. */
function joined(batches: readonly Slots[]): readonly Slots[] {
  const all: Slots[] = [];
  for (const { after, last } of batches) {
    const before = all.at(-1);
    if (before?.last === after) all[all.length - 1] = { after: before.after, last };
    else all.push({ after, last });
  }
  return all;
}
