import { setImmediate as turn } from "node:timers/promises";
import type { Slices } from "../store/index.ts";
import { CANCELLED, StatusError } from "./status.ts";
import type { UnaryContext } from "./transport/transport.ts";

/** The time in milliseconds after which other work can run. */
export const TURN_MS = 8;

export type TurnOptions = {
  /** Called with the number of bytes read since the last call. May throw to end the work. */
  readonly onRead?: (bytes: number) => void;
  /** The work ends with an error once this client no longer waits for it. */
  readonly client?: Pick<UnaryContext, "isOver">;
};

/** Runs long work in as many turns of the event loop as necessary, so that other work can run in between. */
export async function inTurns<T>(slices: Slices<T>, { onRead, client }: TurnOptions = {}): Promise<T> {
  let end = performance.now() + TURN_MS;
  for (;;) {
    const slice = slices.next();
    if (slice.done === true) return slice.value;
    if (slice.value !== undefined) onRead?.(slice.value);
    if (performance.now() < end) continue;
    await turn();
    if (client?.isOver === true) throw new StatusError(CANCELLED);
    end = performance.now() + TURN_MS;
  }
}
