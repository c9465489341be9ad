/** Phase 0: the node with the latest history becomes the leader, after ZooKeeper's fast leader election. */

import type { NodeId } from "../protocol.ts";
import { configurationOf, isQuorum, mayLead, votersOf } from "./configuration.ts";
import { discover } from "./discovery.ts";
import { andThen, send, unchanged, withRole } from "./effects.ts";
import { compare, endOf } from "./history.ts";
import type { Vote } from "./messages.ts";
import { changeRole, incomingOf, LOOKING } from "./roles.ts";
import type { Config, ZabState, ZabStep } from "./types.ts";

/** Looks for a leader. Chunks from the last one stay, since the line may break several times during one transfer. */
export function look(config: Config, state: ZabState): ZabStep {
  const incoming = incomingOf(state.volatile.role);
  return andThen(
    changeRole(config, state, incoming === null ? LOOKING : { ...LOOKING, incoming }),
    (next) => voteToAll(config, next),
    (next) => discoverIfSupported(config, next),
  );
}

/** Repeated with each heartbeat. */
export function voteToAll(config: Config, state: ZabState): ZabStep {
  return vote(config, state, votersOf(configurationOf(config, state)));
}

/** A vote promises nothing, so it need not wait for the disk. Observers and removed nodes wait, but see `onVote`. */
function vote(config: Config, state: ZabState, voters: readonly NodeId[]): ZabStep {
  if (!mayLead(config, state)) return unchanged(state);
  return sendVotes(config, state, voters);
}

function sendVotes(config: Config, state: ZabState, voters: readonly NodeId[]): ZabStep {
  const nodes = voters.filter((node) => node !== config.self);
  const own = { type: "vote", ...endOf(state.durable) } as const;
  return { state, effects: nodes.map((node) => send(config, state, node, own, "now")) };
}

/**
 * Supports a node whose history is later than this one's, and otherwise asks it for support. Of two nodes with equal histories the
 * last by name leads. If that has the other's support and still looks for a leader, it may not reach a quorum, as the other one may. So it
 * supports that in turn. A follower ignores the vote, unless it comes from its leader, which has restarted then.
 */
export function onVote(config: Config, state: ZabState, from: NodeId, message: Vote): ZabStep {
  const { durable, volatile } = state;
  const { acceptedEpoch } = durable;
  if (volatile.role.type === "follower") {
    const isFromLeader = message.epoch === acceptedEpoch && volatile.role.leader === from;
    return isFromLeader
      ? andThen(look(config, state), (next) => onVote(config, next, from, message))
      : unchanged(state);
  }
  if (volatile.role.type !== "looking") return unchanged(state);
  const order = compare(message, endOf(durable));
  const configuration = configurationOf(config, state);
  // The sender counts this observer as a voter, for example by a change that was never committed. It may need support that it can't get
  // here, while it denies its own to the other voters. So the observer asks to lead, and then hands over.
  const blocksSender = order < 0 && configuration.observers.includes(config.self) && !mayLead(config, state);
  if (blocksSender) return sendVotes(config, state, votersOf(configuration));
  const isLater = order === 0 ? from > config.self : order > 0;
  const isSupporter = order === 0 && volatile.role.supporters.includes(from);
  return isLater || isSupporter
    ? { state, effects: [send(config, state, from, { type: "cEpoch" })] }
    : vote(config, state, [from]);
}

/** Another node would follow this one. Its accepted epoch is this node's too by now, or a lower one. */
export function onCEpoch(config: Config, state: ZabState, from: NodeId): ZabStep {
  const { role } = state.volatile;
  if (role.type !== "looking" || role.supporters.includes(from)) return unchanged(state);
  const supporters = [...role.supporters, from].sort();
  return discoverIfSupported(config, withRole(state, { ...role, supporters }));
}

/** With a quorum, this node becomes the prospective leader. */
export function discoverIfSupported(config: Config, state: ZabState): ZabStep {
  const { role } = state.volatile;
  if (role.type !== "looking") return unchanged(state);
  const isSupported = isQuorum(configurationOf(config, state), [config.self, ...role.supporters]);
  return isSupported ? discover(config, state) : unchanged(state);
}
