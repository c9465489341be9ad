/** The JSON of messages that may be larger than memory, made piece by piece. */

import protobuf from "protobufjs/light.js";
import { bufferOver } from "../transport/frames.ts";
import type { Shape } from "./shapes.ts";
import { fieldText, LENGTH_DELIMITED, Members } from "./to-json.ts";

/** Messages, keys and values are converted as a whole up to this size. */
export const WHOLE_BYTES: number = 64 * 1024;
/** Longer keys and values are converted in parts of this size. It is a multiple of three, so that only the last one is padded. */
const BASE64_BYTES = 48 * 1024;
/** Texts are sent together up to this length. */
const TEXT_LENGTH = 64 * 1024;
/** So many bytes of a piece are taken at once, unless a field needs more. */
const TAKEN_BYTES = 64 * 1024;
/** A field's number and its length or value. */
const HEAD_BYTES = 16;
const PAUSE = Buffer.alloc(0);

/** The JSON of a message with so many bytes. An empty piece is a pause, in `pieces` and in the result. */
export function* longJsonOf(shape: Shape, pieces: Iterable<Uint8Array>, bytes: number): Generator<Buffer, void> {
  const source = new Source(pieces);
  let text = "";
  try {
    for (const part of messageParts(shape, source, bytes)) {
      text += part;
      if (part !== "" && text.length < TEXT_LENGTH) continue;
      yield text === "" ? PAUSE : Buffer.from(text);
      text = "";
    }
    yield Buffer.from(text);
  } finally {
    source.close();
  }
}

/** Empty texts are pauses. */
function* messageParts(shape: Shape, source: Source, length: number): Generator<string, void> {
  const members = new Members();
  const end = source.position + length;
  while (source.position < end) {
    yield* source.demand(Math.min(HEAD_BYTES, end - source.position));
    const reader = protobuf.Reader.create(source.bytes);
    const tag = reader.uint32();
    const inner = (tag & 7) === LENGTH_DELIMITED ? reader.uint32() : 0;
    const field = shape.byNumber.get(tag >>> 3);
    if (inner > WHOLE_BYTES && field?.value.type === "message") {
      source.skip(reader.pos);
      yield members.before(field);
      yield* messageParts(field.value.shape(), source, inner);
    } else if (inner > WHOLE_BYTES && field?.value.type === "bytes") {
      source.skip(reader.pos);
      yield members.before(field);
      yield* base64Parts(source, inner);
    } else {
      yield* source.demand(reader.pos + inner);
      const whole = protobuf.Reader.create(source.bytes);
      const text = fieldText(shape, members, whole);
      source.skip(whole.pos);
      if (text !== "") yield text;
    }
  }
  yield members.end();
}

function* base64Parts(source: Source, length: number): Generator<string, void> {
  yield '"';
  for (let left = length; left > 0; left -= BASE64_BYTES) {
    const count = Math.min(left, BASE64_BYTES);
    yield* source.demand(count);
    yield source.bytes.toString("base64", 0, count);
    source.skip(count);
  }
  yield '"';
}

/** The bytes of a message, as far as they have been demanded. */
class Source {
  readonly #pieces: Iterator<Uint8Array>;
  /** What is left of the last piece. One piece may be the whole message, which must not be copied at once. */
  #rest: Buffer = PAUSE;
  /** From `position` on. */
  bytes: Buffer = Buffer.alloc(0);
  position = 0;

  constructor(pieces: Iterable<Uint8Array>) {
    this.#pieces = pieces[Symbol.iterator]();
  }

  /** Makes sure that `bytes` has so many. */
  *demand(count: number): Generator<string, void> {
    const pieces = [this.bytes];
    let missing = count - this.bytes.length;
    while (missing > 0) {
      if (this.#rest.length === 0) this.#rest = this.#nextPiece();
      if (this.#rest.length === 0) yield "";
      const taken = this.#rest.subarray(0, Math.max(missing, TAKEN_BYTES));
      this.#rest = this.#rest.subarray(taken.length);
      pieces.push(taken);
      missing -= taken.length;
    }
    if (pieces.length > 1) this.bytes = Buffer.concat(pieces);
  }

  skip(count: number): void {
    this.bytes = this.bytes.subarray(count);
    this.position += count;
  }

  /** Lets go of what the pieces are made from. */
  close(): void {
    this.#pieces.return?.();
  }

  #nextPiece(): Buffer {
    const next = this.#pieces.next();
    if (next.done === true) throw new Error("A message ends before its last field.");
    return bufferOver(next.value);
  }
}
