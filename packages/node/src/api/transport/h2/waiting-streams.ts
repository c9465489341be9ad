import { LONG_BYTES } from "../sending-share.ts";
import { FRAME_BYTES_MAX } from "./framing.ts";
import type { Stream } from "./stream.ts";

type Waiting = Pick<Stream, "queuedBytes" | "pump">;

/**
 * The streams that wait for room on their connection. They send a frame each in turn. Every other time the short answers go first: the
 * renewal of a lease must not wait for each long answer, nor these for a flood of short ones.
 */
export class WaitingStreams {
  readonly #streams = new Set<Waiting>();
  /** The short ones among them. */
  readonly #short = new Set<Waiting>();
  readonly #hasRoom: () => boolean;
  #areShortFirst = false;

  constructor(hasRoom: () => boolean) {
    this.#hasRoom = hasRoom;
  }

  add(stream: Waiting): void {
    this.#streams.add(stream);
    if (stream.queuedBytes <= LONG_BYTES) this.#short.add(stream);
    else this.#short.delete(stream);
  }

  delete(stream: Waiting): void {
    this.#streams.delete(stream);
    this.#short.delete(stream);
  }

  /** Lets them send while there is room. One that is unfinished adds itself again, behind the others. */
  pump(): void {
    if (this.#streams.size === 0 || !this.#hasRoom()) return;
    this.#areShortFirst = !this.#areShortFirst;
    if (this.#areShortFirst) this.#pumpEach(this.#short);
    this.#pumpEach(this.#streams);
  }

  #pumpEach(streams: ReadonlySet<Waiting>): void {
    for (const stream of streams) {
      if (!this.#hasRoom()) return;
      this.delete(stream);
      stream.pump(FRAME_BYTES_MAX);
    }
  }
}
