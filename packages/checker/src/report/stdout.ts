/** Standard output, which programs read with `--json`. */

/** The stream's own `write`, once it is reserved. */
let reserved: typeof process.stdout.write | null = null;

function writer(): typeof process.stdout.write {
  return reserved ?? process.stdout.write.bind(process.stdout);
}

export function printJson(line: string): void {
  writer()(`${line}\n`);
}

/** From now on, all but `printJson` goes to standard error. So does what other threads print, since it passes through this one. */
export function reserveForJson(): void {
  reserved = writer();
  process.stdout.write = (...words: readonly unknown[]): boolean => {
    Reflect.apply(process.stderr.write.bind(process.stderr), null, words);
    // A writer would wait for room in the wrong stream.
    return true;
  };
}

/** Resolves when the system has taken all output. */
export async function flushed(): Promise<void> {
  await new Promise((written) => writer()("", written));
  await new Promise((written) => process.stderr.write("", written));
}
