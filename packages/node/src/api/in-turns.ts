/** Runs long work for clients in as many turns of the event loop as necessary, so that other work can run in between. */

import { setImmediate as turn } from "node:timers/promises";
import type { Slices } from "../store/index.ts";
import { CANCELLED, StatusError } from "./status.ts";
import { firstSlice, hasTime, nextSlice, TURN_MS } from "./time-slices.ts";
import type { UnaryContext } from "./transport/transport.ts";

type Client = Pick<UnaryContext, "isOver">;

export type TurnOptions = {
  /** Called with the number of bytes read since the last call. May throw to end the work. */
  readonly onRead?: (bytes: number) => void;
  /** The work ends with an error once this client no longer waits for it. */
  readonly client?: Client;
};

/** Waits until a read that may be long can begin. @throws StatusError if its client is gone by then */
export async function beginRead(client: Client): Promise<void> {
  await firstSlice();
  if (client.isOver) throw new StatusError(CANCELLED);
}

/** Runs a part of a read, in the time that all reads share. Up to its first pause it runs at once. */
export async function inTurns<T>(slices: Slices<T>, { onRead, client }: TurnOptions = {}): Promise<T> {
  for (;;) {
    const slice = slices.next();
    if (slice.done === true) return slice.value;
    if (slice.value !== undefined) onRead?.(slice.value);
    if (hasTime()) continue;
    await nextSlice();
    if (client?.isOver === true) throw new StatusError(CANCELLED);
  }
}

/**
 * Runs work with time of its own in each turn. This is for the results of writes: commands are applied whether or not reads wait, so
 * behind those their results would fill the heap.
 */
export async function inOwnTurns<T>(slices: Slices<T>): Promise<T> {
  let end = performance.now() + TURN_MS;
  for (;;) {
    const slice = slices.next();
    if (slice.done === true) return slice.value;
    if (performance.now() < end) continue;
    await turn();
    end = performance.now() + TURN_MS;
  }
}
