import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { onTestFinished } from "vitest";

/** Returns a function that tells whether `fsyncSync` was called for a path in this test. With a `code`, each call fails. */
export function watchFlushes(code?: string): (path: string) => boolean {
  const flushed = new Set<number>();
  const { fsyncSync } = fs;
  fs.fsyncSync = (descriptor: number): void => {
    if (code !== undefined) throw Object.assign(new Error(code), { code });
    flushed.add(fs.fstatSync(descriptor).ino);
    fsyncSync(descriptor);
  };
  syncBuiltinESMExports();
  onTestFinished(() => {
    fs.fsyncSync = fsyncSync;
    syncBuiltinESMExports();
  });
  return (path) => flushed.has(fs.statSync(path).ino);
}
