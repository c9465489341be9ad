import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { claimOf } from "./claim.ts";

/** Functions as the compiler of specs leaves them. */
const compiled = (source: string): (() => boolean) => Object.assign(() => true, { toString: () => source });

test.each([
  ["({n:n2})=>n2<3", "({ n }) => n < 3"],
  ["({n:n2})=>n2<n", "({ n: n2 }) => n2 < n"],
  ["s=>{let{n:n2}=s;return n2}", "(s) => {\n  let { n } = s;\n  return n;\n}"],
  ["s=>isEqual(s.vote,{node:node2})", "(s) => isEqual(s.vote, { node: node2 })"],
  ["s=>s.n.length<=1", "(s) => s.n.length <= 1"],
  ["holds(s){return s.n}", "holds(s){return s.n}"],
])("the property %s is shown as its author wrote it", async (source, code) => {
  const subject = model({ n: value(0) }, { actions: () => ({}), always: { holds: compiled(source) } });
  const claim = await claimOf(subject, { name: "holds", kind: "always", verdict: "violated", trace: [] });
  expect(claim.code).toBe(code);
});

test.each([
  [{ lemma: 3, silent: "ada" }, "one silent process blocks the others here"],
  [{ lemma: 3 }, "one event settles the decision from here"],
  [{ lemma: 2 }, "at most one decision is possible here"],
] as const)("the last state of %o has the label that fits it", async (found, label) => {
  const subject = model({ n: value(0) }, { actions: () => ({}) });
  const valency = { labels: [], ...found };
  const claim = await claimOf(subject, { name: "open", kind: "valency", verdict: "violated", trace: [], valency });
  expect(claim.label).toBe(label);
});

test("a replay of valency claims no reason", async () => {
  const subject = model({ n: value(0) }, { actions: () => ({}) });
  const claim = await claimOf(subject, { name: "open", kind: "valency", verdict: "violated", trace: [] });
  expect(claim).toMatchObject({ sentence: "Property open does not hold.", label: "the counterexample ends here" });
});
