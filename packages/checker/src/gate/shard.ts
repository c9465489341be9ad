/**
 * Divides models, mutants and random runs among machines. Each machine does one part and saves its results, and
 * `quorate-check merge` joins them.
 */

import { createHash } from "node:crypto";
import { existsSync, writeFileSync } from "node:fs";
import { dirname, relative } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { errorText } from "@quorate/core/words";
import { InvalidArgumentError } from "commander";
import { readSources } from "../catalog/sources.ts";
import type { Sources } from "../catalog/sources.ts";
import { openConsole } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import type { Table } from "../report/matrix.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import type { Diagram } from "../diagram/diagram.ts";
import { annotationOf, appendSummary, isGitHub, warningAnnotationOf } from "../ci/github.ts";
import { writeJunit } from "../ci/junit.ts";
import { isGood, withMissing } from "../ci/outcome.ts";
import type { Outcome } from "../ci/outcome.ts";
import { makeFolder } from "../folders.ts";
import type { SimulationSettings } from "../simulation/parts.ts";

/** One of several parts, counted from 1. */
export interface Shard {
  readonly part: number;
  readonly parts: number;
}

export interface ShardOptions {
  readonly shard?: Shard;
  readonly results?: string | undefined;
  /** A file for the results in JUnit's format. */
  readonly junit?: string | undefined;
  readonly continue?: true;
  readonly full?: true;
  readonly grep?: readonly RegExp[];
  readonly simulation?: SimulationSettings;
}

/** With these flags, a model may fail that passes without them. */
const STRICT_FLAGS = ["continue", "full"] as const;

/** A model, a mutant or a part of a simulation: its name, and roughly how long it takes, in transitions. */
export interface Work {
  readonly title: string;
  readonly cost: number;
  readonly spec: string;
  /** The model's name or the mutant's id, which traces are named by. */
  readonly model?: string;
  readonly mutant?: string;
  /** The spec's file. */
  readonly file: string;
  /** The file that says what has to come out, if it exists: the spec's manifest or its mutants. */
  readonly expectations?: string;
  /** The error, if it can't be loaded. Its sources can't be compared with those of other machines then. */
  readonly loadError?: string;
}

/** The result of one piece of work: its place among all, and what was reported of it. */
export interface WorkResult {
  readonly index: number;
  readonly exitCode: ExitCode;
  readonly report: string;
  /** For servers that run checks. Earlier versions did not save it. */
  readonly outcome?: Outcome;
  /** Its cell, if the model is part of a matrix. Earlier versions did not save it. */
  readonly table?: Table;
  /** The number of random runs that ended, if it is a part of a simulation. */
  readonly runs?: number;
  /** How many of them a constraint has ended, if any. */
  readonly constrainedRuns?: number;
}

/** The content of a file of results. */
export interface ShardResults extends Shard {
  readonly format: typeof FORMAT;
  /** Equal if the parts are of the same whole: a hash of all titles. */
  readonly whole: string;
  /** A hash of the specs, of their manifests and mutants, and of all that they import. Earlier versions did not save it. */
  readonly sources?: string;
  /** For `merge` to compare with its own folder. Earlier versions did not save them. */
  readonly files?: Sources["files"];
  /** Those of `STRICT_FLAGS` that the part had. Earlier versions did not save them. */
  readonly flags?: readonly string[];
  /** The patterns of `--grep`, if it had any. */
  readonly grep?: readonly string[];
  /** Set if it is a part of a simulation. */
  readonly simulation?: SimulationSettings;
  /** Set if the part could not load its work. Its only result is that error, and it says nothing about the whole. */
  readonly isUnloaded?: true;
  /** The errors of specs that this machine could not load, by their names, also if another part has to report them. */
  readonly loadErrors?: Readonly<Record<string, string>>;
  readonly size: number;
  readonly seconds: number;
  readonly results: readonly WorkResult[];
}

export const FORMAT = "quorate-check results 1";

/** The only work of a command that could not load its own. */
const LOADING: Work = { title: "all can be loaded", cost: 0, spec: "quorate-check", file: "." };

/** How one piece of work ended. */
export interface Verdict {
  readonly exitCode: ExitCode;
  /** Why it is not as expected; empty if it is. */
  readonly reason: string;
  readonly seconds: number;
  /** Sentences on runs that were not judged. */
  readonly notes?: readonly string[];
  readonly warnings?: readonly string[];
  /** The number of random runs that ended, and of those that a constraint has ended. */
  readonly runs?: number;
  readonly constrainedRuns?: number;
  /** Draws the counterexample, if it has one. */
  readonly draw?: (() => Promise<Diagram>) | null;
}

/** Reads `2/5`. */
export function readShard(text: string): Shard {
  const [, part, parts] = /^([1-9]\d*)\/([1-9]\d*)$/.exec(text) ?? [];
  if (part === undefined || parts === undefined || Number(part) > Number(parts)) {
    throw new InvalidArgumentError("It must be a part and the number of parts, from 1/5 to 5/5.");
  }
  if (!Number.isSafeInteger(Number(parts))) throw new InvalidArgumentError("There can't be so many parts.");
  return { part: Number(part), parts: Number(parts) };
}

/** The work of one part, by index. Parts take about the same time, and each machine divides in the same way. */
export function workOf(all: readonly Work[], { part, parts }: Shard): readonly number[] {
  // Further parts get no work.
  const loads = Array.from({ length: Math.min(parts, all.length) }, () => 0);
  const own: number[] = [];
  const largestFirst = [...all.keys()].sort((a, b) => (all[b]?.cost ?? 0) - (all[a]?.cost ?? 0) || a - b);
  for (const index of largestFirst) {
    const least = loads.reduce((best, load, at) => (load < (loads[best] ?? 0) ? at : best), 0);
    loads[least] = (loads[least] ?? 0) + (all[index]?.cost ?? 0);
    if (least === part - 1) own.push(index);
  }
  return own.sort((a, b) => a - b);
}

/** The hash by which `merge` tells results of different sources apart; null if there is none. */
async function sourcesOf(console: Console, all: readonly Work[], { shard }: ShardOptions): Promise<Sources | null> {
  const read = all.filter(({ loadError }) => loadError === undefined);
  const expectations = read.flatMap((work) => work.expectations ?? []).filter((file) => existsSync(file));
  const files = new Set([...read.map(({ file }) => file), ...expectations]);
  try {
    return await readSources([...files], "the results");
  } catch (error) {
    // Some specs run although they can't be bundled, and the results of a whole run are of use without others.
    if (shard !== undefined || !(error instanceof UserError)) throw error;
    console.note(`quorate-check: warning: merge won't notice if these sources change. ${error.message}`);
    return null;
  }
}

/**
 * Passes the exit code to `onCode` as the process exits, and again whenever a spec's listener may have changed it.
 *
 * @returns a function to call once the specs have added their listeners
 */
function watchExit(onCode: (code: number) => void): () => void {
  const listener = (): void => onCode(Number(process.exitCode ?? EXIT.ok));
  process.on("exit", () => {
    listener();
    // From now on, Node would exit without calling any listener.
    const exit = process.exit.bind(process);
    process.exit = (code) => {
      process.exitCode = code ?? process.exitCode;
      listener();
      return exit();
    };
  });
  return () => void process.on("exit", listener);
}

/** Does this machine's part of some work, and saves its results if there is a file for them. */
export class ShardRun {
  /** The run that this process has opened. */
  static #current: ShardRun | null = null;
  /** The indices of the work to do here. */
  readonly indices: readonly number[];
  /** Prints, and notes what is reported. */
  readonly console: Console;
  readonly #all: readonly Work[];
  readonly #shard: Shard;
  readonly #file: string | null;
  readonly #junit: string | null;
  readonly #sources: Sources | null;
  readonly #flags: readonly string[];
  readonly #grep: readonly string[];
  readonly #simulation: SimulationSettings | null;
  readonly #started = performance.now();
  readonly #results: WorkResult[] = [];
  /** Drawings of counterexamples by the titles of their work. */
  readonly #drawings = new Map<string, () => Promise<Diagram>>();
  #lines: string[] = [];

  static async open(console: Console, all: readonly Work[], options: ShardOptions): Promise<ShardRun> {
    const sources = options.results === undefined ? null : await sourcesOf(console, all, options);
    ShardRun.#current = new ShardRun(console, all, options, sources);
    return ShardRun.#current;
  }

  /**
   * Runs a command. If it can't load its work, or fails after good results, that is its result: otherwise files with good results
   * would hide the failure.
   */
  static async savingLoadError(options: ShardOptions, command: () => ExitCode | Promise<ExitCode>): Promise<ExitCode> {
    if (options.results === undefined && options.junit === undefined) return await command();
    /** The exit code that the command has returned or thrown. */
    let reported: ExitCode | null = null;
    const saveIfHidden = (code: number): void => {
      const run = ShardRun.#current;
      const seemsGood = run === null ? reported === null || reported === EXIT.ok : run.#outcomes.every(isGood);
      if (code !== EXIT.ok && seemsGood) ShardRun.#saveExit(options, code);
    };
    const listenLast = watchExit(saveIfHidden);
    try {
      reported = await command();
      return reported;
    } catch (error) {
      if (!(error instanceof UserError) || error.exitCode === EXIT.evaluation) throw error;
      reported = error.exitCode;
      // A command that is refused keeps the earlier files.
      if (error.exitCode !== EXIT.load) throw error;
      ShardRun.#saveError(options, error);
      return error.exitCode;
    } finally {
      listenLast();
    }
  }

  /** Saves the exit of this process as its only result. */
  static #saveExit(options: ShardOptions, exitCode: number): void {
    const code = exitCode === EXIT.evaluation || exitCode === EXIT.system ? exitCode : EXIT.load;
    const who = options.shard === undefined ? "The command" : `Part ${options.shard.part}`;
    const error = new UserError(code, `${who} exited with code ${exitCode} outside of a search. See its log.`);
    const faults = new Set<string>();
    // If one file can't be written, the other must still get the error.
    for (const without of [{}, { junit: undefined }, { results: undefined }]) {
      try {
        ShardRun.#saveError({ ...options, ...without }, error);
        break;
      } catch (fault) {
        faults.add(errorText(fault));
      }
    }
    for (const fault of faults) openConsole(false).note(`quorate-check: ${fault}`);
  }

  static #saveError(options: ShardOptions, error: UserError): void {
    ShardRun.#current = new ShardRun(openConsole(false), [LOADING], options, null);
    ShardRun.#current.fail(0, error);
  }

  private constructor(console: Console, all: readonly Work[], options: ShardOptions, sources: Sources | null) {
    const { shard = { part: 1, parts: 1 }, results, junit } = options;
    this.#all = all;
    this.#shard = shard;
    this.#file = results ?? null;
    this.#junit = junit ?? null;
    this.#sources = sources;
    this.#flags = STRICT_FLAGS.filter((flag) => options[flag] === true);
    this.#grep = options.grep?.map(({ source }) => source) ?? [];
    this.#simulation = options.simulation ?? null;
    this.indices = workOf(all, shard);
    this.console = { ...console, report: (line) => this.#report(console, line) };
    // Better now than after hours of work. Neither file loses its content if the other can't be written.
    this.#write("", "a");
    this.#saveJunit();
    this.#save();
  }

  /** The names of the part for a sentence about its work; empty if it is the whole. */
  get of(): string {
    const { part, parts } = this.#shard;
    return parts === 1 ? "" : `part ${part} of ${parts}`;
  }

  /** The work of all other parts. */
  get others(): readonly Work[] {
    const own = new Set(this.indices);
    return this.#all.filter((_, index) => !own.has(index));
  }

  /** Everything reported since the last call belongs to this piece of work. */
  end(
    index: number,
    { exitCode, reason, seconds, notes = [], warnings = [], runs, constrainedRuns = 0, draw = null }: Verdict,
    table?: Table,
  ): void {
    const { title, spec, file } = this.#all[index] as Work;
    const report = this.#lines.join("\n");
    this.#lines = [];
    const noted = { ...(notes.length === 0 ? {} : { notes }), ...(warnings.length === 0 ? {} : { warnings }) };
    const outcome = { spec, file: relative(".", file), title, exitCode, seconds, reason, report, ...noted };
    const more = { ...(table === undefined ? {} : { table }), ...(runs === undefined ? {} : { runs }) };
    this.#results.push({
      index,
      exitCode,
      report,
      outcome,
      ...more,
      ...(constrainedRuns === 0 ? {} : { constrainedRuns }),
    });
    if (exitCode !== EXIT.ok && isGitHub(process.env)) {
      this.console.note(annotationOf(outcome, process.env));
      if (draw !== null) this.#drawings.set(title, draw);
    }
    if (warnings.length > 0 && isGitHub(process.env)) this.console.note(warningAnnotationOf(outcome, process.env));
    // The process may be killed before its end.
    this.#saveJunit();
    this.#save();
  }

  /** Ends a piece of work that could not be done, and says why. */
  fail(index: number, { exitCode, message }: UserError, table?: Table): void {
    this.console.note(`quorate-check: ${message}`);
    this.#lines.push(`FAIL  ${message}`);
    this.end(index, { exitCode, reason: message, seconds: 0 }, table);
  }

  /** Tells servers that run checks about all that has ended. */
  async close(): Promise<void> {
    if (!isGitHub(process.env)) return;
    const drawn = [...this.#drawings].map(async ([title, draw]) => [title, await draw()] as const);
    appendSummary(this.#outcomes, new Map(await Promise.all(drawn)), process.env, this.#grep);
  }

  get #outcomes(): readonly Outcome[] {
    const ended = this.#results.flatMap(({ outcome }) => outcome ?? []);
    return withMissing(ended, this.indices.length);
  }

  #saveJunit(): void {
    if (this.#junit !== null) writeJunit(this.#junit, this.#outcomes, this.#grep);
  }

  #report(console: Console, line: string): void {
    console.report(line);
    this.#lines.push(stripVTControlCharacters(line));
  }

  #save(): void {
    if (this.#file === null) return;
    const titles = this.#all.map(({ title }) => title).join("\n");
    const errors = this.#all.flatMap(({ spec, loadError }) =>
      loadError === undefined ? [] : [[spec, loadError] as const],
    );
    const results: ShardResults = {
      format: FORMAT,
      ...this.#shard,
      whole: createHash("sha256").update(titles).digest("hex"),
      ...(this.#sources === null ? {} : { sources: this.#sources.hash, files: this.#sources.files }),
      ...(this.#all[0] === LOADING ? { isUnloaded: true } : {}),
      ...(errors.length === 0 ? {} : { loadErrors: Object.fromEntries(errors) }),
      flags: this.#flags,
      ...(this.#grep.length === 0 ? {} : { grep: this.#grep }),
      ...(this.#simulation === null ? {} : { simulation: this.#simulation }),
      size: this.#all.length,
      seconds: Math.round((performance.now() - this.#started) / 1000),
      results: this.#results,
    };
    this.#write(`${JSON.stringify(results)}\n`, "w");
  }

  #write(text: string, flag: "a" | "w"): void {
    if (this.#file === null) return;
    try {
      makeFolder(dirname(this.#file));
      writeFileSync(this.#file, text, { flag });
    } catch (error) {
      throw new UserError(
        EXIT.system,
        `The results can't be saved: ${errorText(error)}. Name another file with --results.`,
      );
    }
  }
}
