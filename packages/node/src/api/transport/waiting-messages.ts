import { ArrivalRoom } from "./arrival-room.ts";
import { framed, HEAD_BYTES } from "./frames.ts";
import { PartialRequest } from "./partial-request.ts";

/** For the waiting messages of all streams. It refuses none: the streams that have got nothing new for longest lose their room. */
export function waitingRoom(bytes: number): ArrivalRoom {
  return new ArrivalRoom(bytes, 0);
}

/**
 * The messages of a stream that its handler has not finished. They wait in gRPC's frames in one buffer, since a buffer for each would
 * take more of the heap than a short message has bytes.
 */
export class WaitingMessages {
  readonly #frames: PartialRequest;
  /** The place of the next frame. */
  #at = 0;

  /**
   * @param room made by `waitingRoom`
   * @param evict ends the call, when its messages have lost their room
   */
  constructor(room: ArrivalRoom, evict: (error: Error) => void) {
    this.#frames = new PartialRequest(room, evict);
  }

  add(message: Uint8Array): void {
    const frame = framed(message);
    this.#frames.add(frame, 2 * this.#frames.length + frame.length);
  }

  /** The next message. All keep their room until this finds none, since a handler may hold the last one for long. */
  take(): Uint8Array | undefined {
    if (this.#at === this.#frames.length) {
      this.clear();
      return undefined;
    }
    const { bytes } = this.#frames;
    const start = this.#at + HEAD_BYTES;
    this.#at = start + bytes.readUInt32BE(this.#at + 1);
    return bytes.subarray(start, this.#at);
  }

  clear(): void {
    this.#at = 0;
    this.#frames.clear();
  }
}
