/** The leader's messages to a follower: entries, questions, and the chunks of a snapshot. */

import { invariant } from "../assert.ts";
import { lastIndex } from "../log/index.ts";
import type { Plain } from "../plain/plain.ts";
import { epochAt } from "./epochs.ts";
import type { CompactedLog, EpochEntry, LogSnapshot } from "./epochs.ts";
import { batch, chunksEnd } from "./flow.ts";
import type { FlowLimits } from "./flow.ts";
import { asProbe, asSnapshot, lastSent } from "./progress.ts";
import type { Progress, ProgressBase } from "./progress.ts";

/** The content that the leader has for a follower, and how its protocol makes messages of that. */
export type Outbox<E extends EpochEntry, M, S extends LogSnapshot = LogSnapshot> = {
  readonly limits: FlowLimits;
  readonly held: CompactedLog<E, S>;
  /** The entries after the one at `after`, which has the epoch `afterEpoch`. Without any it asks whether the logs agree there. */
  readonly entries: (after: number, afterEpoch: number, entries: readonly E[]) => M;
  /** The chunks from `first` on. Without any it asks whether all earlier ones have arrived. */
  readonly chunks: (snapshot: S, first: number, chunks: readonly Plain[]) => M;
};

/** The next messages to a follower, and the leader's data about it afterwards. */
export type Sending<M, S extends LogSnapshot = LogSnapshot> = {
  readonly progress: Progress<S>;
  readonly messages: readonly M[];
};

/** Asks a follower whether the logs agree at `after`, and sends the entries behind. If these are compacted, a snapshot. */
export function probe<E extends EpochEntry, M, S extends LogSnapshot>(
  outbox: Outbox<E, M, S>,
  progress: ProgressBase,
  after: number,
): Sending<M, S> {
  const { limits, held } = outbox;
  if (after < held.log.before) return flow(outbox, snapshotFor(held, progress));
  return {
    progress: asProbe(progress, after),
    messages: [entriesAfter(outbox, after, batch(limits, held.log, after + 1))],
  };
}

/** Everything that may be sent to a follower now, within the limits. */
export function flow<E extends EpochEntry, M, S extends LogSnapshot>(
  outbox: Outbox<E, M, S>,
  progress: Progress<S>,
): Sending<M, S> {
  const messages: M[] = [];
  const { limits, held } = outbox;
  const { log } = held;
  switch (progress.type) {
    case "probe":
      // The entry was compacted since. All logs agree at 0, so any answer shows that the follower can be reached.
      return { progress: progress.after < log.before ? asProbe(progress, 0) : progress, messages };
    case "stream": {
      const added: number[] = [];
      let last = lastSent(progress);
      if (last < log.before) return flow(outbox, snapshotFor(held, progress));
      while (last < lastIndex(log) && progress.sent.length + added.length < limits.inflightMax) {
        const entries = batch(limits, log, last + 1);
        messages.push(entriesAfter(outbox, last, entries));
        last += entries.length;
        added.push(last);
      }
      const sent = added.length === 0 ? progress.sent : [...progress.sent, ...added];
      return { progress: { ...progress, sent }, messages };
    }
    case "snapshot": {
      const { snapshot, chunk } = progress;
      const end = progress.isDraining === true ? chunk : chunksEnd(limits, snapshot.chunks, chunk);
      for (let next = progress.sent; next < end; next++) {
        messages.push(outbox.chunks(snapshot, next, snapshot.chunks.slice(next, next + 1)));
      }
      return { progress: { ...progress, sent: Math.max(progress.sent, end) }, messages };
    }
  }
}

/** The same, or a question if there is nothing to send, so that the follower answers in any case. */
export function flowOrAsk<E extends EpochEntry, M, S extends LogSnapshot>(
  outbox: Outbox<E, M, S>,
  progress: Progress<S>,
): Sending<M, S> {
  const sending = flow(outbox, progress);
  return sending.messages.length > 0 ? sending : { ...sending, messages: [question(outbox, sending.progress)] };
}

/** A message without content, which comes after everything that was sent. */
function question<E extends EpochEntry, M, S extends LogSnapshot>(outbox: Outbox<E, M, S>, progress: Progress<S>): M {
  if (progress.type === "snapshot") return outbox.chunks(progress.snapshot, progress.sent, []);
  return entriesAfter(outbox, progress.type === "probe" ? progress.after : lastSent(progress), []);
}

/** A follower's answer to chunks: `chunk` is the next one that it needs. If `isLost`, it should have arrived already. */
export type Wanted = { readonly index: number; readonly chunk: number; readonly isLost: boolean };

/**
 * The next chunks after such an answer. Those to other snapshots don't count. A follower may have more chunks than were sent: if it has
 * not answered for long, the leader begins again.
 */
export function chunksFor<E extends EpochEntry, M, S extends LogSnapshot>(
  outbox: Outbox<E, M, S>,
  progress: Progress<S>,
  { index, chunk, isLost }: Wanted,
): Sending<M, S> {
  if (progress.type !== "snapshot" || index !== progress.snapshot.index || chunk > progress.snapshot.chunks.length) {
    return { progress, messages: [] };
  }
  const { isDraining = false, ...sending } = progress;
  if (isLost) return afterLoss(outbox, sending, chunk, isDraining);
  const next = { chunk: Math.max(progress.chunk, chunk), sent: Math.max(progress.sent, chunk) };
  return flow(outbox, { ...sending, ...next });
}

/**
 * Each question that was sent after a lost chunk reports the loss. If each report brought many chunks again, a slow line would carry
 * little else. So they wait for the answer to a new question, which comes after all these reports.
 */
function afterLoss<E extends EpochEntry, M, S extends LogSnapshot>(
  outbox: Outbox<E, M, S>,
  progress: Extract<Progress<S>, { readonly type: "snapshot" }>,
  chunk: number,
  wasDraining: boolean,
): Sending<M, S> {
  // A follower that has nothing of an earlier snapshot would need the present one after it.
  const snapshot = (chunk === 0 ? outbox.held.snapshot : null) ?? progress.snapshot;
  const again = { ...progress, snapshot, chunk, sent: chunk };
  if (outbox.limits.chunksInflightMax === 1) return flow(outbox, again);
  return { progress: { ...again, isDraining: true }, messages: wasDraining ? [] : [question(outbox, again)] };
}

function entriesAfter<E extends EpochEntry, M, S extends LogSnapshot>(
  { held, entries }: Outbox<E, M, S>,
  after: number,
  next: readonly E[],
): M {
  // The position before all entries has the epoch 0, even if the first entries were compacted.
  return entries(after, after === 0 ? 0 : epochAt(held, after), next);
}

function snapshotFor<E extends EpochEntry, S extends LogSnapshot>(
  { log, snapshot }: CompactedLog<E, S>,
  progress: ProgressBase,
): Progress<S> {
  invariant(snapshot !== null, "a compacted log has a snapshot", { before: log.before });
  return asSnapshot(progress, snapshot);
}
