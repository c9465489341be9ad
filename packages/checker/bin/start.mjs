// Starts the command, or a thread of it. Specs are written in TypeScript, and tsx can load them. But that takes longer to begin with
// than all else that a short command does, so a clone compiles its specs together with the checker, once, and tsx waits until a
// module needs it.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import * as module from "node:module";
import { join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

/** The modules that the command and its threads begin with, and the one that tells them how specs are loaded. */
const BEGINNINGS = new URL("./beginnings.json", import.meta.url);

/** The files of specs that the command loads by their names. */
const OF_SPECS = /^(spec|mutants|recording|comparison)\.ts$/;

/** A clone compiles its sources. An installed package has only compiled files. */
const isClone = import.meta.resolve("#main").endsWith(".ts");

/** @param {string} beginning the URL of the module to begin with */
export async function start(beginning) {
  const compiled = await compiledSources();
  const urlOf = (url) => compiled[url] ?? url;
  let isReady;
  if (urlOf(beginning).endsWith(".ts")) await (isReady = allowSources(compiled));
  const { importing } = await import(urlOf(import.meta.resolve("#importing")));
  importing.urlOf = async (url) => {
    if (compiled[url] === undefined) await (isReady ??= allowSources(compiled));
    return urlOf(url);
  };
  importing.engine = engine;
  importing.imports = () => imports;
  await import(urlOf(beginning));
}

/** The file of the engine as one script. */
async function engine() {
  if (!isClone) return fileURLToPath(new URL("../dist/run.cjs", import.meta.url));
  const { compiledScript } = await compiler();
  return await compiledScript("engine", new URL("../src/run.ts", import.meta.url).href, "bundleEngine");
}

const compiler = () => import(new URL("../../../tools/compiled.mjs", import.meta.url).href);

/** The compiled modules by their sources, both as URLs. */
async function compiledSources() {
  if (!isClone) return joinedModules();
  const { compiledModules } = await compiler();
  const beginnings = jsonIn(BEGINNINGS).map((file) => new URL(`../src/${file}`, import.meta.url).href);
  // Specs import the packages by name, and have to get the same modules as the command.
  const exported = [new URL("../package.json", import.meta.url), new URL("../../core/package.json", import.meta.url)];
  const own = [...beginnings, ...exported.flatMap(exportsOf)];
  const all = await compiledModules("check", [...own, ...specs()]);
  // A spec may have a fault, which tsx reports when the spec is loaded.
  return Object.keys(all).length > 0 ? all : await compiledModules("check-without-specs", own);
}

/** The same in an installed package, whose modules were joined when it was packed. */
function joinedModules() {
  const list = new URL("../dist/command/modules.json", import.meta.url);
  return Object.fromEntries(Object.entries(jsonIn(list)).map((paths) => paths.map((path) => new URL(path, list).href)));
}

const jsonIn = (file) => JSON.parse(readFileSync(file, "utf8"));

/** Without single files of `src`: each beginning divides the compiled code further, and a start has to load all parts. */
function exportsOf(manifest) {
  return Object.entries(jsonIn(manifest).exports)
    .filter(([name, path]) => !name.startsWith("./src/") && path.endsWith(".ts"))
    .map(([, path]) => new URL(path, manifest).href);
}

function specs() {
  const folder = fileURLToPath(new URL("../../../specs", import.meta.url));
  return existsSync(folder) ? specsIn(folder) : [];
}

/** Node's own way to list the files of all folders takes ten times as long. */
function specsIn(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === "node_modules" ? [] : specsIn(path);
    return OF_SPECS.test(entry.name) ? [pathToFileURL(path).href] : [];
  });
}

/** The path of each file that the hooks have seen imported, with that of its importer. */
const imports = [];

/** From now on, modules in TypeScript can be imported. */
async function allowSources(compiled) {
  const { register } = await import("tsx/esm/api");
  register();
  const { initialize, load, resolve } = await import("./hooks.mjs");
  initialize({ compiled, imports });
  module.registerHooks({ resolve, load });
}
