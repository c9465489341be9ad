/** `quorate-check replay` runs a saved counterexample again with today's code. */

import { existsSync } from "node:fs";
import type { Cluster } from "../cluster/cluster.ts";
import { AFTER_PREFIX, hasPrefix } from "../cluster/prefix.ts";
import { claimOf } from "../diagram/claim.ts";
import type { Diagram } from "../diagram/diagram.ts";
import { diagramOf } from "../diagram/from-trace.ts";
import type { Claim } from "../diagram/from-trace.ts";
import type { Model } from "../model/model.ts";
import { explainManifestError } from "../catalog/explain.ts";
import { selectIn } from "../catalog/catalog.ts";
import type { SpecFiles } from "../catalog/catalog.ts";
import { loadMutants, loadSpec } from "../catalog/load.ts";
import { setting } from "../catalog/settings.ts";
import { compileModules } from "../mutants/compile.ts";
import { Linker } from "../mutants/linker.ts";
import { loadMutantSpec } from "../mutants/load-mutant.ts";
import { misfitText } from "../refinement/text.ts";
import { reportSteps, reportTrace } from "../report/text.ts";
import { boundOf, onlyWithin, unjudgedNotes } from "../report/unjudged.ts";
import { isAboutRuns, levelsTo, PROPERTY_KINDS } from "../properties.ts";
import { open } from "../run.ts";
import type { Progress, PropertyResult, RunResult } from "../run.ts";
import type { ParameterValues, Spec } from "../spec.ts";
import { fromItf } from "../trace/itf.ts";
import type { TraceOrigin } from "../trace/itf.ts";
import { unjudgedEndText } from "../trace/later-end.ts";
import { replayInTime } from "../trace/timed-replay.ts";
import type { Trace } from "../trace/trace.ts";
import { openConsole } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { emitTest } from "./emit-test.ts";
import { interruption } from "./interruption.ts";
import { searchForOne } from "../one-property.ts";
import { asUserErrors, buildSpec, runSpec } from "../run-spec.ts";
import { afterUncaught } from "../uncaught.ts";
import { pictureLines, savePicture, savePictures } from "./pictures.ts";
import type { PictureOptions } from "./pictures.ts";
import { reportSaved, specNamedIn } from "./traces.ts";
import { readJsonText } from "../json-file.ts";

export interface ReplayOptions extends PictureOptions {
  readonly specs?: string;
  /** The file for a test, or `true` for one beside the spec. */
  readonly emitTest?: string | true;
}

export async function replayCommand(file: string, options: ReplayOptions): Promise<ExitCode> {
  const console = openConsole(false);
  const { origin: saved, trace, loop } = readTrace(file);
  const origin = { ...saved, spec: specNamedIn(file, saved.spec) };
  const files = filesOf(console, origin, options.specs);
  if (options.emitTest !== undefined) {
    const test = options.emitTest === true ? null : options.emitTest;
    if ((options.html ?? options.svg ?? options.mermaid) !== undefined) {
      console.note("quorate-check: warning: there is no picture, since --emit-test runs nothing.");
    }
    return emitTest(console, origin, trace, files.specFile, test);
  }
  const spec = await loadOrigin(origin, files);
  const { parameters } = setting(spec, null, origin.spec, origin.parameters);
  const subject = buildSpec(origin.spec, spec, parameters);
  const result = asUserErrors(origin.spec, () => replayInTime(open(subject), trace, origin));
  if (subject.kind === "cluster" && hasPrefix(subject.options)) console.report(`${AFTER_PREFIX}\n`);
  if (result.trace.length > 0) reportSteps(console, result.trace);
  if (result.verdict !== "diverged") {
    const how = {
      ...(loop === undefined ? {} : { ending: { since: 0, loop } }),
      ...(result.verdict === "violated" && result.misfit !== undefined ? { misfit: result.misfit } : {}),
    };
    const draw = async (): Promise<Diagram> =>
      diagramOf(result.trace, result.verdict === "violated" ? await claimIn(subject, origin, result.trace, how) : null);
    const files = await savePicture(console, { steps: result.trace.length, title: origin.spec, draw }, options);
    for (const line of pictureLines(files)) console.report(line);
  }
  const whose = `${origin.spec}${origin.mutant === undefined ? "" : ` with mutant ${origin.mutant}`}`;
  const place = placeIn(result.trace.length, trace.length);
  switch (result.verdict) {
    case "violated":
      if (result.misfit !== undefined) console.report(`${misfitText(result.misfit)}\n`);
      console.report(
        console.colors.red(
          `${origin.property} of ${whose} still breaks ${isAboutRuns(origin.kind) ? "in this run" : place}.`,
        ),
      );
      return origin.kind === "deadlock" ? EXIT.deadlock : EXIT.safety;
    case "holds":
      // A run that has ended may now go on, and still never meet the goal.
      if (origin.kind === "eventually" || origin.kind === "leadsTo") {
        console.report(`No fair run in the states of this trace breaks ${origin.property} of ${whose} today.`);
        return await searchAgain(console, spec, parameters, origin, trace.length, options);
      }
      console.report(
        result.isEndUnjudged === true
          ? console.colors.yellow(`Not judged: ${unjudgedEndText(origin.property)}`)
          : console.colors.green(`${origin.property} of ${whose} holds at the end of this trace today.`),
      );
      return EXIT.ok;
    case "diverged":
      console.report(console.colors.yellow(`This trace no longer fits ${whose}: ${result.reason}`));
      return result.isClaimed
        ? await searchAgain(console, spec, parameters, origin, trace.length, options)
        : EXIT.expectation;
  }
}

function placeIn(states: number, saved: number): string {
  if (states === saved) return "at the end of this trace";
  return states < saved
    ? `after ${states} of the ${saved} saved states`
    : `in state ${states}, since the run now goes on after the saved ones`;
}

/**
 * Searches for the bug if the code no longer follows its trace. Either the bug was fixed, or another edit changed the steps.
 * Traces are shortest, so a search to the trace's length shows which; for a property of runs, only the whole search does.
 */
async function searchAgain(
  console: Console,
  spec: Spec,
  parameters: ParameterValues,
  { property, kind, spec: name }: TraceOrigin,
  length: number,
  options: ReplayOptions,
): Promise<ExitCode> {
  const onProgress = (progress: Progress): void => console.progress(name, progress);
  const limits = isAboutRuns(kind) ? {} : { depthMax: levelsTo(length, kind) };
  const result = await searchForOne(spec, property, (only) =>
    afterUncaught(runSpec(name, only, parameters, limits, { onProgress, signal: interruption() })),
  );
  console.clearProgress();
  reportTrace(console, result);
  const drawing = { title: name, subject: () => buildSpec(name, spec, parameters), options };
  reportSaved(console, new Map(), await savePictures(console, result, new Map(), drawing));
  if (result.failure !== null) return EXIT.evaluation;
  const traces = isAboutRuns(kind) ? "runs" : `traces of up to ${length} states`;
  if (result.verdict === "violated") {
    const isBroken = result.properties.some((own) => own.name === property && own.verdict === "violated");
    const what = isBroken ? "still breaks, by this other trace" : "is not tested today, so it is not known to hold";
    console.report(console.colors.red(`${property} ${what}.`));
    return EXIT.expectation;
  }
  if (result.limit !== null && result.limit !== "max-depth") {
    console.report(
      console.colors.yellow(`Incomplete: the search through all ${traces} was stopped (${result.limit}).`),
    );
    if (result.fullHeap !== undefined) console.report(console.colors.yellow(result.fullHeap));
    return EXIT.incomplete;
  }
  reportHolding(console, property, traces, result);
  return EXIT.ok;
}

/** Prints that the search has not found the bug. @param traces what it has looked at, in words */
export function reportHolding(console: Console, property: string, traces: string, result: RunResult): void {
  const notes = unjudgedNotes(result);
  const holds = `${property} holds today in all ${traces}${notes.length === 0 ? "" : " that were judged"}`;
  const bound = boundOf(result);
  const { green, yellow } = console.colors;
  console.report(bound === null ? green(`${holds}.`) : yellow(`${holds}, but ${onlyWithin(bound)}`));
  for (const note of notes) console.report(note);
}

/** The property as the drawing shows it. A saved trace does not tell from which state on a goal is not met. */
async function claimIn(
  subject: Cluster | Model,
  { property: name, kind: word }: TraceOrigin,
  trace: Trace,
  how: Pick<PropertyResult, "ending" | "misfit">,
): Promise<Claim | null> {
  const kind = PROPERTY_KINDS.find((known) => known === word);
  if (kind === undefined) return null;
  const sentence = kind === "leadsTo" ? `Property ${name} does not hold in this run.` : undefined;
  return await claimOf(subject, { name, kind, verdict: "violated", trace, ...how }, sentence);
}

function readTrace(file: string): ReturnType<typeof fromItf> {
  if (!existsSync(file)) throw new UserError(EXIT.load, `There is no file ${file}.`);
  try {
    return fromItf(JSON.parse(readJsonText(file)));
  } catch (error) {
    throw new UserError(EXIT.load, `${file} is not a saved counterexample: ${explainManifestError(error)}`);
  }
}

function filesOf(console: Console, { spec }: TraceOrigin, specs: string | undefined): SpecFiles {
  const found = selectIn(specs, spec).map(({ files }) => files);
  const [first] = found;
  if (first !== undefined && found.length === 1) {
    if (first.name !== spec)
      console.note(`quorate-check: warning: ${spec} is now a folder, so its only spec ${first.name} is used.`);
    return first;
  }
  const names = found.map(({ name }) => name).join(", ");
  throw new UserError(
    EXIT.load,
    `${spec} is now a folder of several specs (${names}). In the trace's file, change "spec" to the one that is meant.`,
  );
}

/** The spec of a trace, with the trace's mutant applied if it names one. */
async function loadOrigin({ spec, mutant }: TraceOrigin, files: SpecFiles): Promise<Spec> {
  if (mutant === undefined) return loadSpec(files);
  const found = (await loadMutants(files)).find(({ id }) => id === mutant);
  if (found === undefined) throw new UserError(EXIT.load, `${spec} has no mutant ${mutant} any more.`);
  // In the same way as for the search that has found the trace.
  const modules = await compileModules([files.specFile]);
  return loadMutantSpec(files, found, modules === null ? null : new Linker(modules));
}
