/**
 * Runs reads in the [time that they share](time-slices.ts).
 *
 * A read keeps the store that it began with, and so the data that writes have replaced since. Therefore only a few reads may last
 * longer than one slice at a time, and only a few answers may be read while they are sent. A read that turns out to need such a place,
 * and finds none, drops what it has, waits, and begins again.
 */

import { Turnstile } from "../server/turnstile.ts";
import type { ReadLength, Slices } from "../store/index.ts";
import { CANCELLED, StatusError } from "./status.ts";
import { firstSlice, hasTime, nextSlice } from "./time-slices.ts";
import type { UnaryContext } from "./transport/transport.ts";

/** The number of places of each kind. */
export const PLACES = 8;

/**
 * Runs a part of some work, over as many turns of the event loop as necessary. `onRead` is called with the number of bytes that were
 * read since its last call, and may throw to end the work.
 */
export type Run = <T>(slices: Slices<T>, onRead?: (bytes: number) => void) => Promise<T>;

export type Reading = {
  readonly run: Run;
  /** Takes a place for an answer that is read while it is sent, or ends this attempt. A short read needs none. */
  readonly demandSendingPlace: () => void;
  /** Keeps that place after the read has returned. Returns a function that gives it up, and may be called again. */
  readonly keepSendingPlace: () => () => void;
};

type Client = Pick<UnaryContext, "isOver" | "onClosed">;

export type ReadOptions = {
  /** The read ends with an error once this client no longer waits for it. */
  readonly client: Client;
  /** A short read begins at once, and a long one only when it has a place. */
  readonly length?: ReadLength;
};

// A process has one heap, so all its members share these. Slow clients can take all places for sending, but none for running.
const [forRunning, forSending] = [new Turnstile(PLACES), new Turnstile(PLACES)];

/** These end an attempt. */
const NO_RUNNING_PLACE = new Error("Too many long reads are running.");
const NO_SENDING_PLACE = new Error("Too many long answers are being sent.");

/** Resolves with the result of `read`, which may be called again. It has to take the newest store itself, and let errors pass. */
export async function carryOutRead<T>(
  { client, length: expected = "unknown" }: ReadOptions,
  read: (reading: Reading) => Promise<T>,
): Promise<T> {
  const [running, sending] = [new Place(forRunning), new Place(forSending)];
  const reading: Reading = {
    run: (slices, onRead) => run(slices, onRead, running, client),
    demandSendingPlace: () => {
      if (expected !== "short" && !sending.tryTake()) throw NO_SENDING_PLACE;
    },
    keepSendingPlace: () => sending.handOver(),
  };
  try {
    for (let length = expected; ;) {
      if (length === "long") await running.take(client);
      if (length !== "short") await sliceFor(client, length === "long" ? nextSlice() : firstSlice());
      try {
        return await read(reading);
      } catch (error) {
        if (error !== NO_RUNNING_PLACE && error !== NO_SENDING_PLACE) throw error;
        // One that seemed short has not had a slice yet.
        length = length === "short" ? "unknown" : "long";
        if (error === NO_RUNNING_PLACE) continue;
        running.leave();
        await sending.take(client);
      }
    }
  } finally {
    running.leave();
    sending.leave();
  }
}

async function run<T>(slices: Slices<T>, onRead: Parameters<Run>[1], place: Place, client: Client): Promise<T> {
  for (;;) {
    const slice = slices.next();
    if (slice.done === true) return slice.value;
    if (slice.value !== undefined) onRead?.(slice.value);
    if (hasTime()) continue;
    if (!place.tryTake()) throw NO_RUNNING_PLACE;
    await sliceFor(client, nextSlice());
  }
}

async function sliceFor(client: Client, slice: Promise<void>): Promise<void> {
  await slice;
  if (client.isOver) throw new StatusError(CANCELLED);
}

/** The one place that a read may have in a turnstile. */
class Place {
  readonly #turnstile: Turnstile;
  #isTaken = false;

  constructor(turnstile: Turnstile) {
    this.#turnstile = turnstile;
  }

  tryTake(): boolean {
    return (this.#isTaken ||= this.#turnstile.tryEnter());
  }

  /** @throws StatusError as soon as the call is closed, so that its request leaves memory */
  async take(client: Client): Promise<void> {
    if (this.tryTake()) return;
    this.#isTaken = await this.#turnstile.enter((giveUp) => client.onClosed(giveUp));
    if (!this.#isTaken) throw new StatusError(CANCELLED);
  }

  leave(): void {
    if (this.#isTaken) this.#turnstile.leave();
    this.#isTaken = false;
  }

  /** Returns a function that leaves the place. `leave` no longer does. */
  handOver(): () => void {
    const kept = new Place(this.#turnstile);
    [kept.#isTaken, this.#isTaken] = [this.#isTaken, false];
    return () => kept.leave();
  }
}
