/** A file's name may have 255 bytes, and consists of up to three such words. */
const BYTES_MAX = 72;

/** A name as a part of a file's name. It keeps the letters of all alphabets if there is room for them. */
export function fileWord(name: string): string {
  const word = name.replace(/[^\p{L}\p{M}\p{N}_-]+/gu, "-");
  return Buffer.byteLength(word) <= BYTES_MAX ? word : name.replace(/[^\w-]+/g, "-");
}
