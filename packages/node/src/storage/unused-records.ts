/**
 * The numbers of chunks and pages that nothing refers to any more, until they are removed from the database. After a compaction there
 * may be a hundred thousand, so they are sorted as numbers: sorting their keys would hold everything else up for a quarter of a second.
 */

import { chunkKey, pageKey } from "./record.ts";

export type ChunksAndPages = { readonly chunks: readonly number[]; readonly pages: readonly number[] };

export class UnusedRecords {
  #chunks: number[] = [];
  #pages: number[] = [];
  /** The keys of those that came earlier, in order. */
  #sorted: Iterator<Buffer, void> | null = null;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  addChunk(id: number): void {
    this.#chunks.push(id);
    this.#count += 1;
  }

  addPage(id: number): void {
    this.#pages.push(id);
    this.#count += 1;
  }

  /** Takes the keys of at most `size`. They come in order, so that each transaction changes as few of LMDB's pages as possible. */
  take(size: number): readonly Buffer[] {
    const keys: Buffer[] = [];
    while (keys.length < Math.min(size, this.#count)) {
      const next = this.#sorted?.next();
      if (next?.done === false) keys.push(next.value);
      else this.#sort();
    }
    this.#count -= keys.length;
    return keys;
  }

  #sort(): void {
    this.#sorted = keysOf([
      { ids: this.#chunks, keyOf: chunkKey },
      { ids: this.#pages, keyOf: pageKey },
    ]);
    [this.#chunks, this.#pages] = [[], []];
  }
}

type Kind = { readonly ids: readonly number[]; readonly keyOf: (id: number) => Buffer };

function* keysOf(kinds: readonly Kind[]): Generator<Buffer, void> {
  for (const { ids, keyOf } of kinds) {
    // The numbers of a typed array are sorted without calling a function for each comparison.
    for (const id of Float64Array.from(ids).sort()) yield keyOf(id);
  }
}
