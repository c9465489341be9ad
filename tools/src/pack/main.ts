/**
 * Makes packages that work wherever npm installs them. npm runs `prepack` and `postpack` in a package's folder, around `npm
 * pack` and `npm publish`. Where npm installs from a git address, tools/prepare.mjs runs `prepare`.
 */

import { spawn } from "node:child_process";
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { workspaces } from "../repository/workspaces.ts";
import { Changes, isChanged, undoChanges } from "./changes.ts";
import { joinCheckerModules } from "./checker-modules.ts";
import { compile, CONFIGURATION } from "./compile.ts";
import { packedManifest, readManifest } from "./manifest.ts";
import type { WorkspaceManifest } from "./manifest.ts";
import { relocateLinks, relocatePaths } from "./relocate.ts";
import type { Place } from "./relocate.ts";
import { compileCommand, compileEngine, withCommand } from "./script.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
/** If packing takes longer, npm has been killed. */
const PACKING_MS_MAX = 300_000;

/** The package whose command starts from a single script. */
const COMMAND = "@quorate/node";
/** The package with the engine. */
const CHECKER = "@quorate/checker";

/** The project's pages. Each package that refers to them contains a copy. */
const PAGES = "docs";

const places: readonly Place[] = workspaces(ROOT).map(({ name, folder }) => ({ name, folder: join(ROOT, folder) }));

const [command = "", folder = process.cwd()] = process.argv.slice(2);
switch (command) {
  case "prepack":
    await prepack(folder);
    break;
  case "postpack":
    undoChanges(folder);
    break;
  case "watch":
    await undoWithoutPostpack(folder);
    break;
  case "prepare":
    await prepareClone();
    break;
  default:
    throw new Error(`There is no command ${command}.`);
}

async function prepack(at: string): Promise<void> {
  // An interrupted run may have left its changes.
  undoChanges(at);
  const own = places.find((place) => relative(place.folder, at) === "");
  if (own === undefined) throw new Error(`${at} is not the folder of a package.`);
  const manifest = readManifest(readFileSync(join(at, "package.json"), "utf8"));
  const others = places.filter(({ name }) => manifest.dependencies?.[name] !== undefined);
  const changes = new Changes(at);
  try {
    // npm does not run postpack if something fails, so a separate process watches.
    const words = [...process.execArgv, fileURLToPath(import.meta.url), "watch", at];
    spawn(process.execPath, words, { detached: true, stdio: "ignore" }).unref();
    changes.write(CONFIGURATION, null);
    changes.write("dist", null);
    if (manifest.exports !== undefined) await compilePackage(own, manifest);
    changes.write("LICENSE", readFileSync(join(ROOT, "LICENSE"), "utf8"));
    const pages: Place = { name: `${own.name}/${PAGES}`, folder: join(ROOT, PAGES) };
    const hasPages = manifest.files?.includes(PAGES) === true;
    const linked = hasPages ? [pages, ...others] : others;
    for (const path of textsIn(at)) {
      const file = join(at, path);
      const text = readFileSync(file, "utf8");
      const moved = path.endsWith(".md") ? relocateLinks(text, file, own, linked) : relocatePaths(text, file, others);
      if (moved !== text) changes.write(path, moved);
    }
    if (hasPages) addPages(pages, changes, [own, ...others]);
    changes.write("package.json", packedText(own, manifest));
  } catch (error) {
    undoChanges(at);
    throw error;
  }
}

function addPages(pages: Place, changes: Changes, others: readonly Place[]): void {
  changes.write(PAGES, null);
  for (const path of readdirSync(pages.folder, { recursive: true, encoding: "utf8" })) {
    const file = join(pages.folder, path);
    if (!statSync(file).isFile()) continue;
    const text = readFileSync(file, "utf8");
    changes.write(join(PAGES, path), path.endsWith(".md") ? relocateLinks(text, file, pages, others) : text);
  }
}

async function compilePackage({ name, folder: at }: Place, manifest: WorkspaceManifest): Promise<void> {
  const { dependencies = {} } = manifest;
  compile(at);
  if (name === COMMAND) await compileCommand(at, Object.keys(dependencies));
  if (name !== CHECKER) return;
  await compileEngine(at, Object.keys(dependencies));
  await joinCheckerModules(at, manifest);
}

/** The files of a package that may refer to files of other packages: READMEs, and the mutants of specs. */
function textsIn(at: string): readonly string[] {
  return readdirSync(at, { recursive: true, encoding: "utf8" }).filter(
    (path) => !/(^|[/\\])(node_modules|dist|\.packing)[/\\]/.test(path) && /(\.md|mutants\.ts|guards\.ts)$/.test(path),
  );
}

async function undoWithoutPostpack(at: string): Promise<void> {
  const deadline = performance.now() + PACKING_MS_MAX;
  while (isChanged(at) && performance.now() < deadline) await sleep(500);
  undoChanges(at);
}

/** Prepares npm's own clone, which npm packs as a whole and then deletes. The packages stay side by side as they are here. */
async function prepareClone(): Promise<void> {
  const manifests = places.map((place) => ({
    ...place,
    manifest: readManifest(readFileSync(join(place.folder, "package.json"), "utf8")),
  }));
  const packages = manifests.filter(({ manifest }) => manifest.exports !== undefined);
  // Each package is compiled against the sources of the others, so all manifests change at the end.
  for (const { manifest, ...place } of packages) await compilePackage(place, manifest);
  for (const { manifest, ...place } of packages)
    writeFileSync(join(place.folder, "package.json"), packedText(place, manifest));
}

function packedText({ name }: Place, manifest: WorkspaceManifest): string {
  const packed = packedManifest(manifest);
  return `${JSON.stringify(name === COMMAND ? withCommand(packed) : packed, null, 2)}\n`;
}
