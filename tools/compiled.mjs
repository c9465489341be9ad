// Compiles a clone's sources once, so that its commands start quickly. The result stays in node_modules/.cache/quorate until a source
// changes or npm installs packages. This runs before anything is compiled, so it is plain JavaScript.
import * as module from "node:module";

// `import` would build a second form of each of Node's modules, and load all its optional parts for that.
const require = module.createRequire(import.meta.url);
const { randomUUID } = require("node:crypto");
const {
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} = require("node:fs");
const { dirname, join } = require("node:path");
const { fileURLToPath, pathToFileURL } = require("node:url");
const { CACHE, currentModules, hashOf, readRecord, ROOT, sourceOf } = require("./build-record.cjs");

/** The files that decide what a build looks like. */
const TOOLS = ["tools/compiled.mjs", "tools/build-record.cjs", "tools/bundle.mjs", "tools/plain-fields.mjs"];

/** A replaced build is kept for this time, since commands that run may still load parts of it. */
const KEPT_MS = 3_600_000;

/**
 * The file of a script that contains a source and everything that it imports, as `bundleScript` makes it. Null as for
 * `compiledModules`.
 *
 * @param {string} name separates the builds of different scripts
 * @param {string} source a URL
 * @param {"bundleScript" | "bundleEngine"} bundler the function of `bundle.mjs` that makes it
 */
export async function compiledScript(name, source, bundler = "bundleScript") {
  await install();
  const script = (await compiled(name, [source], bundler))[source];
  return script === undefined ? null : fileURLToPath(script);
}

/**
 * Compiled modules of these sources, which share what they have in common. Both are URLs.
 *
 * Returns none if the sources have a fault, or the folder can't be written. The sources then have to run through tsx, which also
 * reports the fault at its place.
 *
 * @param {string} name separates the builds of different commands
 * @param {readonly string[]} sources
 * @returns {Promise<Readonly<Record<string, string>>>}
 * @throws {Error} if a source does not exist. Without this, a moved file would only make its command several times slower.
 */
export async function compiledModules(name, sources) {
  await install();
  process.setSourceMapsEnabled(true);
  // From version 22.1 on, Node also stores the machine's form of the code.
  module.enableCompileCache?.(join(CACHE, "v8"));
  return await compiled(name, sources, "bundleModules");
}

/** `npx` installs a fresh clone only once, and not at all with npm's setting `ignore-scripts`. */
async function install() {
  if (existsSync(join(ROOT, "node_modules"))) return;
  try {
    // The clone may be part of a project that has the packages.
    import.meta.resolve("tsx/esm/api");
  } catch {
    await import("./bootstrap.mjs");
  }
}

async function compiled(name, sources, bundler) {
  const missing = sources.find((source) => !existsSync(fileURLToPath(source)));
  if (missing !== undefined) throw new Error(`${fileURLToPath(missing)} is to be compiled, but does not exist.`);
  const current = currentModules(name, sources);
  if (current !== null) return current;
  const folder = join(CACHE, name);
  try {
    return await build(folder, sources, readRecord(folder), bundler);
  } catch {
    return {};
  }
}

/** @param {string} bundler the name of a function of `bundle.mjs`, which is loaded only for a build */
async function build(folder, sources, previous, bundler) {
  const texts = new Map();
  // Other users may run the same clone, so this is not a temporary folder, which only its owner can read.
  const target = join(folder, `build-${randomUUID()}`);
  mkdirSync(target, { recursive: true });
  const options = { sources: sources.map((source) => fileURLToPath(source)), base: ROOT, folder: target, texts };
  const { outputs, inputs } = await (await import("./bundle.mjs"))[bundler](options);
  const files = filesOf(Object.keys(inputs));
  const record = {
    root: ROOT,
    files,
    hash: hashOf(files, texts),
    modules: Object.fromEntries(
      Object.entries(outputs).flatMap(([file, { entryPoint }]) =>
        entryPoint === undefined ? [] : [[urlOf(entryPoint), urlOf(file)]],
      ),
    ),
    sizes: Object.fromEntries(Object.entries(outputs).map(([file, { bytes }]) => [file, bytes])),
    folder: target,
  };
  writeFileSync(join(target, "build.json"), JSON.stringify(record));
  // Other processes see the old record or the new one, never a part of it.
  renameSync(join(target, "build.json"), join(folder, "build.json"));
  removeOld(folder, target, previous);
  return record.modules;
}

const urlOf = (file) => pathToFileURL(join(ROOT, file)).href;

/**
 * The files on which a build depends, also those that would change it if they existed. npm's own record stands for all packages in the
 * root, which are far more files.
 */
function filesOf(inputs) {
  const sources = inputs.filter((file) => !file.startsWith("node_modules/"));
  const folders = new Set(sources.flatMap(foldersAbove));
  // The manifests decide which files the names of packages mean.
  const manifests = [...folders].map((folder) => join(folder, "package.json"));
  return [
    ...new Set([...sources, ...sources.map(sourceOf)]),
    ...manifests,
    "node_modules/.package-lock.json",
    ...TOOLS,
  ];
}

function foldersAbove(file) {
  const folder = dirname(file);
  return folder === "." ? [folder] : [folder, ...foldersAbove(folder)];
}

function removeOld(folder, current, previous) {
  const now = Date.now();
  for (const entry of readdirSync(folder)) {
    const build = join(folder, entry);
    if (build === current || !entry.startsWith("build-")) continue;
    try {
      if (build === previous?.folder) utimesSync(build, now / 1000, now / 1000);
      else if (statSync(build).mtimeMs < now - KEPT_MS) rmSync(build, { recursive: true, force: true });
    } catch {
      // Another command has removed it at the same time, or it belongs to another user.
    }
  }
}
