/** The header `grpc-timeout`: how long a client waits for its call. */

import type { PacedWork } from "../../paced-work.ts";
import { TIMER_MS_MAX } from "../../shell/clock.ts";
import { CODE } from "../status.ts";
import type { Status } from "../status.ts";

/** In milliseconds. */
const UNITS: ReadonlyMap<string, number> = new Map([
  ["H", 3_600_000],
  ["M", 60_000],
  ["S", 1_000],
  ["m", 1],
  ["u", 1e-3],
  ["n", 1e-6],
]);

/**
 * Timeouts are rounded up to a multiple of this, since timers of equal length share a list. It does not matter if they end
 * slightly late: clients stop by themselves.
 */
const GRAIN_MS = 64;

/**
 * The timeout in milliseconds, slightly longer than requested. Null if the header is missing or invalid, or the time is too long for a
 * timer.
 */
export function timeoutMsOf(header: string | undefined): number | null {
  const match = header === undefined ? null : /^(\d{1,8})([HMSmun])$/.exec(header);
  const unit = UNITS.get(match?.[2] ?? "");
  if (match === null || unit === undefined) return null;
  const ms = (Math.ceil((Number(match[1]) * unit) / GRAIN_MS) + 1) * GRAIN_MS;
  return ms <= TIMER_MS_MAX ? ms : null;
}

const EXCEEDED: Status = { code: CODE.deadlineExceeded, message: "context deadline exceeded" };

export type Deadline = {
  readonly timeoutMs: number | null;
  /** Shared by all calls of a server, since thousands may have the same deadline. */
  readonly endings: PacedWork;
};

/** The timer that ends a call at its deadline, if it has one. The call may have ended otherwise by the time of `end`. */
export function timerFor({ timeoutMs, endings }: Deadline, end: (status: Status) => void): NodeJS.Timeout | null {
  return timeoutMs === null ? null : setTimeout(() => endings.doSoon(() => end(EXCEEDED)), timeoutMs).unref();
}
