/** Sending a snapshot in chunks: the paper, section 7; Figure 13. */

import { chunksEnd, flowLimits } from "../leader-log/index.ts";
import type { Send } from "../protocol.ts";
import { send } from "./effects.ts";
import { invariantIn } from "./invariant.ts";
import type { InstallSnapshotReply } from "./messages.ts";
import { asSnapshot } from "./progress.ts";
import type { SendingSnapshot } from "./progress.ts";
import type { Progress, Raft, RaftConfig, RaftSnapshot, RaftState } from "./types.ts";

/** The next messages to a follower, and the leader's data about it afterwards. */
export type Sending = { readonly progress: Progress; readonly messages: readonly Send<Raft>[] };

/**
 * Sends only the chunk that the follower waits for, until that is answered; to a new receiver, the first chunk of the current
 * snapshot. Once begun, a snapshot is sent to the end even if the leader compacts its log again. Otherwise a slow follower
 * would never receive a complete one. If it still lacks compacted entries then, it gets the next snapshot.
 */
export function sendChunk(config: RaftConfig, state: RaftState, progress: Progress): Sending {
  const sending = progress.type === "snapshot" ? progress : asSnapshot(progress, presentSnapshot(state));
  return {
    progress: { ...sending, ahead: 0, unansweredHeartbeats: 0 },
    messages: [messageOf(config, state, sending, sending.chunk)],
  };
}

function messageOf(
  config: RaftConfig,
  state: RaftState,
  { node, snapshot }: SendingSnapshot,
  chunk: number,
): Send<Raft> {
  const data = snapshot.chunks[chunk];
  invariantIn(state, data !== undefined, "only existing chunks are sent", chunk);
  const body = {
    type: "installSnapshot",
    lastIncludedIndex: snapshot.index,
    lastIncludedTerm: snapshot.term,
    configuration: snapshot.configuration,
    chunk,
    data,
    done: chunk === snapshot.chunks.length - 1,
  } as const;
  return send(config, state, node, body);
}

function presentSnapshot(state: RaftState): RaftSnapshot {
  const { log, snapshot } = state.durable;
  invariantIn(state, snapshot !== null, "a compacted log has a snapshot", log.before);
  return snapshot;
}

/**
 * The follower requests another chunk than the last one sent. A repeated or late request is ignored. If the follower has made
 * progress, chunks after the requested one may be sent as well.
 */
export function onChunkRequested(
  config: RaftConfig,
  state: RaftState,
  progress: Progress,
  { lastIncludedIndex }: InstallSnapshotReply,
  chunk: number,
): Sending {
  if (progress.type !== "snapshot" || lastIncludedIndex !== progress.snapshot.index) return { progress, messages: [] };
  const count = progress.snapshot.chunks.length;
  if (chunk === progress.chunk || chunk >= count) return { progress, messages: [] };
  if (chunk < progress.chunk) return sendChunk(config, state, { ...progress, chunk });
  const first = Math.max(chunk, progress.chunk + progress.ahead + 1);
  const end = Math.max(first, chunksEnd(flowLimits(config), progress.snapshot.chunks, chunk));
  const messages: Send<Raft>[] = [];
  for (let next = first; next < end; next++) messages.push(messageOf(config, state, progress, next));
  return { progress: { ...progress, chunk, ahead: end - 1 - chunk, unansweredHeartbeats: 0 }, messages };
}
