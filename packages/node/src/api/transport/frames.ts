/**
 * gRPC's framing of messages: a byte for compression, the length in four bytes, and the message.
 *
 * Source: `doc/PROTOCOL-HTTP2.md` of github grpc/grpc.
 */

import { CODE, StatusError } from "../status.ts";
import type { PartialRequest } from "./partial-request.ts";

export const HEAD_BYTES = 5;
/** The buffer of an incomplete frame grows by this factor: little is copied twice, and a header alone takes no memory for its message. */
const GROWTH = 8;

export function framed(message: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(HEAD_BYTES + message.length);
  frame[0] = 0;
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, HEAD_BYTES);
  return frame;
}

/** The header of a message with `length` bytes. */
export function headOf(length: number): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.writeUInt32BE(length, 1);
  return head;
}

/** A buffer with the same memory. */
export function bufferOver({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

/** Finds the messages in a stream of bytes. */
export class FrameReader {
  readonly #maxBytes: number;
  /** The part of the next frame that has arrived. */
  readonly #partial: PartialRequest;
  /** The number of bytes needed to continue: first the header, then the whole frame. */
  #wanted = HEAD_BYTES;

  /** A message may have at most `maxBytes`. */
  constructor(maxBytes: number, partial: PartialRequest) {
    this.#maxBytes = maxBytes;
    this.#partial = partial;
  }

  /** Whether a frame is incomplete. */
  get isWithin(): boolean {
    return this.#partial.length > 0;
  }

  /**
   * The messages that are complete after `piece`.
   *
   * @throws StatusError if a message is compressed or too large, MemberError if it has no room; the rest of the stream is then unusable
   */
  push(piece: Buffer): readonly Buffer[] {
    const messages: Buffer[] = [];
    let at = 0;
    while (at < piece.length) {
      if (!this.isWithin && piece.length - at >= HEAD_BYTES) {
        const bytes = HEAD_BYTES + this.#lengthIn(piece, at);
        if (at + bytes <= piece.length) {
          messages.push(piece.subarray(at + HEAD_BYTES, at + bytes));
          at += bytes;
          continue;
        }
        this.#wanted = bytes;
      }
      const part = piece.subarray(at, at + this.#wanted - this.#partial.length);
      at += part.length;
      const message = this.#add(part);
      if (message !== null) messages.push(message);
    }
    return messages;
  }

  /** Returns the message if it is complete with `part`. */
  #add(part: Buffer): Buffer | null {
    const partial = this.#partial;
    partial.add(part, Math.min(this.#wanted, GROWTH * (partial.length + part.length)));
    if (partial.length === HEAD_BYTES) this.#wanted = HEAD_BYTES + this.#lengthIn(partial.bytes, 0);
    if (partial.length < this.#wanted) return null;
    const message = partial.bytes.subarray(HEAD_BYTES);
    partial.clear();
    this.#wanted = HEAD_BYTES;
    return message;
  }

  /** The length in the header that begins at `at`. */
  #lengthIn(bytes: Buffer, at: number): number {
    if (bytes[at] !== 0) {
      throw new StatusError({ code: CODE.unimplemented, message: "grpc: compressed messages are not supported" });
    }
    const length = bytes.readUInt32BE(at + 1);
    if (length <= this.#maxBytes) return length;
    const message = `grpc: received message larger than max (${length} vs. ${this.#maxBytes})`;
    throw new StatusError({ code: CODE.resourceExhausted, message });
  }
}
