/** `quorate-check merge` joins the results of several machines, as if one had done all the work. */

import { statSync } from "node:fs";
import * as z from "zod";
import { changedFile } from "../catalog/file-hashes.ts";
import { openConsole } from "../report/console.ts";
import { joinTables, reportMatrix } from "../report/matrix.ts";
import { EXIT, gravest, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { FORMAT } from "../gate/shard.ts";
import type { ShardOptions, ShardResults, WorkResult } from "../gate/shard.ts";
import { writeJunit } from "../ci/junit.ts";
import { selectionText, withMissing } from "../ci/outcome.ts";
import { readJsonText } from "../json-file.ts";
import { joinedSimulationText } from "../report/simulation.ts";
import { mixedTimeLimits, rejectOtherSimulations } from "../simulation/parts.ts";

/** A file that names more pieces of work is damaged. */
const SIZE_MAX = 1_000_000;

const exitCode = z.custom<ExitCode>((value) => Object.values(EXIT).includes(value as ExitCode), "no exit code");

const outcome = z
  .object({
    spec: z.string(),
    file: z.string(),
    title: z.string(),
    exitCode,
    seconds: z.number(),
    reason: z.string(),
    report: z.string(),
    notes: z.array(z.string()).exactOptional(),
    warnings: z.array(z.string()).exactOptional(),
  })
  .exactOptional();

const parameter = z.union([z.string(), z.number(), z.boolean()]);

const cell = z.object({
  model: z.string(),
  row: z.record(z.string(), parameter),
  column: parameter,
  answers: z.record(z.string(), z.enum(["yes", "bounded", "no", "unknown", "lacking"])),
  constrainedClaims: z.array(z.string()).exactOptional(),
  broken: z.array(z.object({ claim: z.string(), steps: z.int() })),
});

const table = z
  .object({
    spec: z.string(),
    specs: z.string().exactOptional(),
    matrix: z.object({
      rows: z.array(z.string()),
      columns: z.string(),
      claims: z.record(z.string(), z.array(z.string())),
    }),
    cells: z.array(cell),
  })
  .exactOptional();

const simulation = z
  .object({
    model: z.string(),
    seed: z.int(),
    runs: z.int().nullable(),
    maxDepth: z.int(),
    timeLimit: z.number().nullable(),
  })
  .exactOptional();

const schema: z.ZodType<ShardResults> = z.object({
  format: z.literal(FORMAT),
  part: z.int().positive(),
  parts: z.int().positive(),
  whole: z.string(),
  sources: z.string().exactOptional(),
  files: z.record(z.string(), z.string()).exactOptional(),
  flags: z.array(z.string()).exactOptional(),
  grep: z.array(z.string()).exactOptional(),
  simulation,
  isUnloaded: z.literal(true).exactOptional(),
  loadErrors: z.record(z.string(), z.string()).exactOptional(),
  size: z.int().nonnegative().max(SIZE_MAX),
  seconds: z.number(),
  results: z.array(
    z.object({
      index: z.int(),
      exitCode,
      report: z.string(),
      outcome,
      table,
      runs: z.int().exactOptional(),
      constrainedRuns: z.int().exactOptional(),
    }),
  ),
});

export function mergeCommand(files: readonly string[], { junit }: Pick<ShardOptions, "junit"> = {}): ExitCode {
  // The shell makes this of `--junit results/*.json`.
  if (junit !== undefined && hasResults(junit)) {
    throw new UserError(
      EXIT.usage,
      `--junit would overwrite the results in ${junit}. Name a file for the XML after it.`,
    );
  }
  const console = openConsole(false);
  const given = files.map((file) => ({ file, ...read(file) }));
  const loaded = given.filter(({ isUnloaded }) => isUnloaded !== true);
  const all = loaded.length > 0 ? loaded : given;
  // The errors of parts that could not load their work, if others could.
  const faults = given.filter((part) => !all.includes(part)).flatMap((part) => part.results);
  const [first, ...others] = all;
  if (first === undefined) throw new UserError(EXIT.usage, "No file of results is named.");
  rejectOtherSimulations(loaded);
  for (const { file, whole, parts } of others) {
    if (whole !== first.whole || parts !== first.parts) {
      const why = `${file} and ${first.file} are not parts of the same whole`;
      throw mismatch(all, `${why}: their specs, their --grep or their number of parts differ.`);
    }
  }
  const [one, ...more] = all.filter(({ sources }) => sources !== undefined);
  const changed = more.find(({ sources }) => sources !== one?.sources);
  if (changed !== undefined) {
    const why = `${changed.file} and ${one?.file} are of different sources`;
    throw mismatch(all, `${why}: run one of these parts again.`);
  }
  const results = withoutRepeats(all.flatMap((part) => part.results)).filter(
    ({ index }) => index >= 0 && index < first.size,
  );
  for (const { report } of [...results, ...faults]) console.report(report);
  for (const whole of joinTables(results.flatMap((result) => result.table ?? []))) {
    console.report("");
    reportMatrix(console, whole);
  }
  for (const text of [...mixedFlags(loaded), ...mixedTimeLimits(loaded), ...staleParts(all)])
    console.note(`quorate-check: warning: ${text}`);
  const codes = results.map((result) => result.exitCode);
  const outcomes = results.flatMap((result) => result.outcome ?? []);
  const cases = [...withMissing(outcomes, first.size), ...faults.flatMap((fault) => fault.outcome ?? [])];
  if (junit !== undefined) writeJunit(junit, cases, first.grep);
  const code = gravest([...codes, ...faults.map((fault) => fault.exitCode)]);
  const { green, red, yellow } = console.colors;
  const good = codes.filter((code) => code === EXIT.ok).length;
  const most = all.reduce((longest, { seconds }) => Math.max(longest, seconds), 0);
  if (codes.length < first.size) {
    const found = new Set(all.map(({ part }) => part));
    // Further parts have no work.
    const due = Math.min(first.parts, first.size);
    const missing = Array.from({ length: due }, (_, index) => index + 1).filter((part) => !found.has(part));
    const why = missing.length === 0 ? "a part was stopped before its end" : `without part ${missing.join(", ")}`;
    console.report(yellow(`\nIncomplete, ${why}: ${codes.length} of ${first.size} results, ${good} as expected.`));
    return gravest([code, EXIT.incomplete]);
  }
  const machines = new Set(all.map(({ part }) => part)).size;
  const effort = `in ${most} s on ${machines} machine${machines === 1 ? "" : "s"}`;
  if (first.simulation !== undefined) {
    console.report(`\n${joinedSimulationText(console, results, first.simulation.runs, code, effort)}`);
    return code;
  }
  const otherwise = code === EXIT.incomplete ? yellow("Not all searches have ended") : red("Not all hold");
  const verdict = code === EXIT.ok ? green("All hold") : otherwise;
  console.report(`\n${verdict}: ${good} of ${first.size} came out as expected, ${effort}.`);
  if (first.grep !== undefined) console.report(selectionText(first.grep));
  return code;
}

/** Warnings of results that may be left from an earlier run. They are not refused, since old results may be merged on purpose. */
function staleParts(parts: readonly (ShardResults & { readonly file: string })[]): readonly string[] {
  const unhashed = parts.filter(({ sources }) => sources === undefined);
  const warnings =
    unhashed.length === parts.length
      ? []
      : unhashed.map(({ file }) => `${file} has no hash of its sources, so they may differ from those of the others.`);
  const changes = parts.flatMap(({ files }) => (files === undefined ? [] : [changedFile(files)]));
  // The parts have the same code, so it is enough if one is current.
  if (changes.length === 0 || changes.includes(null)) return warnings;
  return [...warnings, `${changes[0]} has changed since these results were made. Run the parts again.`];
}

/** The error for parts that don't fit together. A spec that only some could load changes their work and their sources. */
function mismatch(parts: readonly (ShardResults & { readonly file: string })[], otherwise: string): UserError {
  const lines = parts.flatMap(({ file, loadErrors = {} }) =>
    Object.entries(loadErrors)
      .filter(([spec]) => parts.some((other) => other.loadErrors?.[spec] === undefined))
      .map(([spec, message]) => `\n  ${spec} in ${file}: ${message}`),
  );
  const why = "The parts can't be joined, since some could not load a spec. Fix that, and run them again.";
  return new UserError(EXIT.load, lines.length === 0 ? otherwise : why + lines.join(""));
}

/** A warning for each flag that only some parts had. That is allowed: a part may be run again to see more. */
function mixedFlags(parts: readonly (ShardResults & { readonly file: string })[]): readonly string[] {
  return [...new Set(parts.flatMap(({ flags = [] }) => flags))].flatMap((flag) => {
    const without = parts.filter(({ flags }) => flags?.includes(flag) === false).map(({ file }) => file);
    return without.length === 0
      ? []
      : [`only some parts had --${flag}. With it, more may fail in ${without.join(", ")}.`];
  });
}

/** One result for each piece of work, in their order. A part that was run again has left several. */
function withoutRepeats(all: readonly WorkResult[]): readonly WorkResult[] {
  const kept = new Map<number, WorkResult>();
  for (const result of all) {
    const other = kept.get(result.index);
    if (other === undefined || replaces(result.exitCode, other.exitCode)) kept.set(result.index, result);
  }
  return [...kept.values()].sort((a, b) => a.index - b.index);
}

/** The graver result counts, except that an incomplete one yields to each that is finished. */
function replaces(code: ExitCode, other: ExitCode): boolean {
  return other === EXIT.incomplete || (code !== EXIT.incomplete && gravest([code, other]) === code);
}

function hasResults(file: string): boolean {
  try {
    // Reading a pipe or a terminal would wait.
    return statSync(file).isFile() && readJsonText(file).startsWith(`{"format":"${FORMAT}"`);
  } catch {
    return false;
  }
}

function read(file: string): ShardResults {
  try {
    return schema.parse(JSON.parse(readJsonText(file)));
  } catch (error) {
    const reason = error instanceof Error && !(error instanceof z.ZodError) ? ` (${error.message})` : "";
    throw new UserError(
      EXIT.load,
      `${file} has no results of quorate-check${reason}. Name files that --results has saved.`,
    );
  }
}
