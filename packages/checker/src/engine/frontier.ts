import type { ChunkFiles } from "../disk/chunk-files.ts";
import { scrambled } from "../values/hash.ts";
import { ASLEEP_WORD, COMPARISON_WORD, END_OF_CHUNK, HEADER_WORDS, HI_WORD, HISTORIES_WORD } from "./header.ts";
import { lengthOf, LO_WORD, OPTIONS_WORD, TAKEN_OUT } from "./header.ts";
import type { Notes } from "./notes.ts";
import type { FingerprintedCursor } from "./system.ts";

/** The position of a state in an array of words. One cursor is moved from state to state. */
export interface Cursor {
  words: Int32Array;
  /** The place at which the state's words begin. */
  at: number;
  /** How many words it has. */
  length: number;
}

/** 1 MiB a chunk. The first ones are smaller; each is twice as long as the one before. */
const CHUNK_WORDS = 1 << 18;
const FIRST_CHUNK_WORDS = 1 << 8;

/** The states found but not expanded yet, first in, first out, in chunks that are reused after they were read. */
export class Frontier {
  /** The chunk being written, and the position of the next state in it, after its header. */
  words: Int32Array = new Int32Array(FIRST_CHUNK_WORDS);
  at: number = HEADER_WORDS;
  /** Chunks in memory, and the numbers of those in files. */
  #chunks: (Int32Array | number)[] = [this.words];
  #files: ChunkFiles | null = null;
  #spare: Int32Array | null = null;
  #readAt = 0;
  #size = 0;
  /** The words of all chunks that contain a state, now and at most. */
  #words = FIRST_CHUNK_WORDS;
  #wordsMax = FIRST_CHUNK_WORDS;

  get size(): number {
    return this.#size;
  }

  /** The most memory that the frontier has used so far, in bytes. */
  get bytesMax(): number {
    return this.#wordsMax * Int32Array.BYTES_PER_ELEMENT;
  }

  /** Reserves space for a state of at most so many words. Write it to `words`, from `at` on. */
  reserve(length: number): void {
    if (this.at + length > this.words.length) this.#extend(HEADER_WORDS + length);
  }

  /** Whether there is space without a new chunk. */
  hasRoom(length: number): boolean {
    return this.at + length <= this.words.length;
  }

  /** Adds the state that was written to the reserved space. */
  push(length: number, lo: number, hi: number, notes: Notes): void {
    const { words } = this;
    const at = this.at - HEADER_WORDS;
    words[at] = length;
    words[at + LO_WORD] = lo;
    words[at + HI_WORD] = hi;
    words[at + ASLEEP_WORD] = notes.asleep;
    words[at + COMPARISON_WORD] = notes.needsComparison;
    words[at + OPTIONS_WORD] = notes.asleepOptions;
    words[at + HISTORIES_WORD] = notes.histories;
    this.at += length + HEADER_WORDS;
    this.#size++;
  }

  /** For a flat loop, which reads and writes states itself: the chunk with the first state, and the place of the next header in it. */
  get reading(): Int32Array {
    return this.#chunks[0] as Int32Array;
  }

  get readAt(): number {
    return this.#readAt;
  }

  /** Goes on after a flat loop has read and written so many states, within the same two chunks. */
  moveOn(readAt: number, read: number, at: number, written: number): void {
    this.#readAt = readAt;
    this.at = at;
    this.#size += written - read;
  }

  /** Takes out a state by its place, in the chunk that is being written. */
  drop(at: number): void {
    const { words } = this;
    words[at - HEADER_WORDS] = TAKEN_OUT - (words[at - HEADER_WORDS] as number);
    this.#size--;
  }

  /** Takes the first state. `into` points at it until the next call, with its fingerprint and notes. */
  shift(into: FingerprintedCursor): void {
    let chunk = this.#chunks[0] as Int32Array;
    let length = this.#readAt < chunk.length ? (chunk[this.#readAt] as number) : END_OF_CHUNK;
    while (length < 0) {
      if (length === END_OF_CHUNK) {
        this.#spare = chunk;
        this.#words -= chunk.length;
        this.#chunks.shift();
        chunk = this.#inMemory(0);
        this.#readAt = 0;
      } else this.#readAt += HEADER_WORDS + lengthOf(length);
      length = this.#readAt < chunk.length ? (chunk[this.#readAt] as number) : END_OF_CHUNK;
    }
    into.words = chunk;
    into.length = length;
    into.lo = chunk[this.#readAt + LO_WORD] as number;
    into.hi = chunk[this.#readAt + HI_WORD] as number;
    into.notes.asleep = chunk[this.#readAt + ASLEEP_WORD] as number;
    into.notes.needsComparison = chunk[this.#readAt + COMPARISON_WORD] as number;
    into.notes.asleepOptions = chunk[this.#readAt + OPTIONS_WORD] as number;
    into.notes.histories = chunk[this.#readAt + HISTORIES_WORD] as number;
    into.at = this.#readAt + HEADER_WORDS;
    this.#readAt = into.at + length;
    this.#size--;
  }

  /** From now on, chunks that are neither read nor written are in files, as far as the disk takes them. */
  moveTo(files: ChunkFiles): void {
    this.#files = files;
    for (let index = 1; index < this.#chunks.length - 1; index++) this.#putAway(index);
  }

  #putAway(index: number): void {
    const chunk = this.#chunks[index];
    if (this.#files === null || typeof chunk !== "object") return;
    const number = this.#files.write(chunk);
    if (number === null) return;
    this.#chunks[index] = number;
    this.#words -= chunk.length;
  }

  #inMemory(index: number): Int32Array {
    const chunk = this.#chunks[index] as Int32Array | number;
    if (typeof chunk === "object") return chunk;
    if (this.#files === null) throw new Error("The frontier's files are gone.");
    const read = this.#files.read(chunk);
    this.#chunks[index] = read;
    this.#words += read.length;
    return read;
  }

  /** The waiting states, to be loaded again. */
  save(): readonly Int32Array[] {
    return this.#chunks
      .map((_, index) => this.#inMemory(index))
      .map((chunk, index) =>
        chunk.subarray(index === 0 ? this.#readAt : 0, chunk === this.words ? this.at - HEADER_WORDS : chunk.length),
      );
  }

  /** A hash of the waiting states and their order. */
  hash(): number {
    let hash = 0;
    for (const chunk of this.save()) {
      eachHeader(chunk, (at) => {
        if ((chunk[at] as number) >= 0) hash = scrambled(hash + (chunk[at + LO_WORD] as number));
      });
    }
    return hash;
  }

  /** Takes over so many waiting states. Their histories have to be looked up again. */
  load(chunks: readonly Int32Array[], size: number): void {
    this.#readAt = 0;
    this.#size = size;
    this.#chunks = [...chunks, this.words];
    this.#words = chunks.reduce((sum, chunk) => sum + chunk.length, this.words.length);
    this.#wordsMax = Math.max(this.#wordsMax, this.#words);
    for (const chunk of chunks) eachHeader(chunk, (at) => (chunk[at + HISTORIES_WORD] = 0));
  }

  #extend(words: number): void {
    const full = this.words;
    const end = this.at - HEADER_WORDS;
    if (end < full.length) full[end] = END_OF_CHUNK;
    const length = Math.max(words, Math.min(2 * full.length, CHUNK_WORDS));
    const reusable = this.#spare !== null && length <= this.#spare.length ? this.#spare : null;
    const chunk = reusable ?? new Int32Array(length);
    if (reusable !== null) this.#spare = null;
    this.#chunks.push(chunk);
    this.#words += chunk.length;
    if (this.#files !== null && this.#chunks.length > 2) this.#putAway(this.#chunks.length - 2);
    this.#wordsMax = Math.max(this.#wordsMax, this.#words);
    this.words = chunk;
    this.at = HEADER_WORDS;
  }
}

/** Calls `visit` with the place of each state's header, also of states that were taken out. */
function eachHeader(chunk: Int32Array, visit: (at: number) => void): void {
  for (let at = 0; at < chunk.length && chunk[at] !== END_OF_CHUNK;) {
    const length = chunk[at] as number;
    visit(at);
    at += HEADER_WORDS + lengthOf(length);
  }
}
