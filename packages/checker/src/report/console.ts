/** Prints results to standard output, and everything else to standard error. */

import { stderr, stdout } from "node:process";
import { createColors } from "picocolors";
import type { Progress } from "../run.ts";
import { pileText } from "./pile.ts";

/** Without a terminal: the time before the first line of progress, and between two lines. */
const LINE_INTERVAL_MS = 10_000;
/** On a terminal: how often the live line is redrawn. */
const LIVE_INTERVAL_MS = 200;

export interface Console {
  /** Prints a line of the report. */
  report(line: string): void;
  /** Prints a line that is not a result. */
  note(line: string): void;
  readonly colors: ReturnType<typeof createColors>;
  /** Shows the progress of the run named `title`. */
  progress(title: string, progress: Progress): void;
  /** Shows a line of progress, unless one was shown just before. */
  progressLine(line: string): void;
  /** Removes the live line. */
  clearProgress(): void;
}

/** A line that does not wrap. A terminal without a window, as under `script`, has 0 columns. */
export function fitted(line: string, columns: number): string {
  return columns > 0 ? line.slice(0, columns - 1) : line;
}

/** @param machine whether a program reads standard output, so that reports go to standard error too */
export function openConsole(machine: boolean): Console {
  const reports = machine ? stderr : stdout;
  const colors = createColors(reports.isTTY && process.env["NO_COLOR"] === undefined);
  const live = stderr.isTTY;
  let drawn = performance.now();
  let isDrawn = false;
  /** The runs with a warning already. */
  const warned = new Set<string>();
  const clearProgress = (): void => {
    if (isDrawn) stderr.write("\r\u001b[K");
    isDrawn = false;
  };
  const progressLine = (line: string): void => {
    const now = performance.now();
    if (now - drawn < (live ? LIVE_INTERVAL_MS : LINE_INTERVAL_MS)) return;
    drawn = now;
    stderr.write(live ? `\r\u001b[K${fitted(line, stderr.columns)}` : `${line}\n`);
    isDrawn = live;
  };
  return {
    report: (line) => {
      clearProgress();
      reports.write(`${line}\n`);
    },
    note: (line) => {
      clearProgress();
      stderr.write(`${line}\n`);
    },
    colors,
    progress: (title, progress) => {
      if (progress.pile !== undefined && !warned.has(title)) {
        warned.add(title);
        clearProgress();
        stderr.write(`${title}  ${pileText(progress.pile)}\n`);
      }
      progressLine(`${title}  ${progressText(progress)}`);
    },
    progressLine,
    clearProgress,
  };
}

/** The lines of a report, without colours. */
export function collected(report: (console: Console) => void): readonly string[] {
  const lines: string[] = [];
  const ignore = (): void => {};
  report({
    report: (line) => void lines.push(line),
    note: ignore,
    colors: createColors(false),
    progress: ignore,
    progressLine: ignore,
    clearProgress: ignore,
  });
  return lines;
}

function progressText({ generated, distinct, queued, depth, seconds, notSaved }: Progress): string {
  const rate = Math.round(generated / Math.max(seconds, 0.001));
  const warning = notSaved === undefined ? "" : `; the checkpoint can't be saved: ${notSaved}`;
  return `${count(generated)} generated, ${count(distinct)} distinct, ${count(queued)} queued, depth ${depth}, ${count(rate)}/s, ${seconds.toFixed(0)} s${warning}`;
}

/** An integer with separators between the thousands. */
export function count(value: number): string {
  // The first call of `toLocaleString` takes longer than the search of a small model.
  return Number.isSafeInteger(value)
    ? String(value).replaceAll(/\B(?=(\d{3})+$)/g, ",")
    : value.toLocaleString("en-US");
}
