/**
 * HPACK, the compression of HTTP/2's headers: RFC 7541. The reader supports all of it. The writer uses no dynamic table, so
 * that repeated blocks are encoded only once.
 */

import { HpackError } from "./hpack-error.ts";
import { huffmanDecoded } from "./huffman.ts";

/** Appendix A, from index 1 on. */
const STATIC_TABLE: readonly Field[] = [
  [":authority", ""],
  [":method", "GET"],
  [":method", "POST"],
  [":path", "/"],
  [":path", "/index.html"],
  [":scheme", "http"],
  [":scheme", "https"],
  [":status", "200"],
  [":status", "204"],
  [":status", "206"],
  [":status", "304"],
  [":status", "400"],
  [":status", "404"],
  [":status", "500"],
  ["accept-charset", ""],
  ["accept-encoding", "gzip, deflate"],
  ["accept-language", ""],
  ["accept-ranges", ""],
  ["accept", ""],
  ["access-control-allow-origin", ""],
  ["age", ""],
  ["allow", ""],
  ["authorization", ""],
  ["cache-control", ""],
  ["content-disposition", ""],
  ["content-encoding", ""],
  ["content-language", ""],
  ["content-length", ""],
  ["content-location", ""],
  ["content-range", ""],
  ["content-type", ""],
  ["cookie", ""],
  ["date", ""],
  ["etag", ""],
  ["expect", ""],
  ["expires", ""],
  ["from", ""],
  ["host", ""],
  ["if-match", ""],
  ["if-modified-since", ""],
  ["if-none-match", ""],
  ["if-range", ""],
  ["if-unmodified-since", ""],
  ["last-modified", ""],
  ["link", ""],
  ["location", ""],
  ["max-forwards", ""],
  ["proxy-authenticate", ""],
  ["proxy-authorization", ""],
  ["range", ""],
  ["referer", ""],
  ["refresh", ""],
  ["retry-after", ""],
  ["server", ""],
  ["set-cookie", ""],
  ["strict-transport-security", ""],
  ["transfer-encoding", ""],
  ["user-agent", ""],
  ["vary", ""],
  ["via", ""],
  ["www-authenticate", ""],
];

type Field = readonly [name: string, value: string];

/** The default size of a reader's table, which this one uses: section 4.2, RFC 9113 section 6.5.2. */
export const TABLE_BYTES_MAX = 4096;
/** The size of an entry in addition to its name and value: section 4.1. */
const ENTRY_BYTES = 32;
const INTEGER_MAX = 2 ** 28;

/** A longer block is not worth remembering. Those of repeated calls have a byte or a few for each field. */
const REMEMBERED_BYTES_MAX = 128;

/** The headers of one request. If a name is repeated, the first value counts. */
export type Headers = ReadonlyMap<string, string>;

/** Reads the blocks of one connection in order, since each may refer to fields of earlier ones. */
export class HpackReader {
  readonly #listBytesMax: number;
  /** The dynamic table, the oldest entry first. */
  #table: Field[] = [];
  #tableBytes = 0;
  #tableBytesMax = TABLE_BYTES_MAX;
  #block: Buffer = Buffer.alloc(0);
  #at = 0;
  /** Whether the block that is being read has changed the table. */
  #isTableChanged = false;
  /** The last block, if it means the same when it comes again, as it does when a client repeats a call. */
  #last: { readonly block: Uint8Array; readonly headers: Headers } | null = null;

  /** `listBytesMax` limits the size of a block's fields, with `ENTRY_BYTES` more for each. */
  constructor(listBytesMax: number) {
    this.#listBytesMax = listBytesMax;
  }

  /** @throws HpackError if the block is invalid or too large */
  read(block: Buffer): Headers {
    if (this.#last !== null && areEqual(block, this.#last.block)) return this.#last.headers;
    this.#last = null;
    const headers = this.#fieldsIn(block);
    if (this.#isTableChanged || block.length > REMEMBERED_BYTES_MAX) return headers;
    this.#last = { block: new Uint8Array(block), headers };
    return headers;
  }

  #fieldsIn(block: Buffer): Headers {
    this.#block = block;
    this.#at = 0;
    this.#isTableChanged = false;
    const headers = new Map<string, string>();
    let left = this.#listBytesMax;
    while (this.#at < block.length) {
      const field = this.#field(headers.size === 0);
      if (field === null) continue;
      const [name, value] = field;
      left -= bytesOf(field);
      if (left < 0) throw new HpackError("there are too many headers");
      if (!headers.has(name)) headers.set(name, value);
    }
    return headers;
  }

  /** The next field, or null for a change of the table's size, which is only allowed at the beginning. */
  #field(isFirst: boolean): Field | null {
    const byte = this.#block[this.#at] ?? 0;
    if ((byte & 0x80) !== 0) return this.#entry(this.#integer(7));
    if ((byte & 0x40) !== 0) {
      const field = this.#literal(6);
      this.#add(field);
      return field;
    }
    if ((byte & 0x20) === 0) return this.#literal(4);
    if (!isFirst) throw new HpackError("the table's size changes within a block");
    this.#tableBytesMax = this.#integer(5);
    if (this.#tableBytesMax > TABLE_BYTES_MAX) throw new HpackError("the table is larger than allowed");
    this.#evict(0);
    return null;
  }

  #literal(prefixBits: number): Field {
    const index = this.#integer(prefixBits);
    const name = index === 0 ? this.#string() : this.#entry(index)[0];
    return [name, this.#string()];
  }

  #entry(index: number): Field {
    const fixed = STATIC_TABLE[index - 1];
    const field = fixed ?? this.#table[this.#table.length - (index - STATIC_TABLE.length)];
    if (field === undefined) throw new HpackError(`there is no entry ${index}`);
    return field;
  }

  #add(field: Field): void {
    const bytes = bytesOf(field);
    this.#evict(bytes);
    if (bytes > this.#tableBytesMax) return;
    this.#table.push(field);
    this.#tableBytes += bytes;
  }

  /** Removes the oldest entries until so many bytes fit: section 4.4. Each change of the table includes this. */
  #evict(bytes: number): void {
    this.#isTableChanged = true;
    let evicted = 0;
    while (this.#tableBytes + bytes > this.#tableBytesMax) {
      const oldest = this.#table[evicted];
      if (oldest === undefined) break;
      this.#tableBytes -= bytesOf(oldest);
      evicted += 1;
    }
    if (evicted > 0) this.#table = this.#table.slice(evicted);
  }

  /** Section 5.1. */
  #integer(prefixBits: number): number {
    const mask = (1 << prefixBits) - 1;
    let value = this.#byte() & mask;
    if (value < mask) return value;
    for (let unit = 1; ; unit *= 0x80) {
      const byte = this.#byte();
      value += (byte & 0x7f) * unit;
      if (value > INTEGER_MAX || unit > INTEGER_MAX) throw new HpackError("an integer is too large");
      if (byte < 0x80) return value;
    }
  }

  /** Section 5.2. */
  #string(): string {
    const isHuffman = ((this.#block[this.#at] ?? 0) & 0x80) !== 0;
    const length = this.#integer(7);
    const start = this.#at;
    this.#at += length;
    if (this.#at > this.#block.length) throw new HpackError("the block ends within a string");
    if (isHuffman) return huffmanDecoded(this.#block, start, this.#at);
    return this.#block.toString("latin1", start, this.#at);
  }

  #byte(): number {
    const byte = this.#block[this.#at];
    if (byte === undefined) throw new HpackError("the block ends within a field");
    this.#at += 1;
    return byte;
  }
}

/** For so few bytes a loop is faster than `Buffer.compare`. */
function areEqual(some: Uint8Array, others: Uint8Array): boolean {
  if (some.length !== others.length) return false;
  for (let at = 0; at < some.length; at++) if (some[at] !== others[at]) return false;
  return true;
}

function bytesOf([name, value]: Field): number {
  return name.length + value.length + ENTRY_BYTES;
}

/** The block of `fields`, each as a literal that the reader does not store: section 6.2.2. Values must be ASCII. */
export function blockOf(fields: readonly Field[]): Buffer {
  const pieces: Buffer[] = [];
  for (const [name, value] of fields) {
    const index = STATIC_TABLE.findIndex((of) => of[0] === name && of[1] === value);
    if (index !== -1) pieces.push(integerOf(0x80, 7, index + 1));
    else pieces.push(Buffer.from([0]), stringOf(name), stringOf(value));
  }
  return Buffer.concat(pieces);
}

/** The block after a change of the table's size to 0, which is within any limit: section 6.3. */
export function withEmptyTable(block: Buffer): Buffer {
  return Buffer.concat([integerOf(0x20, 5, 0), block]);
}

function stringOf(text: string): Buffer {
  return Buffer.concat([integerOf(0, 7, text.length), Buffer.from(text, "latin1")]);
}

function integerOf(pattern: number, prefixBits: number, value: number): Buffer {
  const mask = (1 << prefixBits) - 1;
  if (value < mask) return Buffer.from([pattern | value]);
  const bytes = [pattern | mask];
  let rest = value - mask;
  for (; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes.push((rest % 0x80) + 0x80);
  return Buffer.from([...bytes, rest]);
}
