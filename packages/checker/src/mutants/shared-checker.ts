/** Lets a bundle use the running checker, as linked modules do. A copy of it would take nearly all the time to bundle a mutant. */

import { randomUUID } from "node:crypto";
import { fileURLToPath } from "node:url";
import type { Plugin } from "esbuild";
import { isInstalled } from "../catalog/shipped.ts";
import * as checker from "../index.ts";
import { CHECKER, withoutChecker } from "./compile.ts";

/** The folder with the checker and core. */
const PACKAGES = fileURLToPath(new URL("../../..", import.meta.url));

/**
 * A bundle is loaded from a `data:` URL, which can't import packages, so it finds the checker in a global. The key is random, since a
 * process may have loaded several copies of the checker.
 */
const KEY = `quorate.checker.${randomUUID()}`;
const NAMESPACE = "running-checker";

/** The plugins for a bundle in which the file `edited` is edited. None if the checker may import that file, and so needs the edit too. */
export function sharingChecker(edited: string): readonly Plugin[] {
  if (isInstalled(edited) || edited.startsWith(PACKAGES)) return [];
  Reflect.set(globalThis, Symbol.for(KEY), checker);
  const contents = `export const { ${Object.keys(checker).join(", ")} } = globalThis[Symbol.for("${KEY}")];`;
  const loading: Plugin = {
    name: NAMESPACE,
    setup: (bundler) => bundler.onLoad({ filter: /./, namespace: NAMESPACE }, () => ({ contents })),
  };
  return [withoutChecker({ path: CHECKER, namespace: NAMESPACE }), loading];
}
