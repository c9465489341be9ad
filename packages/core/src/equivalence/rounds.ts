/** Total order broadcast from consensus. README.md maps the steps of the paper to the functions here. */

import type { ConsensusProtocol } from "../consensus/index.ts";
import { emptyLog, firstIndex, lastIndex, slice } from "../log/index.ts";
import type { Input, NodeId, Protocol, Signature } from "../protocol.ts";
import { askFor, onDecisions, onSnapshotChunk } from "./catch-up.ts";
import { andThen, unchanged, withVolatile } from "./effects.ts";
import { onAlive, onHeartbeat } from "./heartbeat.ts";
import { onReportLoss } from "./loss.ts";
import { firstPosition, positionAfter } from "./position.ts";
import { onRequest } from "./requests.ts";
import { afterConsensus, inConsensus, onConsensusTimeout, outputsOf, propose } from "./round.ts";
import { onBehind } from "./transfer.ts";
import type {
  ConsensusMessage,
  Context,
  ReportLoss,
  Rounds,
  RoundsEffect,
  RoundsMessage,
  RoundsState,
  RoundsStep,
  Spread,
} from "./types.ts";
import { withMessages } from "./undelivered.ts";
import { isPossible } from "./validation.ts";
import { withFewWrites } from "./writes.ts";

/**
 * Total order broadcast from any consensus protocol, after Chandra and Toueg, "Unreliable Failure Detectors for Reliable
 * Distributed Systems" (1996): nodes broadcast their messages to each other. In each round they propose those that are
 * not delivered yet, and deliver the decided ones in a fixed order.
 */
export function totalOrderFromConsensus<C extends Signature>(consensus: ConsensusProtocol<C>): Protocol<Rounds<C>> {
  return roundsOf<C, never>(consensus);
}

/** The same protocol, with one more request in its type: `reportLoss`. */
export function totalOrderWithLossReports<C extends Signature>(
  consensus: ConsensusProtocol<C>,
): Protocol<Rounds<C, ReportLoss>> {
  return roundsOf<C, ReportLoss>(consensus);
}

function roundsOf<C extends Signature, MoreRequests extends ReportLoss>(
  consensus: ConsensusProtocol<C>,
): Protocol<Rounds<C, MoreRequests>> {
  return {
    name: `${consensus.name}-rounds`,

    initial(config) {
      const state = consensus.initial(config.consensus);
      return { lives: 0, instance: { round: 1, state }, log: emptyLog(), snapshot: null };
    },

    /** Delivers the log again, and continues in the round in which the node has stopped. */
    start(config, before) {
      const { log, snapshot, instance } = before;
      const entries = slice(log, firstIndex(log), lastIndex(log));
      const durable = { ...before, lives: before.lives + 1 };
      const begun = consensus.start(config.consensus, instance.state);
      const state: RoundsState<C> = {
        durable,
        volatile: {
          position: positionAfter(snapshot?.position ?? firstPosition(config.nodes), entries),
          consensus: begun.state.volatile,
          timers: [],
          hasProposed: false,
          undelivered: [],
          peers: config.nodes
            .filter((node) => node !== config.self)
            .map((node) => ({ node, index: 0, silent: config.silentHeartbeats })),
          sinceSpread: 0,
          waited: 0,
          catchUp: null,
          ahead: null,
        },
      };
      const restored: readonly RoundsEffect<C>[] =
        snapshot === null
          ? []
          : [{ type: "output", output: { type: "restore", index: snapshot.index, chunks: snapshot.chunks } }];
      const outputs = outputsOf<C>(config.self, durable.lives, log.before, entries);
      return andThen({ state, effects: [{ type: "setTimer", timer: "heartbeat" }, ...restored, ...outputs] }, (next) =>
        afterConsensus({ consensus, config, written: before }, next, begun),
      );
    },

    step(config, state, input) {
      const context = { consensus, config, written: state.durable };
      const isHeartbeat = input.type === "timeout" && input.timer === "heartbeat";
      return withFewWrites(state, isHeartbeat, (latest) => onInput(context, latest, input));
    },
  };
}

function onInput<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  input: Input<Rounds<C, ReportLoss>>,
): RoundsStep<C> {
  switch (input.type) {
    case "receive":
      if (!context.config.nodes.includes(input.from) || !isPossible(state.durable.instance.round, input.message))
        return unchanged(state);
      return onReceive(context, state, input.from, input.message);
    case "request":
      return input.request.type === "reportLoss"
        ? onReportLoss(context, state, input.request)
        : onRequest(context, state, input.request);
    case "timeout":
      return input.timer === "heartbeat"
        ? onHeartbeat(context, state)
        : onConsensusTimeout(context, state, input.timer);
    case "persisted": {
      const { instance } = input.durable;
      // The consensus of an earlier round has ended.
      if (instance.round !== state.durable.instance.round) return unchanged(state);
      return inConsensus(context, state, { type: "persisted", durable: instance.state });
    }
  }
}

function onReceive<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  message: RoundsMessage<C>,
): RoundsStep<C> {
  switch (message.type) {
    case "consensus":
      return onConsensus(context, state, from, message);
    case "messages":
      return onSpread(context, state, from, message);
    case "alive":
      return onAlive(context, state, from, message);
    case "behind":
      return onBehind(context, state, from, message);
    case "decisions":
      return onDecisions(context, state, from, message);
    case "snapshot":
      return onSnapshotChunk(context, state, from, message);
  }
}

/** A node takes part in one round at a time. A message of a later one shows that it lacks decisions. */
function onConsensus<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  { round, message }: ConsensusMessage<C>,
): RoundsStep<C> {
  const { instance } = state.durable;
  if (round === instance.round) return inConsensus(context, state, { type: "receive", from, message });
  return askFor(context, state, from, round);
}

/** Another node's messages. This node proposes them too, so they are delivered even if their sender stops. */
function onSpread<C extends Signature>(
  context: Context<C>,
  state: RoundsState<C>,
  from: NodeId,
  { life, first, contents }: Spread,
): RoundsStep<C> {
  const { undelivered, position } = state.volatile;
  const next = withMessages(undelivered, position, { from, life, first, contents });
  if (next === undelivered) return unchanged(state);
  return andThen({ state: withVolatile(state, { undelivered: next }), effects: [] }, (known) =>
    propose(context, known),
  );
}
