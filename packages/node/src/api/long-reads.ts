/**
 * Runs reads in the [time that they share](time-slices.ts).
 *
 * A read keeps the store that it began with, and so the data that writes have replaced since. Therefore only a few reads may last
 * longer than one slice at a time. Another one that turns out to be that long drops what it has, waits for a place, and begins again.
 */

import { Turnstile } from "../server/turnstile.ts";
import type { ReadLength, Slices } from "../store/index.ts";
import { CANCELLED, StatusError } from "./status.ts";
import { firstSlice, hasTime, nextSlice } from "./time-slices.ts";
import type { UnaryContext } from "./transport/transport.ts";

export const LONG_READS_MAX = 8;

/**
 * Runs a part of some work, over as many turns of the event loop as necessary. `onRead` is called with the number of bytes that were
 * read since its last call, and may throw to end the work.
 */
export type Run = <T>(slices: Slices<T>, onRead?: (bytes: number) => void) => Promise<T>;

export type Reading = {
  readonly run: Run;
  /** Keeps the read's place after it has returned, if it has one. Returns a function that gives it up, and may be called again. */
  readonly keepPlace: () => () => void;
};

export type ReadOptions = {
  /** The read ends with an error once this client no longer waits for it. */
  readonly client: Pick<UnaryContext, "isOver">;
  /** A short read begins at once, and a long one only when it has a place. */
  readonly length?: ReadLength;
};

// A process has one heap, so all its members share these.
const places = new Turnstile(LONG_READS_MAX);

/** Ends the first attempt of a read. */
const NO_PLACE = new Error("Too many long reads are running.");

/** Resolves with the result of `read`, which may be called twice. It has to take the newest store itself, and let errors pass. */
export async function carryOutRead<T>(
  { client, length = "unknown" }: ReadOptions,
  read: (reading: Reading) => Promise<T>,
): Promise<T> {
  let hasPlace = false;
  const demandClient = (): void => {
    if (client.isOver) throw new StatusError(CANCELLED);
  };
  const run: Run = async (slices, onRead) => {
    for (;;) {
      const slice = slices.next();
      if (slice.done === true) return slice.value;
      if (slice.value !== undefined) onRead?.(slice.value);
      if (hasTime()) continue;
      hasPlace ||= places.tryEnter();
      if (!hasPlace) throw NO_PLACE;
      await nextSlice();
      demandClient();
    }
  };
  const keepPlace = (): (() => void) => {
    let isKept = hasPlace;
    hasPlace = false;
    return () => {
      if (isKept) places.leave();
      isKept = false;
    };
  };
  const inPlace = async (): Promise<T> => {
    await places.enter();
    hasPlace = true;
    await nextSlice();
    demandClient();
    return await read({ run, keepPlace });
  };
  try {
    if (length === "long") return await inPlace();
    if (length === "unknown") {
      await firstSlice();
      demandClient();
    }
    return await read({ run, keepPlace });
  } catch (error) {
    if (error !== NO_PLACE) throw error;
    return await inPlace();
  } finally {
    if (hasPlace) places.leave();
  }
}
