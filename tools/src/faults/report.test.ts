import { expect, test } from "vitest";
import { printReport } from "./report.ts";
import type { Report } from "./report.ts";

const complete: Report = {
  seed: 1,
  faults: [],
  missed: [],
  rounds: 1,
  replaced: 0,
  clients: [],
  watched: 0,
  recording: "",
  unknown: [],
  violations: [],
};

function printed(report: Report): string {
  const lines: string[] = [];
  printReport(report, (line) => void lines.push(line));
  return lines.join("\n");
}

test("a report names the kinds of faults that did not happen", () => {
  expect(printed({ ...complete, missed: ["kill", "pause"] })).toContain("There was no time for kill, pause:");
  expect(printed(complete)).not.toContain("no time");
});

test("a run with a history that was too hard to check has not passed", () => {
  expect(printed(complete)).toContain("Nothing is wrong");
  expect(printed({ ...complete, unknown: ["load/1/registers/0"] })).not.toContain("Nothing is wrong");
});
