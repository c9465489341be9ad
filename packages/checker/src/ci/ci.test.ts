import { describe, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { annotationOf, summaryOf } from "./github.ts";
import { junitXml, writeJunit } from "./junit.ts";
import { withMissing } from "./outcome.ts";

const good = {
  spec: "raft/election",
  file: "/home/specs/raft/election/spec.ts",
  title: "raft/election:race",
  exitCode: EXIT.ok,
  seconds: 0.5,
  reason: "",
  report: "ok",
};
const broken = {
  ...good,
  title: 'mutant "1" <of> raft',
  exitCode: EXIT.safety,
  reason: "a & b,\nor: 100%",
  report: "\u001bstate 1 -> \ud800",
};
const unloaded = { ...broken, spec: "paxos", exitCode: EXIT.load };

test("JUnit: a suite for each spec; text that XML can't contain is escaped or replaced", () => {
  expect(junitXml([good, broken, unloaded])).toBe(`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="quorate-check" tests="3" failures="1" errors="1" time="1.500">
  <testsuite name="raft/election" tests="2" failures="1" errors="0" time="1.000">
    <testcase classname="raft/election" name="raft/election:race" time="0.500"/>
    <testcase classname="raft/election" name="mutant &quot;1&quot; &lt;of&gt; raft" time="0.500">
      <failure message="a &amp; b,&#10;or: 100%">\ufffdstate 1 -&gt; \ufffd</failure>
    </testcase>
  </testsuite>
  <testsuite name="paxos" tests="1" failures="0" errors="1" time="0.500">
    <testcase classname="paxos" name="mutant &quot;1&quot; &lt;of&gt; raft" time="0.500">
      <error message="a &amp; b,&#10;or: 100%">\ufffdstate 1 -&gt; \ufffd</error>
    </testcase>
  </testsuite>
</testsuites>
`);
});

test("a run that was stopped is not taken for a good one", () => {
  expect(withMissing([good], 1)).toEqual([good]);
  const xml = junitXml(withMissing([good], 3));
  expect(xml).toContain('tests="2" failures="1" errors="0"');
  expect(xml).toContain("There are results of only 1 of 3 models and mutants.");
});

describe("GitHub", () => {
  test("an annotation names the spec's file from the repository's root", () => {
    expect(annotationOf(broken, { GITHUB_WORKSPACE: "/home" })).toBe(
      '::error file=specs/raft/election/spec.ts,title=quorate-check%3A mutant "1" <of> raft::a & b,%0Aor: 100%25',
    );
  });

  test("the summary lists the runs that were not judged", () => {
    expect(summaryOf([good])).not.toContain("judged");
    expect(summaryOf([{ ...good, notes: ["a <b>", "c"] }])).toContain(
      "<pre>raft/election:race: a &lt;b&gt;&#10;raft/election:race: c</pre>",
    );
  });

  test("the summary has the reports of what is not as expected, as text", () => {
    const summary = summaryOf([good, { ...broken, report: "a <b>\nc" }]);
    expect(summary).toContain("1 of 2 models and mutants are as expected");
    expect(summary).toContain("<pre>a &lt;b&gt;&#10;c</pre>");
    expect(summary).not.toContain("raft/election:race");
  });
});

test.runIf(process.platform === "linux")("a file where nothing can be written is refused at once", () => {
  expect(() => writeJunit("/proc/quorate/results.xml", [good])).toThrow(/can't be saved: ENOENT.*--junit/);
});
