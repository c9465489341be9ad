/** Normal operation at the primary, section 4.1: it counts the answers of the backups, and its own disk. */

import { lastIndex } from "../log/index.ts";
import type { NodeId } from "../protocol.ts";
import { majorityOf } from "./config.ts";
import { andThen, leaderOf, setTimer, unchanged, withRole } from "./effects.ts";
import { commitTo } from "./entries.ts";
import type { PrepareOk } from "./messages.ts";
import { waitingLonger, withLostParts, withoutParts } from "./parts.ts";
import { confirmReads, startRound } from "./reads.ts";
import { announce, commitMessage, flowToAll, sendRound, toEach } from "./replication.ts";
import { changeRole, UNLED } from "./roles.ts";
import type { Config, Durable, VrState, VrStep } from "./types.ts";

/** A backup has everything up to `opNumber`. A repeated answer changes nothing. */
export function onPrepareOk(config: Config, state: VrState, from: NodeId, message: PrepareOk): VrStep {
  const { opNumber, round } = message;
  const primary = leaderOf(state);
  if (primary === null || opNumber > lastIndex(state.durable.log) || round > primary.round) return unchanged(state);
  return andThen(
    toEach(state, (of) => {
      if (of.node !== from) return { progress: of, messages: [] };
      const { inflight, snapshot } = of;
      // In a transfer it asks after each part. If it has got further, it has ended the transfer, or dropped it for a late `prepare`.
      const isPastParts = opNumber > (of.parts?.after ?? Infinity);
      // It has been silent, perhaps because its disk hung. Then it took nothing, and lacks what was sent.
      const isBack = of.silent === config.silentHeartbeats;
      const current = isPastParts ? withoutParts(of) : of;
      const progress = {
        ...(isBack ? withLostParts(config, current) : current),
        match: Math.max(of.match, opNumber),
        sent: Math.max(of.sent, opNumber),
        inflight: inflight.filter((last) => last > opNumber),
        round: Math.max(of.round, round),
        silent: 0,
        snapshot: snapshot !== null && opNumber >= snapshot.index ? null : snapshot,
      };
      const isLost = isBack || (isPastParts && of.parts?.phase === "more");
      return { progress, messages: isLost ? [commitMessage(config, state, from, { isLost })] : [] };
    }),
    (next) => advanceCommit(config, next),
    (next) => flowToAll(config, next),
    (next) => confirmReads(config, next),
  );
}

/**
 * Commits what a majority has on its disks and in this view. The view in which an operation was prepared does not matter: whoever
 * is normal in a view has the whole log with which it began.
 */
export function advanceCommit(config: Config, state: VrState): VrStep {
  const primary = leaderOf(state);
  if (primary === null) return unchanged(state);
  const descending = [primary.persisted, ...primary.progress.map(({ match }) => match)].sort((a, b) => b - a);
  const index = descending[majorityOf(config) - 1] ?? 0;
  if (index <= state.volatile.commitNumber) return unchanged(state);
  return andThen(
    commitTo(state, index),
    (next) => announce(config, next),
    (next) => startRound(config, next),
  );
}

/** The primary's own disk counts like that of a backup. */
export function onPersistedLog(config: Config, state: VrState, { log }: Durable): VrStep {
  const primary = leaderOf(state);
  if (primary === null) return unchanged(state);
  const persisted = Math.max(primary.persisted, lastIndex(log));
  return advanceCommit(config, withRole(state, { ...primary, persisted }));
}

/**
 * Sends heartbeats. A primary without answers from a majority for long gives up, since it can't commit anything: the others may
 * hear from it, and would otherwise never start a view change.
 */
export function leadOn(config: Config, state: VrState): VrStep {
  const primary = leaderOf(state);
  if (primary === null) return unchanged(state);
  const { silentHeartbeats } = config;
  const progress = primary.progress.map((of) => {
    const silent = Math.min(of.silent + 1, silentHeartbeats);
    return { ...waitingLonger(config, of), silent, snapshot: silent === silentHeartbeats ? null : of.snapshot };
  });
  const answering = progress.filter(({ silent }) => silent < silentHeartbeats).length + 1;
  if (answering < majorityOf(config)) return changeRole(config, state, UNLED);
  return andThen(sendRound(config, withRole(state, { ...primary, progress }), true), (next) => {
    return { state: next, effects: [setTimer("heartbeat")] };
  });
}
