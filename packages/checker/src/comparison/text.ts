/** The comparison as text. */

import type { createColors } from "picocolors";
import { largest } from "../extremes.ts";
import type { Outcome } from "./play.ts";
import { TIMEOUTS } from "./scenarios.ts";
import type { Scenario } from "./scenarios.ts";
import { HEARTBEAT } from "./timed-cluster.ts";

export type TextOptions = { readonly width: number; readonly colors: ReturnType<typeof createColors> };

const COLUMNS = ["delivered", "everywhere", "messages", "flushes"] as const;

/** The meaning of the numbers. */
export function introduction({ width }: TextOptions): readonly string[] {
  const waits = [...TIMEOUTS].map(([node, time]) => `${node} after ${time}`).join(", ");
  return [
    ...wrapped(
      "Three nodes, a, b and c. Times are in message delays, and a disk takes no time. A leader sends heartbeats every " +
        `${HEARTBEAT}. Without a leader, a node or an operator acts there after some time: ${waits}.`,
      width,
    ),
    "",
    "delivered   when the first node had delivered the command",
    "everywhere  when all running nodes had delivered it",
    "messages    between nodes, until the cluster was at rest again",
    "flushes     writes to disks, until then",
  ];
}

/** A scenario, with a row for each protocol, and below it what happened there. */
export function scenarioText(
  { name, about }: Scenario,
  outcomes: readonly Outcome[],
  options: TextOptions,
): readonly string[] {
  const { colors, width } = options;
  const first = Math.max(largest(outcomes.map(({ protocol }) => protocol.length)), "protocol".length);
  const row = (cells: readonly string[]): string => {
    return cells
      .map((cell, at) => (at === 0 ? cell.padEnd(first) : cell.padStart(COLUMNS[at - 1]?.length ?? 0)))
      .join("  ");
  };
  return [
    colors.bold(name[0]?.toUpperCase() + name.slice(1)),
    ...wrapped(about, width),
    "",
    colors.dim(row(["protocol", ...COLUMNS])),
    ...outcomes.flatMap((outcome) => [
      row([
        outcome.protocol,
        timeText(outcome.delivered),
        timeText(outcome.everywhere),
        String(outcome.messages),
        String(outcome.flushes),
      ]),
      ...happeningLines(outcome, width).map((line) => colors.dim(line)),
    ]),
  ];
}

function timeText(time: number | null): string {
  return time === null ? "never" : String(time);
}

/** A line for each time at which something happened. */
function happeningLines({ happenings }: Outcome, width: number): readonly string[] {
  const times = [...new Set(happenings.map(({ at }) => at))];
  return times.flatMap((time) => {
    const what = happenings.filter(({ at }) => at === time).map(({ says }) => says);
    const margin = " ".repeat(MARGIN);
    return wrapped(what.join("; "), width - MARGIN).map((line, at) => {
      return `${at === 0 ? `${time}  `.padStart(MARGIN) : margin}${line}`;
    });
  });
}

/** Room for the times. */
const MARGIN = 8;

/** Lines of at most `width` characters, broken between words. */
function wrapped(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of text.split(" ")) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}
