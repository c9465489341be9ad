/**
 * Limits the long data that all connections send in one turn of the event loop. A socket takes megabytes at once, so a thousand
 * clients that get one large value would otherwise keep heartbeats and votes waiting. Short messages don't wait for this.
 */

/** Sending so much takes a few milliseconds. */
export const TURN_BYTES: number = 2 * 1024 * 1024;

/** Data count as long if more than this wait for one call's client. */
export const LONG_BYTES: number = 16 * 1024;

type Sender = { pump(): void };

// A process has one event loop, so all its members share these.
const waiting = new Set<Sender>();
let sentBytes = 0;
let turn: NodeJS.Immediate | null = null;

export function onLongSent(bytes: number): void {
  sentBytes += bytes;
  turn ??= setImmediate(nextTurn);
}

/** Whether long data can be sent in this turn. If not, `pump` is called in a later one, after that of those that have waited longer. */
export function hasShare(sender: Sender): boolean {
  if (sentBytes < TURN_BYTES) return true;
  waiting.add(sender);
  return false;
}

function nextTurn(): void {
  turn = null;
  sentBytes = 0;
  for (const sender of waiting) {
    if (sentBytes >= TURN_BYTES) return;
    waiting.delete(sender);
    sender.pump();
  }
}
