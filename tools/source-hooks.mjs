// Lets Node import the repository's sources in tests, see `vitest.config.ts`. tsx could too, but it sets the name of each function
// whenever that is made, which is as slow as vitest's own way.
import { hash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const require = createRequire(import.meta.url);
const FOLDER = join(require("./build-record.cjs").CACHE, "tests");
const { version } = require("@swc/wasm-typescript/package.json");

export function load(url, context, nextLoad) {
  if (!/^file:[^?]*\.ts(\?|$)/.test(url)) return nextLoad(url, context);
  return { format: "module", source: compiled(fileURLToPath(url)), shortCircuit: true };
}

/** Each process of a run needs hundreds of sources, so their code is stored. */
function compiled(path) {
  const source = readFileSync(path, "utf8");
  const file = join(FOLDER, hash("sha256", path));
  const stamp = `// ${hash("sha256", version + source)}`;
  const stored = existsSync(file) ? readFileSync(file, "utf8") : "";
  if (stored.endsWith(stamp)) return stored.slice(0, -stamp.length);
  const code = withoutTypes(source, path);
  const temporary = `${file}.${randomUUID()}`;
  mkdirSync(FOLDER, { recursive: true });
  writeFileSync(temporary, code + stamp);
  // Other processes see all of it or nothing.
  renameSync(temporary, file);
  return code;
}

/** Spaces replace the types, as in later versions of Node. So an error has its line in the source: vitest would read no source map. */
function withoutTypes(source, path) {
  const { transformSync } = require("@swc/wasm-typescript");
  try {
    return transformSync(source, { mode: "strip-only" }).code;
  } catch (cause) {
    throw new SyntaxError(`${path}:${cause.startLine}: ${cause.message}`, { cause });
  }
}
