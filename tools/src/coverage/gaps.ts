/** The code that has never run, from V8's counts. */

import type { Profiler } from "node:inspector";

/** A function, a branch or an operand that has never run. */
export interface Gap {
  /** From 1 on. */
  readonly line: number;
  /** Its code, as one line. */
  readonly text: string;
  /** Whether it only ignores an input, refuses it, throws or gives a default. */
  readonly isMinor: boolean;
}

const MINOR = [
  /^(case [^:]+: ?)+$/,
  /^(case [^:]+: )*(\{ )?(return|[?:]) (unchanged\(\w+\)|refuse\([^;]*\)|false);?( \})?$/,
  /^(\{ )?throw /,
  /^\?[?.]/,
];

/** @param source with each token at the place that it had for V8 */
export function gapsIn(source: string, functions: readonly Profiler.FunctionCoverage[]): readonly Gap[] {
  const ranges = functions.flatMap((counted) => counted.ranges).filter(({ count }) => count === 0);
  ranges.sort((a, b) => a.startOffset - b.startOffset || b.endOffset - a.endOffset);
  const gaps: Gap[] = [];
  let end = 0;
  for (const { startOffset, endOffset } of ranges) {
    if (endOffset <= end) continue;
    end = endOffset;
    const code = source.slice(startOffset, endOffset);
    // V8 also counts the empty place after a `switch` in which all cases return.
    const first = code.search(/[^\s};]/);
    if (first < 0) continue;
    const text = code.slice(first).replaceAll(/\s+/g, " ").trim();
    const line = source.slice(0, startOffset + first).split("\n").length;
    gaps.push({ line, text, isMinor: MINOR.some((pattern) => pattern.test(text)) });
  }
  return gaps;
}
