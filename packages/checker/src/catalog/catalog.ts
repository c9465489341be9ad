/**
 * Finds specs: folders below a root that contain a `spec.ts`, or the same in JavaScript. Their names are their paths from the
 * root.
 */

import type { Dirent } from "node:fs";
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { basename, dirname, join, relative, resolve, sep } from "node:path";
import { EXIT, UserError } from "../exit.ts";
import { parseManifest } from "../manifest.ts";
import type { Manifest } from "../manifest.ts";
import { readJsonText } from "../json-file.ts";
import { commandLine } from "../report/command-line.ts";
import { didYouMean } from "@quorate/core/words";
import { explainManifestError } from "./explain.ts";
import { misnamedIn, scriptIn, scriptNames } from "./misnamed-files.ts";
import { isFolder } from "./files.ts";
import { hintOnOwnSpecs, installedSpecs, OWN_SPECS } from "./installed-specs.ts";

/** The file extensions that a spec can have. */
const SCRIPT = /\.[cm]?[jt]s$/;

/** A spec's files, not yet loaded. */
export interface SpecFiles {
  /** As on the command line: `paxos/single-decree`, or the path of a user's own file. */
  readonly name: string;
  /** The absolute path of the file whose default export is the spec. */
  readonly specFile: string;
  readonly manifestFile: string;
  /** Contains the spec's mutants, if it has any. */
  readonly mutantsFile: string;
}

/**
 * The folder to search for specs: `specs` here or in the nearest folder above; if there is none, the installed package of
 * Quorate's own specs.
 */
export function findRoot(from: string): string {
  const installed = installedSpecs(from);
  for (let folder = resolve(from); ; folder = dirname(folder)) {
    const candidate = join(folder, "specs");
    if (existsSync(candidate)) return candidate;
    if (dirname(folder) === folder) {
      // The package's mutants name files by their real paths.
      if (installed !== undefined) return realpathSync(installed);
      throw new UserError(
        EXIT.load,
        `There is no folder named specs in ${resolve(from)} or above it. ` +
          "To write a first spec: npx quorate-check init. To run a file of yours: npx quorate-check run ./my-spec.ts. " +
          `If your specs are in another folder, name it with --specs. The specs of Raft and Paxos are the package ${OWN_SPECS}.`,
      );
    }
  }
}

/** The specs below a root, and the files there that would be ignored, each with its folder's name. */
interface Listing {
  readonly specs: readonly SpecFiles[];
  readonly overlooked: readonly { readonly name: string; readonly fault: string }[];
}

/**
 * All specs below `root`, by name.
 *
 * @throws UserError if a file there would be ignored
 */
export function listSpecs(root: string): readonly SpecFiles[] {
  const { specs, overlooked } = listing(root);
  rejectOverlooked(overlooked.map(({ fault }) => fault));
  return specs;
}

function listing(root: string): Listing {
  if (!isFolder(root)) throw new UserError(EXIT.load, `There is no folder ${root}.`);
  const specs: SpecFiles[] = [];
  const overlooked: { readonly name: string; readonly fault: string }[] = [];
  const folders = [root];
  for (let folder = folders.pop(); folder !== undefined; folder = folders.pop()) {
    const entries = entriesOf(folder);
    const name = relative(root, folder).split(sep).join("/");
    for (const entry of entries) if (entry.isDirectory()) folders.push(join(folder, entry.name));
    const specFile = specIn(entries);
    if (specFile !== null) specs.push(filesOf(name, join(folder, specFile)));
    for (const fault of misnamedIn(folder, entries)) overlooked.push({ name, fault });
  }
  const byName = (a: { readonly name: string }, b: { readonly name: string }): number => (a.name < b.name ? -1 : 1);
  return { specs: specs.sort(byName), overlooked: overlooked.sort(byName) };
}

function specIn(entries: readonly Dirent[]): string | null {
  const files = entries.filter((entry) => entry.isFile()).map((entry) => entry.name);
  return scriptIn(files, "spec");
}

/** The entries of a folder, without installed packages. */
function entriesOf(folder: string): readonly Dirent[] {
  return readdirSync(folder, { withFileTypes: true }).filter(({ name }) => name !== "node_modules");
}

function rejectOverlooked(faults: readonly string[]): void {
  if (faults.length > 0) throw new UserError(EXIT.load, faults.join("\n  "));
}

/** The meaning of a word on the command line: a spec, and one of its models if the word names one. */
export interface Selection {
  readonly files: SpecFiles;
  readonly model: string | null;
  /** The names of the specs in folders below it, if the word names only this one. */
  readonly below?: readonly string[];
}

/** A sentence for each name that a user may take for that of a whole folder. */
export function leftOutWarnings(selections: readonly Selection[]): readonly string[] {
  const chosen = new Set(selections.map(({ files }) => files.name));
  return selections.flatMap(({ files: { name }, model, below = [] }) => {
    const others = model === null ? below.filter((other) => !chosen.has(other)) : [];
    return others.length === 0
      ? []
      : [`${name} is one spec, without ${others.join(", ")}. For all of them, write ${name}/.`];
  });
}

/**
 * Reads `<spec>[:<model>]`, where the spec is a name, a folder of names, or the path of a file.
 *
 * @param given the folder of `--specs`, if the user named one
 * @throws UserError if there is no such spec, with similar names
 */
export function select(word: string, root: () => string, given?: string): readonly Selection[] {
  // A path may have a colon of its own.
  const colon = isPath(word) && existsSync(word) ? -1 : word.lastIndexOf(":");
  const [written, model] = colon > 0 ? [word.slice(0, colon), word.slice(colon + 1)] : [word, null];
  if (isPath(written)) return [{ files: fileAt(written), model }];
  const name = written.replace(/\/$/, "");
  const { specs, overlooked } = listing(root());
  const exact = specs.filter((spec) => spec.name === name);
  const below = specs.filter((spec) => spec.name.startsWith(`${name}/`));
  const isOne = exact.length > 0 && name === written;
  const found = isOne ? exact : [...exact, ...below];
  // Only faults in the selected part prevent the run.
  const amiss = overlooked.filter((other) => other.name === name || other.name.startsWith(`${name}/`));
  rejectOverlooked(amiss.map(({ fault }) => fault));
  if (found.length === 0) {
    const hint = given === undefined ? hintOnOwnSpecs(root(), name) : "";
    throw new UserError(EXIT.load, `The spec ${name} was not found.${hint || suggestion(name, specs, given)}`);
  }
  if (model !== null && found.length > 1) {
    const names = found.map((spec) => spec.name).join(", ");
    throw new UserError(EXIT.usage, `${word} names a model of several specs at once (${names}); name one spec.`);
  }
  const others = isOne && below.length > 0 ? { below: below.map((spec) => spec.name) } : {};
  return found.map((files) => ({ files, model, ...others }));
}

/** As `select`, in the folder of `--specs` or else in the nearest one. */
export function selectIn(given: string | undefined, word: string): readonly Selection[] {
  return select(word, () => given ?? findRoot("."), given);
}

/** Reads a spec's manifest; null if it has none. */
export function readManifest({ manifestFile }: SpecFiles): Manifest | null {
  if (!existsSync(manifestFile)) return null;
  try {
    return parseManifest(readJsonText(manifestFile));
  } catch (error) {
    throw new UserError(EXIT.load, `${manifestFile} can't be used: ${explainManifestError(error)}`);
  }
}

function suggestion(name: string, specs: readonly SpecFiles[], given: string | undefined): string {
  const file = scriptIn(readdirSync("."), name);
  if (file !== null) return ` Did you mean ./${file}?`;
  const names = specs.map((spec) => spec.name);
  const leaves = new Map(names.map((full) => [full.split("/").at(-1) ?? full, full]));
  const folders = names.map((full) => full.slice(0, full.lastIndexOf("/"))).filter((folder) => folder !== "");
  const near = didYouMean(name, [...names, ...folders, ...leaves.keys()]);
  const leaf = near.slice(" Did you mean ".length, -1);
  const full = leaves.get(leaf) ?? leaf;
  const list = commandLine(["list"], given);
  return near === "" ? ` \`${list}\` shows the specs.` : ` Did you mean ${full}? \`${list}\` shows them all.`;
}

/** Whether a word of the command line is the path of a file or folder rather than a name. */
export function isPath(name: string): boolean {
  return /^\.{0,2}[/\\]|^\.{1,2}$/.test(name) || isScript(name);
}

export function isScript(file: string): boolean {
  return SCRIPT.test(file);
}

function fileAt(path: string): SpecFiles {
  const place = resolve(path);
  if (!existsSync(place)) {
    const meant = scriptNames(path).find((script) => existsSync(script));
    const hint = meant === undefined ? "" : ` Did you mean ${meant}?`;
    throw new UserError(EXIT.load, `There is no ${isScript(path) ? "file" : "folder"} ${path}.${hint}`);
  }
  if (isScript(path)) return filesOf(path, place);
  if (!isFolder(place)) throw new UserError(EXIT.load, `${path} is not a spec. Name a .ts or .js file, or its folder.`);
  const entries = entriesOf(place);
  rejectOverlooked(misnamedIn(path, entries));
  const specFile = specIn(entries);
  if (specFile !== null) return filesOf(path, join(place, specFile));
  throw new UserError(
    EXIT.load,
    `The folder ${path} holds no spec, such as spec.ts. A folder of several specs is named with --specs.`,
  );
}

function filesOf(name: string, specFile: string): SpecFiles {
  const folder = dirname(specFile);
  const ownManifest = specFile.replace(SCRIPT, ".manifest.json");
  const file = basename(specFile);
  const isBesideManifest = file === "spec.ts" || (scriptIn([file], "spec") !== null && !existsSync(ownManifest));
  return {
    name,
    specFile,
    manifestFile: isBesideManifest ? join(folder, "manifest.json") : ownManifest,
    mutantsFile: join(folder, scriptIn(readdirSync(folder), "mutants") ?? "mutants.ts"),
  };
}
