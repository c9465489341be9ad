import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { checksumOf, damaged } from "./checksum.ts";
import { toDisk, WriteError } from "./disk-errors.ts";

/** Keeps parts of the frontier in files, one for each, which can be read once. */
export class ChunkFiles {
  readonly #folder: string;
  readonly #written = new Map<number, { readonly bytes: number; readonly checksum: number }>();
  #next = 0;
  /** Why the disk took no more, if it did not. The search should end soon, since its memory was full before. */
  failure: string | null = null;

  constructor(folder: string) {
    this.#folder = folder;
  }

  /** @returns the number to read it by; null if the disk takes no more */
  write(chunk: Int32Array): number | null {
    const number = this.#next++;
    try {
      toDisk(() => writeFileSync(this.#path(number), chunk));
    } catch (error) {
      if (!(error instanceof WriteError)) throw error;
      rmSync(this.#path(number), { force: true });
      this.failure = error.message;
      return null;
    }
    this.#written.set(number, { bytes: chunk.byteLength, checksum: checksumOf(chunk) });
    return number;
  }

  /** @throws DiskError if the file has changed */
  read(number: number): Int32Array {
    const path = this.#path(number);
    const bytes = readFileSync(path);
    const written = this.#written.get(number);
    if (bytes.length !== written?.bytes) throw damaged(path);
    const chunk = new Int32Array(bytes.length / Int32Array.BYTES_PER_ELEMENT);
    new Uint8Array(chunk.buffer).set(bytes);
    if (checksumOf(chunk) !== written.checksum) throw damaged(path);
    rmSync(path);
    this.#written.delete(number);
    return chunk;
  }

  #path(number: number): string {
    return join(this.#folder, `frontier-${number}`);
  }
}
