import { errorText } from "@quorate/core/words";
import type { PeerLog } from "./peers/index.ts";

/** A disk whose flush takes this time is too slow for a node that stops. */
export const SLOW_FLUSH_MS = 1_000;

/** Closes parts of a node one after the other. If one fails, logs that and continues. */
export async function endAll(
  parts: readonly (readonly [what: string, end: () => Promise<void> | void])[],
  log: PeerLog,
): Promise<void> {
  for (const [what, end] of parts) {
    try {
      await end();
    } catch (error) {
      log.warn({ reason: errorText(error) }, `${what} has failed`);
    }
  }
}

/** Closes a part that writes to the disk. If the disk does not answer within `withinMs`, resolves with false. */
export async function endInTime(end: () => Promise<void>, withinMs: number): Promise<boolean> {
  let timer: NodeJS.Timeout | null = null;
  const late = new Promise<boolean>((resolve) => {
    timer = setTimeout(() => resolve(false), withinMs);
  });
  try {
    return await Promise.race([end().then(() => true), late]);
  } finally {
    if (timer !== null) clearTimeout(timer);
  }
}
