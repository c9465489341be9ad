/** The primary's messages to the backups in normal operation, section 4.1. */

import { batch, lagsInEntries, lagsInRounds } from "../leader-log/index.ts";
import { lastIndex } from "../log/index.ts";
import type { NodeId, Send } from "../protocol.ts";
import { leaderOf, send, unchanged, withRole } from "./effects.ts";
import type { Commit } from "./messages.ts";
import { withLostParts } from "./parts.ts";
import type {
  Config,
  Primary,
  Progress,
  ReportLoss,
  Sending,
  ViewstampedReplication,
  VrState,
  VrStep,
} from "./types.ts";

/** Sends to each backup the operations that may be sent now. They leave while the primary's own disk writes. */
export function flowToAll(config: Config, state: VrState): VrStep {
  return toEach(state, (progress) => flow(config, state, progress));
}

/** The same, and tells those for which there is nothing new what is committed, unless they lag. */
export function announce(config: Config, state: VrState): VrStep {
  return toEach(state, (progress) => {
    const sending = flow(config, state, progress);
    const lags = lagsInEntries(config, progress.inflight.length, progress.sent, state.volatile.commitNumber);
    if (lags) return sending;
    return sending.messages.length > 0
      ? sending
      : { ...sending, messages: [commitMessage(config, state, progress.node)] };
  });
}

export function toEach(state: VrState, make: (progress: Progress, primary: Primary) => Sending): VrStep {
  const primary = leaderOf(state);
  if (primary === null) return unchanged(state);
  const sendings = primary.progress.map((progress) => make(progress, primary));
  return {
    state: withRole(state, { ...primary, progress: sendings.map(({ progress }) => progress) }),
    effects: sendings.flatMap(({ messages }) => messages),
  };
}

/** Like `toEach`, for the backup `node` alone. */
export function toOne(state: VrState, node: NodeId, make: (progress: Progress) => Sending): VrStep {
  return toEach(state, (progress) => (progress.node === node ? make(progress) : { progress, messages: [] }));
}

/**
 * New operations for a backup, within the limits. What was sent before and is missing there is not repeated here: the backup asks for
 * it, see `getState`. That includes operations that were compacted before they could be sent.
 */
function flow(config: Config, state: VrState, progress: Progress): Sending {
  const { log } = state.durable;
  const { commitNumber } = state.volatile;
  const messages: Send<ViewstampedReplication>[] = [];
  const room = config.inflightMax - progress.inflight.length;
  const added: number[] = [];
  let sent = Math.max(progress.sent, log.before);
  while (progress.parts?.phase !== "more" && sent < lastIndex(log) && added.length < room) {
    const commands = batch(config, log, sent + 1).flatMap((entry) => (entry.type === "command" ? [entry.command] : []));
    // The last operation of an epoch is not a command, so the backups ask for it.
    if (commands.length === 0) break;
    messages.push(send(config, state, progress.node, { type: "prepare", after: sent, commands, commitNumber }, "now"));
    sent += commands.length;
    added.push(sent);
  }
  const inflight = added.length === 0 ? progress.inflight : [...progress.inflight, ...added];
  return { progress: { ...progress, sent, inflight }, messages };
}

export function commitMessage(
  config: Config,
  state: VrState,
  to: NodeId,
  { round = 0, isHeartbeat = false, isLost = false }: Partial<Pick<Commit, "round" | "isHeartbeat" | "isLost">> = {},
): Send<ViewstampedReplication> {
  const { commitNumber } = state.volatile;
  const opNumber = lastIndex(state.durable.log);
  return send(config, state, to, { type: "commit", opNumber, commitNumber, round, isHeartbeat, isLost }, "now");
}

/** Asks the backups whether this node still leads. They also find out whether they lack something. */
export function sendRound(config: Config, state: VrState, isHeartbeat: boolean): VrStep {
  const primary = leaderOf(state);
  if (primary === null) return unchanged(state);
  const round = primary.round + 1;
  const next = withRole(state, { ...primary, round });
  const asked = primary.progress.filter((of) => isHeartbeat || !lagsInRounds(config, of, round));
  return {
    state: next,
    effects: asked.map(({ node }) => commitMessage(config, next, node, { round, isHeartbeat })),
  };
}

/** Each end of a broken connection repeats the message that makes the other one complete what is missing. */
export function onReportLoss(config: Config, state: VrState, { node }: ReportLoss): VrStep {
  return toOne(state, node, (progress) => {
    return {
      progress: withLostParts(config, progress),
      messages: [commitMessage(config, state, node, { isLost: true })],
    };
  });
}
