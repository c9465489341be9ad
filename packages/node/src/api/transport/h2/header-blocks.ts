/** Puts blocks of headers together from their frames: RFC 9113, section 4.3. */

import { ConnectionError, ERROR, FLAG, TYPE, unpadded } from "./framing.ts";
import type { Frame } from "./framing.ts";

export const PRIORITY_BYTES = 5;
/** Far more than the allowed size of headers needs. */
const CONTINUATIONS_MAX = 32;

/** Gets a complete block. `isEnd` says whether the client will send nothing more on the stream. */
type OnBlock = (stream: number, block: Buffer, isEnd: boolean) => void;

/** The pieces are copies outside Node's pool, so that they keep nothing else in memory. */
type OpenBlock = { readonly stream: number; readonly isEnd: boolean; readonly pieces: Uint8Array[]; bytes: number };

export class HeaderBlocks {
  readonly #bytesMax: number;
  readonly #onBlock: OnBlock;
  #open: OpenBlock | null = null;

  constructor(bytesMax: number, onBlock: OnBlock) {
    this.#bytesMax = bytesMax;
    this.#onBlock = onBlock;
  }

  /** @throws ConnectionError if a block is incomplete, and this frame does not continue it */
  demandInOrder({ type, stream }: Frame): void {
    if (this.#open !== null && (type !== TYPE.continuation || stream !== this.#open.stream)) {
      throw new ConnectionError(ERROR.protocol, "a block of headers was interrupted");
    }
  }

  onHeaders(frame: Frame): void {
    const unpacked = unpadded(frame);
    const block = (frame.flags & FLAG.priority) === 0 ? unpacked : unpacked.subarray(PRIORITY_BYTES);
    const isEnd = (frame.flags & FLAG.endStream) !== 0;
    if ((frame.flags & FLAG.endHeaders) !== 0) return this.#onBlock(frame.stream, block, isEnd);
    this.#open = { stream: frame.stream, isEnd, pieces: [new Uint8Array(block)], bytes: block.length };
  }

  onContinuation({ flags, stream, payload }: Frame): void {
    const open = this.#open;
    if (open === null) throw new ConnectionError(ERROR.protocol, "there is no block of headers to continue");
    open.pieces.push(new Uint8Array(payload));
    open.bytes += payload.length;
    // Empty pieces cost something too.
    if (open.bytes > this.#bytesMax || open.pieces.length > CONTINUATIONS_MAX) {
      throw new ConnectionError(ERROR.enhanceYourCalm, "there are too many headers");
    }
    if ((flags & FLAG.endHeaders) === 0) return;
    this.#open = null;
    this.#onBlock(stream, Buffer.concat(open.pieces), open.isEnd);
  }
}
