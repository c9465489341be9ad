/** The results of a run. */

import { CLIENTS } from "./clients/index.ts";
import type { ClientName, Counts } from "./clients/index.ts";
import type { Violation } from "./judges.ts";
import type { Fault, FaultName } from "./schedule.ts";

export type Report = {
  readonly seed: number;
  /** The faults in order. */
  readonly faults: readonly Fault[];
  /** The kinds of faults that were to happen, and did not. */
  readonly missed: readonly FaultName[];
  readonly rounds: number;
  /** How often an operator has replaced a lost leader. */
  readonly replaced: number;
  readonly clients: readonly (Counts & { readonly name: ClientName })[];
  /** The number of events that watchers have seen. */
  readonly watched: number;
  /** The summary of `quorate-check recording` for the members' recordings. */
  readonly recording: string;
  /** Registers whose histories were too hard to check. */
  readonly unknown: readonly string[];
  readonly violations: readonly Violation[];
};

/** A history that is too hard to check is probably wrong, since an order that exists is found quickly. */
export function hasPassed({ violations, unknown }: Report): boolean {
  return violations.length === 0 && unknown.length === 0;
}

/** Prints what a run has found and done, the most important last. */
export function printReport(report: Report, print: (line: string) => void): void {
  print(`Faults: ${report.faults.length}`);
  for (const [name, count] of countsOf(report.faults.map(({ type }) => type))) print(`  ${name.padEnd(14)}${count}`);
  if (report.missed.length > 0)
    print(`  There was no time for ${report.missed.join(", ")}: give the run more --seconds.`);
  if (report.replaced > 0) print(`An operator has replaced the leader ${report.replaced} times.`);
  print("Clients, with the number of answered and unanswered requests");
  for (const { name, answered, unanswered } of report.clients) {
    print(`  ${name.padEnd(14)}${`${answered}`.padStart(7)}${`${unanswered}`.padStart(7)}  ${CLIENTS[name].about}`);
  }
  print(`Watchers at each member have seen ${report.watched} events.`);
  print(`Recordings of the members: ${report.recording}`);
  if (report.unknown.length > 0) print(`Too hard to check, so perhaps wrong: ${report.unknown.join(", ")}`);
  if (report.violations.length === 0) {
    print(`${hasPassed(report) ? "Nothing is wrong" : "Not everything was checked"}. Seed ${report.seed}`);
    return;
  }
  print(`${report.violations.length} violations. The same faults again: --seed ${report.seed}`);
  for (const { of, text } of report.violations) print(`  ${of}: ${text}`);
}

function countsOf(names: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const name of [...names].sort()) counts.set(name, (counts.get(name) ?? 0) + 1);
  return counts;
}
