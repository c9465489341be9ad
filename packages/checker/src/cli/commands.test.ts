/** One test each: help, a run that holds, a run that does not, and the gate. The commands' long tests cover the rest. */

import { afterAll, expect, test } from "vitest";
import { fromItf, toItf } from "../trace/itf.ts";
import { TLC_LINES, Workplace } from "../testing/workplace.ts";
import { EXIT } from "../exit.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

test.concurrent("help names the commands, their common option and the exit codes", async () => {
  const { stdout, stderr, code } = await workplace.check("--help");
  expect(code).toBe(EXIT.ok);
  expect(stderr).toBe("");
  for (const word of ["list", "run", "replay", "mutants", "--specs", "150 a spec could not be loaded"]) {
    expect(stdout).toContain(word);
  }
});

test.concurrent("a spec of the user's own, with its manifest: all gate models, one of which breaks as expected", async () => {
  const { stdout, stderr, code } = await workplace.check("run", "counter.ts");
  expect(code).toBe(EXIT.ok);
  expect(stderr).toBe("");
  expect(stdout).toMatch(TLC_LINES);
  expect(stdout).toMatch(/^counter\.ts:holds \(all by default\)\n {2}ok {2}always {4}isSmall: holds\n/);
  expect(stdout).toContain("ok  sometimes atGoal: reached in an initial state\n");
  expect(stdout).toMatch(/\n {2}action {5}taken {2}new states {2}known states\n {2}count {10}3 {11}3 {13}0\n/);
  expect(stdout).toMatch(/\n {2}leave {10}0 {11}0 {13}0 {2}never enabled\n/);
  expect(stdout).toContain("5 states generated, 4 distinct states found, 0 states left on queue.");
  expect(stdout).toContain("The depth of the complete state graph search is 4.");
  expect(stdout).toContain("counter.ts:breaks (max=5, small=5, others by default)");
  expect(stdout).toContain("As expected: isSmall breaks.");
});

test.concurrent("a counterexample: numbered steps, what changed, the property, and how to replay it", async () => {
  const { stdout, code } = await workplace.check(
    "run",
    "./counter.ts",
    "--set",
    "small=2",
    "--trace",
    "out/small.json",
  );
  expect(code).toBe(EXIT.safety);
  expect(stdout).toMatch(TLC_LINES);
  expect(stdout).toContain(`./counter.ts:custom (small=2, others by default)

1. Initial state
     counter   0
     constant  "c"

2. count {by: 1}
     counter  0 -> 1

3. count {by: 1}
     counter  1 -> 2

Property isSmall does not hold in state 3.
Saved as out/small.json; run it again with: npx quorate-check replay out/small.json
To see it as a picture, open out/small.html in a browser.

  NO  always    isSmall: violated
  ??  step      byOne: unknown
`);
  const saved: unknown = JSON.parse(workplace.read("out/small.json"));
  expect(saved).toMatchObject({
    "#meta": { format: "ITF", spec: "../counter.ts", property: "isSmall", kind: "always" },
    vars: ["counter", "constant"],
    states: [0, 1, 2].map((counter) => ({ "#meta": { index: counter }, counter, constant: "c" })),
  });
  const { origin, trace } = fromItf(saved);
  expect(toItf(trace, origin)).toEqual(saved);
  expect(origin.parameters).toMatchObject({ max: 3, small: 2 });
});

test.concurrent("the gate: models and mutants, and for each mutant that survives the reason", async () => {
  const { stdout, stderr, code } = await workplace.check();
  for (const line of [
    /^ok {4}locks\/mutex:2-processes +holds {2}3 distinct, 5 generated, depth 2, /m,
    /^ok {4}mutant 1 of locks\/mutex +caught by mutualExclusion /m,
    /^FAIL {2}mutant survives of locks\/mutex +survived /m,
    /It survives: mutualExclusion does not break \(holds\)\.$/m,
    /It survives: ownerIsInside does not break \(holds\)\.$/m,
    /^FAIL {2}Mutant gone no longer applies: the text that it edits in specs\/locks\/mutex\/lock\.ts is not there any more:$/m,
    /^FAIL {2}Mutant not-loaded: locks\/mutex never loads specs\/locks\/mutex\/unused\.ts\.$/m,
    /^FAIL {2}Mutant no-code can't be loaded with its edit: .*$/m,
    /^FAIL {2}mutant throws of locks\/mutex +failed /m,
    /It fails before mutualExclusion can break: action enter of .* threw Error: no lock$/m,
    /^ok {4}locks\/token:custom +holds /m,
    /\nThe gate does not hold: 3 of 9 models and mutants came out as expected, in \d+\.\d s\.\n$/,
  ]) {
    expect(stdout).toMatch(line);
  }
  // On a slow machine, progress lines come in between.
  const warnings = stderr.split("\n").filter((line) => line.startsWith("quorate-check: "));
  expect(warnings).toEqual([
    "quorate-check: warning: locks/token has no manifest.json, so its counts are not checked.",
  ]);
  expect(code).toBe(EXIT.expectation);
});
