/** What a leader does about a follower that does not answer. */

import { assertPositive } from "./flow.ts";
import { asProbe } from "./progress.ts";
import type { LogSnapshot } from "./epochs.ts";
import type { Progress, ProgressBase } from "./progress.ts";

export type SilenceLimits = {
  readonly silentHeartbeats: number;
  /**
   * After this many heartbeats without an answer, what is under way to a follower counts as lost. Default, and at least:
   * `silentHeartbeats`. On a slow line one message may take longer than that, and all are then sent twice: use a high number such as 64.
   */
  readonly resendAfterHeartbeats?: number;
};

/** @throws RangeError if a number is not a positive safe integer */
export function silenceLimits({ silentHeartbeats = 10, resendAfterHeartbeats }: Partial<SilenceLimits>): SilenceLimits {
  const limits = { silentHeartbeats, ...(resendAfterHeartbeats === undefined ? {} : { resendAfterHeartbeats }) };
  assertPositive(limits);
  return limits;
}

/**
 * Counts a heartbeat. A follower without an answer for long is only asked where the logs agree, since it would not get anything else.
 *
 * With `resendAfterHeartbeats`, the transfer of the leader's `latest` snapshot goes on. That takes no further memory, and if one chunk
 * takes so long, each new transfer would end after its first.
 */
export function afterHeartbeat<S extends LogSnapshot>(
  limits: SilenceLimits,
  progress: Progress<S>,
  latest: S | null = null,
): Progress<S> {
  const silentMax = Math.max(limits.silentHeartbeats, limits.resendAfterHeartbeats ?? 0);
  const counted = { ...progress, silent: Math.min(progress.silent + 1, silentMax) };
  const isGivenUp = counted.silent === silentMax && progress.type !== "probe";
  const sendsLatest = progress.type === "snapshot" && progress.snapshot.index === latest?.index;
  const isKept = sendsLatest && limits.resendAfterHeartbeats !== undefined;
  return isGivenUp && !isKept ? asProbe(counted, progress.match) : counted;
}

/** Whether a follower has not answered since the heartbeat before the one that was counted last. */
export function isLate({ silent }: ProgressBase): boolean {
  return silent >= 2;
}
