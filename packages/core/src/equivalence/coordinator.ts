/**
 * The node that proposes first. Any node may propose at any time, but proposers that compete hold each other up. So the others
 * wait for a while, one a little longer than the next.
 */

import { lastIndex } from "../log/index.ts";
import type { NodeId, Signature } from "../protocol.ts";
import type { RoundsConfig, RoundsState, RoundsVolatile } from "./types.ts";

/** Whether this node proposes in this round: as the coordinator, or because there was no progress for too long. */
export function isProposer<C extends Signature>(config: RoundsConfig<C["config"]>, state: RoundsState<C>): boolean {
  const { waited, position } = state.volatile;
  return position.coordinator.node === config.self || waited >= timeoutOf(config, position.coordinator.node);
}

/** Whether this node has the role in its present life. Then no other node has it in this round, and none had it before. */
export function coordinates<C extends Signature>(
  { self }: RoundsConfig<C["config"]>,
  { durable, volatile }: RoundsState<C>,
): boolean {
  const { node, life } = volatile.position.coordinator;
  return node === self && life === durable.lives;
}

/** Whether this node should become the coordinator: in the place of one that is lost, or again, after a restart. */
export function shouldCoordinate<C extends Signature>(
  config: RoundsConfig<C["config"]>,
  state: RoundsState<C>,
): boolean {
  return (
    isProposer(config, state) &&
    !coordinates(config, state) &&
    (config.claimsIfCurrent !== true || isCurrent(config, state))
  );
}

/** Whether this node hears a majority whose logs are not longer than its own. Otherwise the others may be making progress without it. */
function isCurrent<C extends Signature>(config: RoundsConfig<unknown>, { durable, volatile }: RoundsState<C>): boolean {
  const level = volatile.peers.filter(
    ({ node, index }) => !isGone(config, volatile, node) && index <= lastIndex(durable.log),
  );
  return level.length + 1 > config.nodes.length / 2;
}

/** Whether so many heartbeats of `node` are missing that it is not waited for. */
export function isGone<C extends Signature>(
  { goneAfterHeartbeats = Infinity }: RoundsConfig<unknown>,
  { peers }: RoundsVolatile<C>,
  node: NodeId,
): boolean {
  return peers.some((peer) => peer.node === node && peer.silent >= goneAfterHeartbeats);
}

/** A round should end within so many heartbeats, so that the next node has taken over before another one tries to. */
const ROUND_HEARTBEATS = 2;

/** After so many heartbeats without progress this node proposes. They are different for all nodes. */
export function timeoutOf({ self, nodes, silentHeartbeats }: RoundsConfig<unknown>, coordinator: NodeId): number {
  const distance = (nodes.indexOf(self) - nodes.indexOf(coordinator) + nodes.length) % nodes.length;
  return silentHeartbeats + ROUND_HEARTBEATS * (distance - 1);
}

/** The coordinator, if it makes progress as far as this node knows. */
export function knownCoordinator<C extends Signature>(
  config: RoundsConfig<C["config"]>,
  state: RoundsState<C>,
): NodeId | null {
  const { self, nodes, silentHeartbeats } = config;
  const { position, peers, waited } = state.volatile;
  const { node } = position.coordinator;
  if (node !== self) return waited < silentHeartbeats ? node : null;
  const answering = peers.filter(({ silent }) => silent < silentHeartbeats).length + 1;
  return coordinates(config, state) && answering > nodes.length / 2 ? node : null;
}
