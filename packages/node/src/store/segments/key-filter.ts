/** A Bloom filter (1970): it tells in memory that a segment lacks a key. Filters are stored, so the bits of a key must never change. */

import { crc32 } from "node:zlib";
import type { Plain } from "@quorate/core";
import { hasFields, isBytes } from "../plain.ts";
import type { Bytes } from "../types.ts";

/** A record, since storage knows a chunk by its identity. */
export type KeyFilter = { readonly bits: Bytes };

/** With these, about one in a hundred of the other keys passes too. */
const [BITS_PER_KEY, PROBES] = [10, 6];
/** A filter has to fit into one message. */
const [BYTES_MIN, BYTES_MAX] = [8, 1024 * 1024];

/** The same for all filters. The multiplication breaks up the patterns in the checksums of similar keys. */
export function hashOfKey(key: Bytes): number {
  const mixed = Math.imul(crc32(key), 0x9e3779b1);
  return mixed ^ (mixed >>> 15);
}

function bitOf(hash: number, probe: number, bytes: number): number {
  const distance = (hash << 16) | (hash >>> 16);
  return ((hash + Math.imul(probe, distance)) >>> 1) % (bytes * 8);
}

/** False if the key with this hash was certainly not added. */
export function mayHave({ bits }: KeyFilter, hash: number): boolean {
  for (let probe = 0; probe < PROBES; probe++) {
    const bit = bitOf(hash, probe, bits.length);
    if ((bits.charCodeAt(bit >> 3) & (1 << (bit & 7))) === 0) return false;
  }
  return true;
}

export class FilterBuilder {
  readonly #bits: Buffer;

  /** `count` is the number of keys, or more. */
  constructor(count: number) {
    this.#bits = Buffer.alloc(Math.min(BYTES_MAX, BYTES_MIN + Math.ceil((count * BITS_PER_KEY) / 8)));
  }

  add(key: Bytes): void {
    const [bits, hash] = [this.#bits, hashOfKey(key)];
    for (let probe = 0; probe < PROBES; probe++) {
      const bit = bitOf(hash, probe, bits.length);
      bits[bit >> 3] = (bits[bit >> 3] ?? 0) | (1 << (bit & 7));
    }
  }

  build(): KeyFilter {
    return { bits: this.#bits.toString("latin1") };
  }
}

const filterFields = hasFields({ bits: (bits) => isBytes(bits) && bits !== "" });

export function isKeyFilter(value: Plain): value is KeyFilter {
  return filterFields(value);
}
