/**
 * Pings: questions that may overtake entries, so that reads don't wait for a slow line. An ordinary heartbeat that overtakes them looks
 * like their loss, and they are sent again.
 *
 * A ping asks whether the logs agree at an index that no log reaches. So each follower refuses it, also one of a version without pings.
 * The refusal acknowledges the round, and `nextProbe` never takes it for the answer to entries.
 */

import type { EpochEntry, LogSnapshot } from "./epochs.ts";
import { lagsInRounds } from "./lag.ts";
import { NUMBER_MAX } from "./possible.ts";
import type { Behind, Progress } from "./progress.ts";
import { flowOrAsk } from "./sending.ts";
import type { Outbox, Sending } from "./sending.ts";
import { isLate } from "./silence.ts";

export type PingOptions = {
  /**
   * Whether a leader confirms reads with pings, and pings followers whose answers are late. Links should let the messages for which `isPing`
   * overtake the others. Default: false.
   */
  readonly sendsPings?: boolean;
};

/** The answer to a ping. */
export const PONG: Behind & { readonly type: "behind" } = {
  type: "behind",
  after: NUMBER_MAX,
  index: 0,
  indexEpoch: 0,
};

/** Whether this message of a leader is a ping. */
export function isPing(message: { readonly type: string; readonly after?: number }): boolean {
  return message.after === NUMBER_MAX;
}

/** Asks a follower to acknowledge the new `round`, unless it lags. */
export function askForRound<E extends EpochEntry, M, S extends LogSnapshot>(
  { sendsPings = false }: PingOptions,
  outbox: Outbox<E, M, S>,
  progress: Progress<S>,
  round: number,
): Sending<M, S> {
  if (lagsInRounds(outbox.limits, progress, round)) return { progress, messages: [] };
  return sendsPings ? { progress, messages: [ping(outbox)] } : flowOrAsk(outbox, progress);
}

/** The messages of a heartbeat in the leader's `round`. The ping that began the round may be lost. */
export function heartbeatFor<E extends EpochEntry, M, S extends LogSnapshot>(
  { sendsPings = false }: PingOptions,
  outbox: Outbox<E, M, S>,
  progress: Progress<S>,
  round: number,
): Sending<M, S> {
  const sending = flowOrAsk(outbox, progress);
  const needsPing = sendsPings && (isLate(progress) || progress.round < round);
  return needsPing ? { ...sending, messages: [...sending.messages, ping(outbox)] } : sending;
}

/** Its epoch is the first, which each leader has reached. */
function ping<E extends EpochEntry, M, S extends LogSnapshot>(outbox: Outbox<E, M, S>): M {
  return outbox.entries(NUMBER_MAX, 1, []);
}
