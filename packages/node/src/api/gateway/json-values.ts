import { memoryShares } from "../../memory.ts";
import { NESTING_MAX } from "../nesting.ts";
import { REQUEST_ERRORS, fail } from "../errors.ts";
import { CODE, StatusError } from "../status.ts";
import type { Status } from "../status.ts";
import type { PartialRequest } from "../transport/partial-request.ts";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const COMMA = 0x2c;
const OPENING = new Set([0x7b, 0x5b]);
const CLOSING = new Set([0x7d, 0x5d]);
/** A list of messages adds a bracket to that of each message. The functions that read and show deeper JSON would exhaust the stack. */
const DEPTH_MAX = 2 * NESTING_MAX;
/** A comma or an opening bracket stands for about 256 bytes of memory while an object is converted. */
const MARKS_MAX = memoryShares().pendingBytes / 256;
/** The buffer of an incomplete object grows by this factor. Its length is not known, and unused bytes take room too. */
const GROWTH = 1.5;

/** Finds the objects in a stream of JSON. Nothing has to separate them. */
export class JsonValues {
  readonly #maxBytes: number;
  /** The part of the next object that has arrived. */
  readonly #partial: PartialRequest;
  /** The number of open brackets, and whether the last byte was in a string, and a backslash in it. */
  #depth = 0;
  #isInString = false;
  #isEscaped = false;
  /** The number of commas and opening brackets in the next object. */
  #marks = 0;

  /** A value may have at most `maxBytes`. */
  constructor(maxBytes: number, partial: PartialRequest) {
    this.#maxBytes = maxBytes;
    this.#partial = partial;
  }

  /**
   * The objects that are complete after `piece`.
   *
   * @throws StatusError if one is too large or nested too deep, MemberError if it has no room; the rest of the stream is then unusable
   */
  push(piece: Buffer): readonly string[] {
    const values: string[] = [];
    let begin = 0;
    // The next of each. Most bytes are those of long strings, and a search for these two passes them many times as fast.
    let [quote, backslash] = [-1, -1];
    for (let at = 0; at < piece.length; at++) {
      if (this.#isInString && !this.#isEscaped) {
        if (quote < at) quote = placeOf(piece, QUOTE, at);
        if (backslash < at) backslash = placeOf(piece, BACKSLASH, at);
        at = Math.min(quote, backslash);
        if (at === piece.length) break;
      }
      if (!this.#isEnd(piece[at] ?? 0)) continue;
      this.#add(piece.subarray(begin, at + 1));
      values.push(this.rest());
      begin = at + 1;
    }
    this.#add(piece.subarray(begin));
    return values;
  }

  /** What follows the last object, without the white space around it. It is then forgotten. */
  rest(): string {
    const text = this.#partial.bytes.toString().trim();
    this.#partial.clear();
    this.#marks = 0;
    return text;
  }

  /** Whether an object ends with this byte. */
  #isEnd(byte: number): boolean {
    if (this.#isInString) {
      if (this.#isEscaped) this.#isEscaped = false;
      else if (byte === BACKSLASH) this.#isEscaped = true;
      else if (byte === QUOTE) this.#isInString = false;
      return false;
    }
    if (byte === QUOTE) this.#isInString = true;
    else if (byte === COMMA) this.#countMark();
    else if (OPENING.has(byte)) {
      this.#countMark();
      this.#depth += 1;
      if (this.#depth > DEPTH_MAX) {
        throw new StatusError({
          code: CODE.invalidArgument,
          message: `more than ${DEPTH_MAX} brackets in one another`,
        });
      }
    } else if (CLOSING.has(byte)) {
      this.#depth -= 1;
      return this.#depth === 0;
    }
    return false;
  }

  #countMark(): void {
    this.#marks += 1;
    if (this.#marks > MARKS_MAX) fail(REQUEST_ERRORS.tooLarge);
  }

  #add(piece: Buffer): void {
    const bytes = this.#partial.length + piece.length;
    if (bytes > this.#maxBytes) throw new StatusError(tooLarge(bytes, this.#maxBytes));
    this.#partial.add(piece, Math.ceil(GROWTH * bytes));
  }
}

/** The next place of a byte, or the end. */
function placeOf(piece: Buffer, byte: number, from: number): number {
  const at = piece.indexOf(byte, from);
  return at < 0 ? piece.length : at;
}

/** As gRPC's error. */
export function tooLarge(bytes: number, bytesMax: number): Status {
  const message = `grpc: received message larger than max (${bytes} vs. ${bytesMax})`;
  return { code: CODE.resourceExhausted, message };
}
