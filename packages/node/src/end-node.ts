/** Stops a whole node, part by part, without waiting for a disk that does not answer. */

import type { Api } from "./api/index.ts";
import { endAll, endInTime } from "./shutdown.ts";
import type { PeerLog, Peers } from "./peers/index.ts";
import type { Member } from "./server/member.ts";
import { RemovedError } from "./server/removed.ts";

/** `hung` if the disk does not answer: then everything else is closed. */
export type NodeEnd = "stopped" | "hung";

/** How long a stopping node waits for its last writes. */
const LAST_FLUSH_MS = 10_000;

/** How much of that time it waits for its state to be saved. The log has everything, so that only shortens the next start. */
const LAST_SAVE_MS = 5_000;

/** How much of it goes to a last cut of its log, which has the same purpose. */
const LAST_CUT_MS = 500;

type Running = {
  readonly error: Error | null;
  readonly member: Pick<Member, "retire" | "afterRemoval" | "cutBeforeStop" | "stop" | "saveAtStop"> | null;
  readonly api: Api | null;
  readonly peers: Pick<Peers, "close">;
  readonly storage: { close(): Promise<void> };
  readonly recording: { close(): Promise<void> } | null;
  readonly log: PeerLog;
  /** Called when the last flush begins and ends. */
  readonly onFlush: (isFlushing: boolean) => void;
};

/** A node that stops normally transfers leadership first, so that clients need not wait for an election. */
export async function endNode({
  error,
  member,
  api,
  peers,
  storage,
  recording,
  log,
  onFlush,
}: Running): Promise<NodeEnd> {
  if (error !== null) log.warn({ reason: error.message }, "the node can't continue");
  /** Null after a failure, since the state is not saved then. */
  let saver = error === null ? member : null;
  let leftMs = LAST_FLUSH_MS;
  const cut = async (): Promise<void> => {
    const begun = performance.now();
    try {
      await endInTime(async () => await saver?.cutBeforeStop(), LAST_CUT_MS);
    } catch (failure) {
      saver = null;
      throw failure;
    } finally {
      // A process that was paused meanwhile still needs time for its last writes.
      leftMs -= Math.min(performance.now() - begun, LAST_CUT_MS);
    }
  };
  await endAll(
    [
      ["handing leadership over", async () => (error === null ? await member?.retire() : undefined)],
      ["closing the client API", async () => await api?.close()],
      [
        "refusing forwarded writes",
        async () => (error instanceof RemovedError ? await member?.afterRemoval() : undefined),
      ],
      ["cutting the log", cut],
      ["stopping the member", () => member?.stop()],
      ["closing the connections to peers", () => peers.close()],
    ],
    log,
  );
  onFlush(true);
  const save = async (): Promise<void> => {
    if (await endInTime(async () => await saver?.saveAtStop(), LAST_SAVE_MS)) return;
    log.info({}, "saving the state takes too long; nothing is lost, but the next start has more to apply");
  };
  const closeFiles = () =>
    endAll(
      [
        ["saving the state", save],
        ["closing the storage", () => storage.close()],
        ["closing the recording", async () => await recording?.close()],
      ],
      log,
    );
  const isInTime = await endInTime(closeFiles, leftMs);
  if (!isInTime) return "hung";
  onFlush(false);
  return "stopped";
}
