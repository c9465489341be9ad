import type { ArrivalRoom, Tenant } from "./arrival-room.ts";

/** Smaller buffers need no room, so that long requests never keep short ones out. A request of 4 KiB fits, also as JSON. */
const SHORT_BYTES = 16 * 1024;
const NOTHING = Buffer.alloc(0);

/** The part of a request that has arrived. */
export class PartialRequest implements Tenant {
  /** Ends the call, when the request has lost its room. */
  readonly evict: (error: Error) => void;
  readonly #room: ArrivalRoom;
  #buffer = NOTHING;
  #length = 0;
  #isInRoom = false;

  constructor(room: ArrivalRoom, evict: (error: Error) => void) {
    this.#room = room;
    this.evict = evict;
  }

  get length(): number {
    return this.#length;
  }

  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.#length);
  }

  /**
   * Copies the piece, since it would keep all that was read with it in memory. If it does not fit, the buffer grows to `grownBytes`.
   *
   * @throws MemberError `tooManyRequests` if the room is full
   */
  add(piece: Buffer, grownBytes: number): void {
    const length = this.#length + piece.length;
    const size = length > this.#buffer.length ? grownBytes : this.#buffer.length;
    if (size > SHORT_BYTES) {
      this.#isInRoom = true;
      this.#room.hold(this, size, length);
    }
    if (size > this.#buffer.length) {
      // Not from Node's pool, all of which a few bytes would keep in memory.
      const larger = Buffer.allocUnsafeSlow(size);
      this.#buffer.copy(larger, 0, 0, this.#length);
      this.#buffer = larger;
    }
    piece.copy(this.#buffer, this.#length);
    this.#length = length;
  }

  /** Drops the bytes, and gives their room back. */
  clear(): void {
    if (this.#isInRoom) this.#room.release(this);
    this.#isInRoom = false;
    this.#buffer = NOTHING;
    this.#length = 0;
  }
}
