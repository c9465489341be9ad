/** The slow way to compile a mutant. It also works with an `await` outside of functions, and with an edit that adds an import. */

import { resolve } from "node:path";
import { AS_IN_NODE } from "../catalog/resolving.ts";
import { esbuild } from "../esbuild.ts";
import { FINDING } from "./compile.ts";
import type { Edit } from "./edit.ts";
import { OLDER_PLACE, PLACE, PLACE_NAMES, placeOf, withPrefix } from "./place.ts";
import { sharingChecker } from "./shared-checker.ts";

const SCRIPT = /\.[cm]?[jt]sx?$/;
const MODULE_SYNTAX = /^(import|export)[\s{*"']/m;

/** The text of one module that has a spec and all that it imports, with an edit. */
export async function bundleEdited(specFile: string, edit: Edit): Promise<string> {
  const { outputFiles } = await esbuild().build({
    ...FINDING,
    entryPoints: [specFile],
    bundle: true,
    format: "esm",
    // Node also runs a module whose package says that it has no side effects.
    ignoreAnnotations: true,
    define: {
      ...PLACE_NAMES,
      "require.resolve": "__quorateRequire.resolve",
      "import.meta.resolve": "import.meta.resolve",
    },
    // Modules in the older format need `require` for whatever is not in the bundle.
    banner: {
      js: `import { createRequire as __quorateRequireAt } from "node:module"; const require = ${requireAt(resolve(specFile))};`,
    },
    plugins: [edit.plugin(withPlace), ...sharingChecker(edit.file), AS_IN_NODE],
  });
  return outputFiles[0]?.text ?? "";
}

function withPlace(source: string, path: string): string {
  if (!SCRIPT.test(path)) return source;
  const own = `var ${PLACE} = ${JSON.stringify(placeOf(path))}, __quorateRequire = ${requireAt(path)};`;
  const older = MODULE_SYNTAX.test(source) ? "" : `var [${OLDER_PLACE}] = [${PLACE}.filename, ${PLACE}.dirname];`;
  return withPrefix(own + older, source);
}

/** Code for the `require` of a file. */
function requireAt(path: string): string {
  return `__quorateRequireAt(${JSON.stringify(path)})`;
}
