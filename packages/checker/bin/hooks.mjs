// Loads a user's spec from any folder: as a module even if package.json does not say so, and with this checker's packages if
// the project has none of its own. The checker's modules are those that the command runs.
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname, extname } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { compileFunction } from "node:vm";
import { createPathsMatcher, getTsconfig } from "get-tsconfig";

const require = createRequire(import.meta.url);

const isOwn = (specifier) => specifier.startsWith("@quorate/");
const isOfProject = (url = "") => url.startsWith("file:") && !url.includes("/node_modules/");

/** What is a module only if it is written as one, with esbuild's name for its language. */
const LOADERS = { ".js": "js", ".jsx": "jsx", ".tsx": "tsx", ".cts": "ts" };

/** So that esbuild accepts decorators of both kinds, and leaves nothing that Node lacks. */
const ANY_SYNTAX = { target: "node26", tsconfigRaw: { compilerOptions: { experimentalDecorators: true } } };

/** `.ts` is always a module. Any other that tsx compiled to the older format would have all its exports for its default export. */
function isModule({ url, format }) {
  if (/\.ts(\?|$)/.test(url)) return true;
  if (format === "module" || !url.startsWith("file:")) return false;
  const path = fileURLToPath(url);
  const loader = LOADERS[extname(path)];
  if (loader === undefined) return false;
  const source = readFileSync(path, "utf8");
  // Packages have many files, and only those with exports are worth parsing.
  return (isOfProject(url) || /\bexport\b/.test(source)) && !isInOlderFormat(source, loader);
}

/**
 * As Node decides it: whether the code can be the body of a function. But tsx gives `import.meta` to both formats. A fault in the
 * code is reported when it is loaded.
 */
function isInOlderFormat(source, loader) {
  try {
    const code = loader === "js" ? source : require("esbuild").transformSync(source, { loader, ...ANY_SYNTAX }).code;
    compileFunction(code.replaceAll("import.meta", "meta"));
    return true;
  } catch {
    return false;
  }
}

/** The compiled modules by their sources, both as URLs. */
let compiled = {};
/** Gets the path of each file that is imported, and that of its importer. */
let imports;

export function initialize(data) {
  ({ compiled, imports } = data);
}

/** Where an installed package has them. */
const JOINED = new URL("../dist/command/", import.meta.url).href;

const isCompiled = (url = "") => url.includes("/node_modules/.cache/quorate/") || url.startsWith(JOINED);

/** Compiled modules are read as they are. tsx would look for imports in them that it has to change. */
export function load(url, context, nextLoad) {
  if (!isCompiled(url)) return nextLoad(url, context);
  return { format: "module", source: readFileSync(fileURLToPath(url), "utf8"), shortCircuit: true };
}

const pathOf = (url = "") => (url.startsWith("file:") ? fileURLToPath(url) : null);

function asModule(resolved, specifier, importer) {
  const url = compiled[resolved.url];
  if (url !== undefined) return { url, format: "module", shortCircuit: true };
  if (!isOwn(specifier) && resolved.url.startsWith("file:")) imports.push([pathOf(resolved.url), pathOf(importer)]);
  return isModule(resolved) ? { ...resolved, format: "module" } : resolved;
}

const tsconfigs = new Map();

/** Where the `paths` of the `tsconfig.json` nearest to the importer lead. tsx knows only that of the current folder. */
function nearestPaths(specifier, importer) {
  if (/^[./]|^\w+:/.test(specifier) || isBuiltin(specifier) || !isOfProject(importer)) return [];
  if (process.env.TSX_TSCONFIG_PATH !== undefined) return [];
  try {
    const tsconfig = getTsconfig(dirname(fileURLToPath(importer)), undefined, tsconfigs);
    // The matcher also tries all other names below `baseUrl`, where a file could hide a package.
    if (!Object.keys(tsconfig?.config.compilerOptions?.paths ?? {}).some((pattern) => fits(specifier, pattern)))
      return [];
    const paths = createPathsMatcher(tsconfig)(specifier).filter((path) => !/\.d\.[cm]?ts$/.test(path));
    return paths.map((path) => pathToFileURL(path).href);
  } catch {
    // An import that needs this file fails without it.
    return [];
  }
}

function fits(specifier, pattern) {
  const [start, end] = pattern.split("*");
  return end === undefined ? specifier === start : specifier.startsWith(start) && specifier.endsWith(end);
}

/** The arguments with which to look for an import, until it is found. The error of the last ones counts. */
function attemptsFor(specifier, context) {
  const names = [...nearestPaths(specifier, context.parentURL), specifier];
  const fromChecker = isOwn(specifier) ? [[specifier, { ...context, parentURL: import.meta.url }]] : [];
  return [...names.map((name) => [name, context]), ...fromChecker];
}

export function resolve(specifier, context, nextResolve) {
  let fault;
  for (const [name, from] of attemptsFor(specifier, context)) {
    try {
      return asModule(nextResolve(name, from), specifier, context.parentURL);
    } catch (error) {
      fault = error;
    }
  }
  throw fault;
}
