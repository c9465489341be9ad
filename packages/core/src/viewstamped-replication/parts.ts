/**
 * State transfer with several parts of the log under way. With one part for each round trip, a backup may never catch up, since
 * `prepare` does not wait for answers. The backup asks after each part as always, and so tells the primary that it has arrived.
 */

import { batch } from "../leader-log/index.ts";
import { lastIndex } from "../log/index.ts";
import type { Send } from "../protocol.ts";
import { send } from "./effects.ts";
import type { Config, OpNumber, Parts, Progress, Sending, ViewstampedReplication, VrState } from "./types.ts";

/** The transfer after the backup has asked for what follows `after`. Null if it has to begin, or to begin again. */
export function partsAfter({ silentHeartbeats }: Config, { parts, silent }: Progress, after: OpNumber): Parts | null {
  // A backup that was silent, perhaps because its disk hung, may have dropped parts. `onPrepareOk` has the same rule.
  if (parts === undefined || silent === silentHeartbeats) return null;
  // A backup may repeat its question while the parts are only slow.
  if (after === parts.after) return parts.phase !== "first" && parts.waited < silentHeartbeats ? parts : null;
  const ends = parts.ends.filter((end) => end > after);
  const isOver = parts.phase === "last" && ends.length === 0;
  const phase = parts.phase === "last" ? "last" : "more";
  return parts.ends.includes(after) && !isOver ? { phase, after, ends, waited: 0 } : null;
}

/** The parts that may follow those under way. If these end in what was compacted since, the backup gets a snapshot after them. */
export function nextParts(config: Config, state: VrState, progress: Progress, after: OpNumber): Sending {
  const { log } = state.durable;
  const { commitNumber } = state.volatile;
  const opNumber = lastIndex(log);
  const underWay = partsAfter(config, progress, after);
  const max = underWay === null ? 1 : (config.partsInflightMax ?? 1);
  const messages: Send<ViewstampedReplication>[] = [];
  let parts: Parts = underWay ?? { phase: "first", after, ends: [], waited: 0 };
  let end = parts.ends.at(-1) ?? after;
  while (parts.phase !== "last" && end >= log.before && parts.ends.length < max) {
    const entries = batch(config, log, end + 1);
    messages.push(
      send(config, state, progress.node, { type: "newState", after: end, entries, opNumber, commitNumber }),
    );
    end += entries.length;
    parts = {
      ...parts,
      ends: [...parts.ends, end],
      phase: underWay !== null && end >= opNumber ? "last" : parts.phase,
    };
  }
  // The parts will bring everything up to here, so the next `prepare` begins after it.
  const prepares = messages.length > 0 ? { sent: opNumber, inflight: [] } : {};
  return { progress: { ...progress, ...prepares, silent: 0, snapshot: null, parts }, messages };
}

/** After a heartbeat of the primary. */
export function waitingLonger({ silentHeartbeats }: Config, progress: Progress): Progress {
  const { parts } = progress;
  return parts === undefined
    ? progress
    : { ...progress, parts: { ...parts, waited: Math.min(parts.waited + 1, silentHeartbeats) } };
}

/**
 * The parts under way count as lost, so the next question of the backup begins the transfer again. Until then `prepare` still waits,
 * since the backup would drop it.
 */
export function withLostParts({ silentHeartbeats }: Config, progress: Progress): Progress {
  const { parts } = progress;
  return parts?.phase === "more"
    ? { ...progress, parts: { ...parts, ends: [], waited: silentHeartbeats } }
    : withoutParts(progress);
}

/** The transfer has ended. */
export function withoutParts({ parts: _forgotten, ...progress }: Progress): Progress {
  return progress;
}
