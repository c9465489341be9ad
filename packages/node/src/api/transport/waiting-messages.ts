import { Queue } from "../../queue.ts";
import type { Waiter, WaitingRoom } from "./waiting-room.ts";

/** Short messages share a block of this size, since a buffer for each would take more of the heap than they have bytes. */
const BLOCK_BYTES = 4 * 1024;
/** So much needs no room. Messages that would fit into one block together never take more. */
const FREE_BYTES = 2 * BLOCK_BYTES;
const LENGTH_BYTES = 4;

/** Whole messages, each after its length. */
type Block = { readonly bytes: Buffer; start: number; end: number };

/** The messages of a stream that its handler has not finished. */
export class WaitingMessages implements Waiter {
  stuckSince = 0;
  readonly #room: WaitingRoom;
  readonly #onEvicted: (error: Error) => void;
  readonly #blocks = new Queue<Block>();
  #last: Block | undefined;
  /** The memory of all blocks. */
  #bytes = 0;

  /** @param onEvicted ends the call, when its messages have lost their room */
  constructor(room: WaitingRoom, onEvicted: (error: Error) => void) {
    this.#room = room;
    this.#onEvicted = onEvicted;
  }

  /** Copies the message, since it would keep all that was read with it in memory. */
  add(message: Uint8Array): void {
    if (this.#blocks.isEmpty) this.stuckSince = this.#room.now();
    const block = this.#blockFor(LENGTH_BYTES + message.length);
    const at = block.bytes.writeUInt32BE(message.length, block.end);
    block.bytes.set(message, at);
    block.end = at + message.length;
  }

  /** The next message. The one before it has kept its room until now, since a handler may hold it for long. */
  take(): Uint8Array | undefined {
    let block = this.#blocks.first;
    if (block !== undefined && block.start === block.end) {
      this.#blocks.take();
      if (block === this.#last) this.#last = undefined;
      this.#resize(this.#bytes - block.bytes.length);
      block = this.#blocks.first;
    }
    if (block === undefined) return undefined;
    this.stuckSince = this.#room.now();
    const at = block.start + LENGTH_BYTES;
    block.start = at + block.bytes.readUInt32BE(block.start);
    return block.bytes.subarray(at, block.start);
  }

  /** Drops all messages. The one that was taken last keeps its room until `clear`. */
  dropRest(): void {
    this.#dropAllBut(this.#blocks.first?.bytes.length ?? 0);
  }

  clear(): void {
    this.#dropAllBut(0);
  }

  evict(error: Error): void {
    this.clear();
    this.#onEvicted(error);
  }

  #dropAllBut(heldBytes: number): void {
    this.#blocks.clear();
    this.#last = undefined;
    this.#resize(heldBytes);
  }

  #blockFor(length: number): Block {
    const last = this.#last;
    if (last !== undefined && last.end + length <= last.bytes.length) return last;
    // Most messages come alone and are handled at once. Node's pool is fastest for these, and would waste memory on the others.
    const bytes =
      last === undefined ? Buffer.allocUnsafe(length) : Buffer.allocUnsafeSlow(Math.max(length, BLOCK_BYTES));
    const block = { bytes, start: 0, end: 0 };
    this.#blocks.add(block);
    this.#last = block;
    this.#resize(this.#bytes + bytes.length);
    return block;
  }

  #resize(bytes: number): void {
    const wasInRoom = this.#bytes > FREE_BYTES;
    this.#bytes = bytes;
    if (bytes > FREE_BYTES) this.#room.hold(this, bytes);
    else if (wasInRoom) this.#room.release(this);
  }
}
