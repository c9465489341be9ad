/** Saves counterexamples. */

import { dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { isPath } from "../catalog/catalog.ts";
import type { Shard, Work } from "../gate/shard.ts";
import { keyOf } from "../properties.ts";
import type { PropertyResult, RunResult } from "../run.ts";
import type { ParameterValues } from "../spec.ts";
import { itfPieces } from "../trace/itf.ts";
import { commandLine } from "../report/command-line.ts";
import type { Console } from "../report/console.ts";
import { pictureLines } from "./pictures.ts";
import type { Pictures } from "./pictures.ts";
import { fileWord } from "./file-word.ts";
import { write } from "./write.ts";

/** The folder below the current one for traces without a file name. */
const FOLDER = "traces";

/** The files that this command has saved, in lower case: some file systems ignore the case. */
const taken = new Set<string>();

const placeOf = (file: string): string => resolve(file).toLowerCase();

/** The number of this part, and how the names of other parts' traces begin, in lower case. */
let sharing: { readonly part: number; readonly prefixes: readonly string[] } = { part: 1, prefixes: [] };

/** Parts may share the folder. From now on, a name that another part could choose too gets the number of this one. */
export function shareTraceFolder(shard: Shard | undefined, others: readonly Work[]): void {
  sharing = { part: shard?.part ?? 1, prefixes: others.map((work) => prefixOf(work).toLowerCase()) };
}

export interface TraceTarget {
  readonly spec: string;
  readonly model: string;
  readonly parameters: ParameterValues;
  readonly mutant?: string;
  /** The file, if the user named one. */
  readonly file: string | null;
}

/**
 * Saves the counterexample of each violated property; returns the files by the keys of properties. A trace that can't be saved gives only a
 * warning: the violation counts.
 */
export function saveTraces(
  console: Console,
  result: Pick<RunResult, "properties" | "hasPrefix">,
  target: TraceTarget,
): ReadonlyMap<string, string> {
  const saved = new Map<string, string>();
  for (const property of result.properties) {
    const { name, kind, verdict, trace, ending } = property;
    if (verdict !== "violated" || trace === null) continue;
    // A named file gets the first one; several properties of runs may break.
    const isNamed = target.file !== null && saved.size === 0;
    const file = isNamed ? target.file : freeFile(target, { name, kind });
    taken.add(placeOf(file));
    const origin = { spec: specFrom(file, target.spec), parameters: target.parameters, property: name, kind };
    const mutant = target.mutant === undefined ? {} : { mutant: target.mutant };
    const prefix = result.hasPrefix === true ? { prefix: result.hasPrefix } : {};
    const fault = write(file, itfPieces(trace, { ...origin, ...mutant, ...prefix }, ending?.loop));
    if (fault === null) saved.set(keyOf(property), file);
    else console.note(`quorate-check: warning: the trace can't be saved: ${fault}. Name another file with --trace.`);
  }
  return saved;
}

/**
 * Prints where traces and their pictures were saved, and how to replay them.
 *
 * @param specs the folder of `--specs`
 */
export function reportSaved(
  console: Console,
  saved: ReadonlyMap<string, string>,
  pictures: Pictures = new Map(),
  specs?: string,
): void {
  for (const key of new Set([...saved.keys(), ...pictures.keys()])) {
    const file = saved.get(key);
    const lines = [
      ...(file === undefined ? [] : [`Saved as ${file}; run it again with: ${commandLine(["replay", file], specs)}`]),
      ...pictureLines(pictures.get(key) ?? {}),
    ];
    if (lines.length > 0) console.report(`${lines.join("\n")}\n`);
  }
}

/** The spec's name as stored in a trace. For a file it is the path from the trace, so that both can be moved together. */
function specFrom(trace: string, spec: string): string {
  if (!isPath(spec) || isAbsolute(spec)) return spec;
  return asPath(relative(dirname(resolve(trace)), resolve(spec)));
}

/** The reverse: the spec's name as the command line would give it here. */
export function specNamedIn(trace: string, spec: string): string {
  if (!isPath(spec) || isAbsolute(spec)) return spec;
  return asPath(relative(".", resolve(dirname(trace), spec)));
}

/** A relative path in a form that is not read as a spec's name. */
function asPath(path: string): string {
  const parts = path.split(sep).join("/");
  return isPath(parts) ? parts : `./${parts}`;
}

/** A file that is not taken. Names of models and properties may be the same, or differ only in what the name of a file leaves out. */
function freeFile(target: TraceTarget, { name, kind }: Pick<PropertyResult, "name" | "kind">): string {
  for (let attempt = 0; ; attempt++) {
    const property = [name, `${name}-${kind}`][attempt] ?? `${name}-${kind}-${attempt}`;
    const file = join(FOLDER, fileName(target, property));
    if (!taken.has(placeOf(file))) return file;
  }
}

function fileName(target: TraceTarget, property: string): string {
  const prefix = prefixOf(target);
  const name = `${prefix}${trimmedWord(property)}`;
  // If the other prefix is shorter, the other part changes its name.
  const isShared = sharing.prefixes.some(
    (other) => other.length >= prefix.length && name.toLowerCase().startsWith(other),
  );
  return `${name}${isShared ? `.part-${sharing.part}` : ""}.itf.json`;
}

function prefixOf({ spec, model = "", mutant }: Pick<Work, "spec" | "model" | "mutant">): string {
  const parts = [spec.replace(/\.[cm]?[jt]s$/, ""), mutant === undefined ? model : `mutant-${mutant}`];
  return `${parts.map(trimmedWord).join("-")}-`;
}

function trimmedWord(name: string): string {
  return fileWord(name).replace(/^-+|-+$/g, "");
}
