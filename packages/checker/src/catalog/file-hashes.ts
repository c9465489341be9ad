/** Tells whether files have changed, without loading them. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, statSync } from "node:fs";
import { relative, sep } from "node:path";

/** By the path from the current folder. */
export type FileHashes = Readonly<Record<string, string>>;

export function hashesOf(files: readonly string[]): FileHashes {
  return Object.fromEntries(
    files.filter(isFile).map((file) => [relative(".", file).replaceAll(sep, "/"), hashOf(file)]),
  );
}

/** The first file with other content, or null. Missing files don't count: this machine need not have the sources. */
export function changedFile(hashes: FileHashes): string | null {
  return Object.keys(hashes).find((file) => isFile(file) && hashOf(file) !== hashes[file]) ?? null;
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}

/** Git may have written Windows' line ends. */
function hashOf(file: string): string {
  return createHash("sha256").update(readFileSync(file, "utf8").replaceAll("\r\n", "\n")).digest("base64url");
}
