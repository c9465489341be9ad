/** The acceptor: section 2.2 of the paper, for many slots at once. */

import { batch } from "../leader-log/index.ts";
import { lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { andThen, send, unchanged, withChosen, withRole } from "./effects.ts";
import { campaign } from "./election.ts";
import { lastAcceptedAfter, learn } from "./learner.ts";
import { reportLeftovers } from "./leftovers.ts";
import { GOES_ON } from "./long-phase.ts";
import type { Accept, Heartbeat, Prepare } from "./messages.ts";
import { changeRole, LEADERLESS } from "./roles.ts";
import { withAccepted } from "./slots.ts";
import type { Config, MultiPaxosState, MultiPaxosStep, Slot } from "./types.ts";

/**
 * Phase 1b: this node has promised the ballot. It reports a part of its proposals, and the candidate asks for the next one.
 *
 * If this node has compacted slots that the candidate lacks, the candidate could not propose their values again. This node then
 * tries to lead itself, and the candidate gets the snapshot from it.
 */
export function onPrepare(config: Config, state: MultiPaxosState, from: NodeId, { after }: Prepare): MultiPaxosStep {
  const { log, chosen, promised } = state.durable;
  const { role } = state.volatile;
  // A late copy: this ballot has a leader already.
  if (role.type === "follower" && role.isLed) return unchanged(state);
  if (after === GOES_ON) return changeRole(config, state, { ...LEADERLESS, awaitsParts: true });
  if (after < log.before) return campaign(config, state, promised);
  const last = lastIndex(log);
  const entries = after < last ? batch(config, log, after + 1) : [];
  return { state, effects: [send(config, state, from, { type: "promise", after, entries, last, chosen })] };
}

/**
 * Phase 2b: accepts the proposals, in any order. Those in slots that this node knows as chosen are the same that it has. The answer
 * waits for the disk, since the leader counts it.
 */
export function onAccept(config: Config, state: MultiPaxosState, from: NodeId, message: Accept): MultiPaxosStep {
  const { durable, volatile } = state;
  const { after, proposals, chosen } = message;
  const last = after + proposals.length;
  // The leader has sent everything in between. Holes cost memory, so it has to send this again.
  if (after > lastIndex(durable.log) + config.inflightMax * config.entriesPerMessageMax) return unchanged(state);
  const known = Math.max(0, volatile.delivered - after);
  const log = withAccepted(durable.log, after + known, proposals.slice(known));
  const accepted = log === durable.log ? state : { ...state, durable: { ...durable, log } };
  return andThen(
    learn(accepted, chosen),
    (next) => ({ state: log === durable.log ? next : withChosen(next), effects: [] }),
    (next) => {
      const { state: counted, held } = withHeld(next);
      const range = after <= held ? { after: 0, last: held } : { after, last };
      return { state: counted, effects: [send(config, counted, from, { type: "accepted", ...range })] };
    },
  );
}

/** The answer tells the leader that no higher ballot was promised, and what this node has on its disk. */
export function onHeartbeat(
  config: Config,
  state: MultiPaxosState,
  from: NodeId,
  { chosen, round }: Heartbeat,
): MultiPaxosStep {
  return andThen(
    learn(state, chosen),
    // This comes first: after the answer, the leader may ask this node to take over.
    (next) => reportLeftovers(config, next, from, chosen),
    (next) => {
      const { state: counted, held } = withHeld(next);
      return { state: counted, effects: [send(config, counted, from, { type: "heartbeatReply", round, held })] };
    },
  );
}

/** Everything up to `held` is accepted at the promised ballot, or chosen. */
function withHeld(state: MultiPaxosState): { readonly state: MultiPaxosState; readonly held: Slot } {
  const { durable, volatile } = state;
  const { delivered, role } = volatile;
  const known = role.type === "follower" ? Math.max(role.held, delivered) : delivered;
  const held = lastAcceptedAfter(durable, known, lastIndex(durable.log));
  return { state: role.type === "follower" ? withRole(state, { ...role, held }) : state, held };
}
