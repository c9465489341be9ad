/**
 * State transfer with several parts of the log under way. With one part for each round trip, a backup may never catch up, since
 * `prepare` does not wait for answers. The backup asks after each part as always, and so tells the primary that it has arrived.
 */

import { batch } from "../leader-log/index.ts";
import { lastIndex } from "../log/index.ts";
import type { Send } from "../protocol.ts";
import { send } from "./effects.ts";
import type { Config, OpNumber, Parts, Progress, Sending, ViewstampedReplication, VrState } from "./types.ts";

const NO_PARTS: Parts = { ends: [], isWhole: false };

/** The parts that are still under way when the backup asks for what follows `after`. A second such question shows that they are lost. */
export function partsAfter({ parts = NO_PARTS }: Progress, after: OpNumber): Parts {
  const ends = parts.ends.filter((end) => end > after);
  return parts.ends.includes(after) && ends.length > 0 ? { ...parts, ends } : NO_PARTS;
}

/** The next question of the backup begins the transfer again. */
export function withoutParts(progress: Progress): Progress {
  return progress.parts === undefined ? progress : { ...progress, parts: NO_PARTS };
}

/** The parts that may follow those under way. If these end in what was compacted since, the backup gets a snapshot after them. */
export function nextParts(config: Config, state: VrState, progress: Progress, after: OpNumber): Sending {
  const { log } = state.durable;
  const { commitNumber } = state.volatile;
  const opNumber = lastIndex(log);
  const underWay = partsAfter(progress, after);
  // After a broken connection the same question comes several times, so more than one part is only sent once one has arrived.
  const max = progress.parts?.ends.includes(after) === true ? (config.partsInflightMax ?? 1) : 1;
  const messages: Send<ViewstampedReplication>[] = [];
  let { ends, isWhole } = underWay;
  let end = ends.at(-1) ?? after;
  while (!isWhole && end >= log.before && ends.length < max) {
    const entries = batch(config, log, end + 1);
    messages.push(
      send(config, state, progress.node, { type: "newState", after: end, entries, opNumber, commitNumber }),
    );
    end += entries.length;
    ends = [...ends, end];
    isWhole = end >= opNumber;
  }
  // `prepare` goes on after the last part. Before that it only makes a backup ask that has stopped to do so.
  const prepares = underWay === NO_PARTS || isWhole !== underWay.isWhole ? { sent: opNumber, inflight: [] } : {};
  return { progress: { ...progress, ...prepares, silent: 0, snapshot: null, parts: { ends, isWhole } }, messages };
}
