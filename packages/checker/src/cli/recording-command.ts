/** `quorate-check recording` checks the logs of running nodes: each step against core, and the properties. */

import { findRoot } from "../catalog/catalog.ts";
import { findRecordingSpec } from "../catalog/recording-specs.ts";
import { checkRecordings } from "../recording/check.ts";
import type { RecordingResult } from "../recording/check.ts";
import { RecordingError } from "../recording/deviation.ts";
import { missingParts, nodeFiles } from "../recording/files.ts";
import { count, openConsole } from "../report/console.ts";
import type { Console } from "../report/console.ts";
import { printJson } from "../report/stdout.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { diagramOf } from "../diagram/from-trace.ts";
import type { Diagram } from "../diagram/diagram.ts";
import { RecentEvents } from "../recording/recent-events.ts";
import { pictureLines, savePicture } from "./pictures.ts";
import type { PictureOptions } from "./pictures.ts";
import { interruption } from "./interruption.ts";

export interface RecordingOptions extends PictureOptions {
  readonly specs?: string;
  readonly json?: true;
}

export async function recordingCommand(words: readonly string[], options: RecordingOptions): Promise<ExitCode> {
  const console = openConsole(options.json === true);
  try {
    const nodes = nodeFiles(words);
    for (const sentence of missingParts(nodes)) console.note(`quorate-check: warning: ${sentence}`);
    const protocol = nodes[0]?.files[0]?.header.protocol ?? "";
    const spec = await findRecordingSpec(options.specs ?? findRoot("."), protocol);
    const signal = interruption();
    const onProgress: Parameters<typeof checkRecordings>[2] = ({ steps, messages, seconds }) => {
      const rate = Math.round(steps / Math.max(seconds, 0.001));
      console.progressLine(`${count(steps)} steps, ${count(messages)} messages, ${count(rate)} steps/s`);
    };
    const hasPicture = [options.html, options.svg, options.mermaid].some((file) => file !== undefined);
    const recent = hasPicture ? new RecentEvents() : undefined;
    const result = await checkRecordings(nodes, spec, onProgress, signal, recent);
    console.clearProgress();
    report(console, protocol, result);
    const pictures = recent === undefined ? {} : await saveRecent(console, protocol, recent, result, options);
    for (const line of pictureLines(pictures)) console.report(`  ${line}`);
    if (options.json === true) printJson(recordingJson(protocol, result, pictures));
    return exitCodeOf(result);
  } catch (error) {
    console.clearProgress();
    if (error instanceof RecordingError) throw new UserError(EXIT.load, error.message);
    throw error;
  }
}

/** Saves a drawing of the last events, up to the error if there is one. */
async function saveRecent(
  console: Console,
  protocol: string,
  recent: RecentEvents,
  { deviation }: RecordingResult,
  options: PictureOptions,
): Promise<PictureOptions> {
  const isOfState = deviation?.kind === "property";
  const { trace, places } = recent.trace(isOfState);
  const claim = deviation && {
    property: deviation.rule,
    sentence: deviation.message,
    code: null,
    label: isOfState ? `${deviation.rule} does not hold here` : null,
  };
  const draw = async (): Promise<Diagram> => {
    const diagram = diagramOf(trace, claim);
    const steps = diagram.steps.map((step, at) => {
      const place = places[at] ?? null;
      return place === null ? step : { ...step, title: `${step.title}\n${place.file} line ${place.line}` };
    });
    return { ...diagram, steps };
  };
  return await savePicture(
    console,
    { steps: trace.length, title: `The last events of recorded nodes of ${protocol}`, draw },
    options,
  );
}

function exitCodeOf({ verdict, deviation }: RecordingResult): ExitCode {
  switch (verdict) {
    case "holds":
      return EXIT.ok;
    case "incomplete":
    case "interrupted":
      return EXIT.incomplete;
    case "violated":
      // As for a saved recording that no longer fits the code: the nodes ran different code.
      return deviation?.kind === "code" ? EXIT.expectation : EXIT.safety;
  }
}

const NODES_MISSING = "There are no errors in these recordings; those of other nodes are missing or empty.";
const OTHER_VERSION = "If the nodes ran another version, check their recordings with that one: its steps may differ.";
const NO_MESSAGE_FOUND =
  "Incomplete: no message between these nodes is in its sender's recording. Name all files of one run.";

function report(console: Console, protocol: string, result: RecordingResult): void {
  const { colors } = console;
  const { deviation, nodes, notes, properties } = result;
  const steps = nodes.reduce((sum, node) => sum + node.steps, 0);
  const lives = nodes.reduce((sum, node) => sum + node.lives, 0);
  console.report(
    colors.bold(
      `${protocol}: ${count(nodes.length)} nodes, ${count(lives)} lives, ${count(steps)} steps, ` +
        `${count(notes.messages)} messages, ${count(Math.round(steps / Math.max(result.seconds, 0.001)))} steps/s`,
    ),
  );
  for (const line of noteLines(result)) console.report(`  ${line}`);
  if (deviation !== null) {
    console.report(colors.red(`  ${deviation.rule}: ${deviation.message}`));
    if (deviation.kind === "code") console.report(`  ${OTHER_VERSION}`);
    return;
  }
  console.report(`  held: ${properties.join(", ")}`);
  switch (result.verdict) {
    case "holds":
      if (steps === 0) console.report(colors.yellow("  There are no errors, but no node has taken a step."));
      else console.report(colors.green(`  ${successText(result)}`));
      break;
    case "incomplete":
      console.report(colors.yellow(`  ${notes.fromUnknown > 0 ? NODES_MISSING : NO_MESSAGE_FOUND}`));
      break;
    case "interrupted":
      console.report(colors.yellow("  Stopped; no errors so far."));
      break;
    case "violated":
      break;
  }
}

/** The last sentence of a check without errors. It claims only what was checked. */
function successText({ notes, properties, skipped }: RecordingResult): string {
  const share = (checked: number, unchecked: number): string =>
    unchecked === 0 ? "all" : `${count(checked)} of ${count(checked + unchecked)}`;
  const excused = notes.sentAfterTear + notes.sentBefore;
  const messages =
    notes.messages === 0 ? "no message arrived" : `${share(notes.messages - excused, excused)} messages were sent`;
  const rest = excused + skipped.length === 0 ? "" : " The rest could not be checked.";
  return `All steps match core, ${messages}, and ${share(properties.length, skipped.length)} properties hold.${rest}`;
}

/** Counts what could not be checked. */
function noteLines({ nodes, notes, skipped }: RecordingResult): readonly string[] {
  const sum = (of: (node: RecordingResult["nodes"][number]) => number): number => {
    return nodes.reduce((total, node) => total + of(node), 0);
  };
  const partial = nodes.filter(({ isPartial }) => isPartial).map(({ node }) => node);
  const lines: readonly (readonly [number, string])[] = [
    [sum(({ torn }) => torn), "lives whose log ends early"],
    [notes.sentAfterTear, "messages sent after the log's torn end"],
    [sum(({ begunAfterTear }) => begunAfterTear), "lives that begin with a disk from after the log's torn end"],
    [notes.fromUnknown, "messages from nodes whose logs are not here"],
    [notes.sentBefore, "messages sent before the sender's log begins"],
    [sum(({ unseen }) => unseen), "effects of steps from before the log begins"],
  ];
  return [
    ...lines.filter(([number]) => number > 0).map(([number, what]) => `${what}: ${count(number)}`),
    ...(partial.length === 0 ? [] : [`nodes whose log begins after their start: ${partial.join(", ")}`]),
    ...(skipped.length === 0 ? [] : [`not checked, since the logs are incomplete: ${skipped.join(", ")}`]),
  ];
}

function recordingJson(protocol: string, result: RecordingResult, pictures: PictureOptions): string {
  const { deviation, verdict, properties, skipped, nodes, notes, seconds } = result;
  const found =
    deviation === null
      ? null
      : { kind: deviation.kind, rule: deviation.rule, ...deviation.place, reason: deviation.reason };
  return JSON.stringify({
    protocol,
    verdict,
    deviation: found,
    properties,
    skipped,
    nodes,
    notes,
    seconds,
    ...pictures,
  });
}
