/** The end of phase 1, and the beginning of phase 2. */

import { NO_READS } from "../leader-log/index.ts";
import { append, lastIndex, truncateAfter } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { onLatePromise } from "./answers.ts";
import { offerSnapshot } from "./behind.ts";
import { majorityOf, ofAcceptors, othersOf } from "./config.ts";
import { andThen, leaderOf, send, setTimer, unchanged, withBehind, withRole } from "./effects.ts";
import { deliverThrough } from "./learner.ts";
import { fillLeftovers } from "./leftovers.ts";
import { awaitPart } from "./long-phase.ts";
import type { PromiseMessage } from "./messages.ts";
import { overdueBy, streamAfter } from "./progress.ts";
import { announce, sendHeartbeats } from "./replication.ts";
import { changeRole, LEADERLESS } from "./roles.ts";
import { proposalAt, throughChange, withReported } from "./slots.ts";
import type { Config, Durable, Leader, MultiPaxosState, MultiPaxosStep, Preparing, PromiseFrom } from "./types.ts";

/** A part of an acceptor's proposals. Asks for the next part, until all have arrived. */
export function onPromise(
  config: Config,
  state: MultiPaxosState,
  from: NodeId,
  message: PromiseMessage,
): MultiPaxosStep {
  const { delivered, role } = state.volatile;
  const { after, entries, last, chosen } = message;
  if (role.type !== "preparing") {
    return andThen(onLatePromise(config, state, from, chosen), (next) => fillLeftovers(config, next, last));
  }
  const known = role.promises.find(({ node }) => node === from);
  // A copy of an answer that has been counted.
  if (after !== (known?.reached ?? delivered)) return unchanged(state);
  const reached = after + entries.length;
  const found = withReported(role.found, after - delivered, entries);
  // The acceptor may have got chosen slots from another node since its first part, with other values than it has reported.
  const promised = { node: from, reached, isWhole: reached >= last, chosen: known?.chosen ?? chosen };
  const counted = count(config, state, { ...role, found }, promised);
  if (promised.isWhole) {
    const isStuck = leaderOf(counted.state) === null && chosen < state.durable.log.before;
    return isStuck ? andThen(counted, (next) => offerSnapshot(config, next, from)) : counted;
  }
  return andThen(
    counted,
    (next) => awaitPart(config, next, message),
    (next) => ({ state: next, effects: [send(config, next, from, { type: "prepare", after: reached })] }),
  );
}

/** The candidate is an acceptor too. Its promise counts once it is on disk. */
export function onPersistedPromise(config: Config, state: MultiPaxosState, durable: Durable): MultiPaxosStep {
  const { delivered, role } = state.volatile;
  if (role.type !== "preparing" || durable.promised !== state.durable.promised) return unchanged(state);
  const own = { node: config.self, reached: lastIndex(durable.log), isWhole: true, chosen: delivered };
  return count(config, state, role, own);
}

/** Phase 1 ends when a majority has reported everything. */
function count(config: Config, state: MultiPaxosState, role: Preparing, added: PromiseFrom): MultiPaxosStep {
  const others = role.promises.filter(({ node }) => node !== added.node);
  const promises = [...others, added].sort((a, b) => (a.node < b.node ? -1 : 1));
  const next = { ...role, promises };
  if (promises.filter(({ isWhole }) => isWhole).length < majorityOf(config)) {
    return { state: withRole(state, next), effects: [] };
  }
  return lead(config, state, next);
}

/**
 * Phase 2a for all slots that may be chosen: each gets the value of the proposal with the highest ballot that was reported for it.
 * A gap gets a no-op, since slots are delivered in order. If an acceptor knows more slots as chosen, they can be delivered at once. If
 * there is a change of the members, nothing is proposed behind it: see `throughChange`.
 */
function lead(config: Config, state: MultiPaxosState, { found, promises }: Preparing): MultiPaxosStep {
  const { durable, volatile } = state;
  const { delivered } = volatile;
  const proposals = throughChange(found).map((entry) => proposalAt(durable.promised, entry));
  const log = append(truncateAfter(durable.log, delivered), proposals);
  const begun = log === durable.log ? state : { ...state, durable: { ...durable, log } };
  const beginning = lastIndex(log);
  const leader: Leader = {
    type: "leader",
    beginning,
    persisted: 0,
    progress: othersOf(config).map((node) => {
      const of = { node, round: 0, silent: 0 };
      const known = promises.find((from) => from.node === node);
      return known === undefined ? { ...of, type: "unknown", snapshot: null } : streamAfter(begun, of, known.chosen);
    }),
    round: 0,
    reads: NO_READS,
    transfer: null,
  };
  const chosen = promises.reduce((most, from) => (from.isWhole ? Math.max(most, from.chosen) : most), delivered);
  return andThen(
    changeRole(config, withBehind(begun, null), leader),
    (next) => deliverThrough(next, Math.min(chosen, beginning)),
    (next) => announce(config, next),
  );
}

/**
 * Sends heartbeats. A leader without answers from a majority for long gives up, since it can't get anything chosen: the others may
 * hear from it, and would otherwise never look for another leader.
 */
export function leadOn(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const leader = leaderOf(state);
  if (leader === null) return unchanged(state);
  const { silentHeartbeats } = config;
  const progress = leader.progress.map((of) => {
    const next = { ...of, silent: Math.min(of.silent + 1, silentHeartbeats) };
    // A node whose disk hangs takes nothing, and its next answer shows that it does again.
    return next.silent < silentHeartbeats ? next : overdueBy(leader.round + 1, next);
  });
  const answering = ofAcceptors(config, progress).filter(({ silent }) => silent < silentHeartbeats).length + 1;
  if (answering < majorityOf(config)) return changeRole(config, state, LEADERLESS);
  return andThen(sendHeartbeats(config, withRole(state, { ...leader, progress })), (next) => {
    return { state: next, effects: [setTimer("heartbeat")] };
  });
}
