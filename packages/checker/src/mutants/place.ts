import { dirname } from "node:path";
import { pathToFileURL } from "node:url";

/** Where a module's source is, as in `import.meta`. Compiled copies need it to find the files beside it. */
export interface Place {
  readonly url: string;
  readonly filename: string;
  readonly dirname: string;
}

export function placeOf(path: string): Place {
  return { url: pathToFileURL(path).href, filename: path, dirname: dirname(path) };
}

/** The variable in which compiled code has its place. */
export const PLACE = "__quoratePlace";
/** Those that only modules in the older format have. Some code tells the formats apart by them. */
export const OLDER_PLACE = "__quorateFilename, __quorateDirname";

/** For esbuild's option `define`. */
export const PLACE_NAMES: { readonly [name: string]: string } = {
  "import.meta": PLACE,
  __filename: "__quorateFilename",
  __dirname: "__quorateDirname",
};

/** Puts a statement on the first line, so that all lines keep their numbers. */
export function withPrefix(prefix: string, code: string): string {
  // A line such as `#!/usr/bin/env node` is only valid at the very beginning.
  return prefix + code.replace(/^#!/, "//");
}
