import type { KeyValue } from "../store/types.ts";

/** Shorter encodings are not worth a look-up. They also share their memory with other buffers. */
const LONG_BYTES = 8 * 1024;

type Entry = { readonly memory: WeakRef<ArrayBufferLike>; readonly offset: number; readonly length: number };

/**
 * Finds the encodings of large versions that are still in memory, as while they wait for a client. So all clients of one member share them,
 * whenever each gets its own. It keeps none of them in memory itself.
 */
export class SharedBytes {
  readonly #entries = new Map<string, Entry>();
  readonly #registry = new FinalizationRegistry<string>((name) => {
    if (this.#entries.get(name)?.memory.deref() === undefined) this.#entries.delete(name);
  });

  /** The result of `encode`, which may depend only on `form` and the versions. */
  of(form: string, kv: KeyValue, before: KeyValue | null, encode: () => Uint8Array): Uint8Array {
    if (kv.value.length + (before?.value.length ?? 0) < LONG_BYTES) return encode();
    const name = `${form} ${kv.modRevision} ${before?.modRevision} ${kv.key}`;
    const known = this.#entries.get(name);
    const memory = known?.memory.deref();
    if (known !== undefined && memory !== undefined) return new Uint8Array(memory, known.offset, known.length);
    const bytes = encode();
    this.#entries.set(name, { memory: new WeakRef(bytes.buffer), offset: bytes.byteOffset, length: bytes.length });
    this.#registry.register(bytes.buffer, name);
    return bytes;
  }
}
