/** What counts, and a manifest's expectations, mean together with options that change the search. */

import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

const place = new Workplace();
afterAll(() => place.remove());

function manifest(name: string, expectation: object): void {
  const models = { only: { about: "the only one", parameters: {}, gate: false, expect: expectation } };
  place.write(`specs/${name}/manifest.json`, JSON.stringify({ source: "this test", models }));
}

/** Each of five nodes greets all others, and counts two greetings. */
function greetings(name: string, property: string): void {
  place.write(
    `specs/${name}/spec.ts`,
    `import { cluster, spec } from "@quorate/checker";
    const ids = ["a", "b", "c", "d", "e"];
    const greet = (to) => ({ type: "send", to, message: { type: "hello" }, after: "now" });
    const protocol = {
      name: "greeting",
      initial: () => null,
      start: (self) => ({ state: { durable: null, volatile: 0 }, effects: ids.filter((id) => id !== self).map(greet) }),
      step: (_, { volatile }) => ({ state: { durable: null, volatile: Math.min(2, volatile + 1) }, effects: [] }),
    };
    const nodes = Object.fromEntries(ids.map((id) => [id, { protocol, config: id }]));
    const symmetry = { interchangeable: [["a", "b"]] };
    export default spec({ about: "Greetings.", build: () => cluster({ nodes, symmetry, always: { fine: ${property} } }) });`,
  );
}

async function countsOf(...words: string[]) {
  const { distinct, generated, depth } = JSON.parse((await place.check("run", ...words, "--json")).stdout);
  return { distinct, generated, depth };
}

const codeOf = async (...words: string[]) => (await place.check("run", ...words)).code;

test("reduced counts are compared only with those of --reduce alone", async () => {
  greetings("holding", "() => true");
  manifest("holding", { verdict: "holds", distinct: 1, reduced: { distinct: 7, generated: 7, depth: 7 } });
  const endOf = async (...flags: string[]) => {
    const { code, stderr } = await place.check("run", "holding:only", ...flags);
    return { code, warns: stderr.includes("the reduced counts of holding:only are not compared") };
  };
  expect(await endOf("--reduce")).toEqual({ code: EXIT.expectation, warns: false });
  expect(await endOf("--reduce", "--symmetry")).toEqual({ code: EXIT.ok, warns: true });
  expect(await endOf("--reduce", "--max-depth", "99")).toEqual({ code: EXIT.ok, warns: true });
  // It stands for the whole space.
  expect(await endOf("--symmetry")).toEqual({ code: EXIT.expectation, warns: false });
});

test("a reduced search does not say that the delivery of dead messages is never enabled", async () => {
  greetings("unread", "() => true");
  const { stdout } = await place.check("run", "unread", "--reduce");
  expect(stdout).toMatch(/deliver hello[ 0]+not taken in this reduced search\n/);
});

test("with symmetry, an expected violation has only its depth compared", async () => {
  greetings("breaking", "(s) => s.nodes.filter(({ state }) => state.volatile === 2).length < 2");
  const counts = await countsOf("breaking");
  expect(await countsOf("breaking", "--symmetry")).not.toEqual(counts);
  manifest("breaking", { verdict: "violated", property: "fine", ...counts });
  expect(await codeOf("breaking:only", "--symmetry")).toBe(EXIT.ok);
  manifest("breaking", { verdict: "violated", property: "fine", ...counts, depth: 1 });
  expect(await codeOf("breaking:only", "--symmetry")).toBe(EXIT.expectation);
});

test("merge does not take a search that a limit has ended for a violation", async () => {
  greetings("limited", "() => true");
  await place.check("run", "limited", "--max-states", "5", "--results", "limited.json");
  const { code, stdout } = await place.check("merge", "limited.json");
  expect(stdout).toContain("Not all searches have ended: 0 of 1");
  expect(code).toBe(EXIT.incomplete);
});

test("with --continue, an expected violation does not hide a property that needs a message twice", async () => {
  place.write(
    "specs/twice/spec.ts",
    `import { cluster, spec } from "@quorate/checker";
    const protocol = {
      name: "counting",
      initial: () => null,
      start: () => ({ state: { durable: null, volatile: 0 }, effects: [{ type: "send", to: "a", message: { type: "go" }, after: "now" }] }),
      step: (_, { volatile }) => ({ state: { durable: null, volatile: Math.min(2, volatile + 1) }, effects: [] }),
    };
    const is = (count) => (s) => s.node("a").state.volatile === count;
    const options = { network: { duplication: "unlimited" }, always: { idle: is(0) }, eventually: { done: is(2) } };
    export default spec({ about: "Counts.", build: () => cluster({ nodes: { a: { protocol, config: null } }, ...options }) });`,
  );
  manifest("twice", { verdict: "violated", property: "idle" });
  const { code, stdout } = await place.check("run", "twice:only", "--continue");
  expect(stdout).toContain("done can fail");
  expect(code).toBe(EXIT.evaluation);
});
