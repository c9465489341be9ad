import * as fc from "fast-check";
import { expect, test } from "vitest";
import { model, setOf, value } from "../model/model.ts";
import { assertAgreement, Sample } from "../testing/agreement.ts";
import { assertUntilEnough } from "../testing/enough.ts";
import { randomModel } from "../testing/random-model.ts";

const STATES_MAX = 300;
const RUNS = 400;

test("the engine and the naive explorer find the same in random models", async () => {
  const sample = new Sample();
  const property = fc.property(randomModel, ({ subject }) =>
    sample.add(assertAgreement(subject(), { statesMax: STATES_MAX }), STATES_MAX),
  );
  await assertUntilEnough(property, RUNS, (samples) => {
    expect(sample.size).toBe(RUNS * samples);
    expect(new Set(sample.verbs.keys())).toEqual(new Set(["action0", "action1", "action2", "action3"]));
    for (const [verb, subjects] of sample.verbs) expect(subjects, verb).toBeGreaterThanOrEqual(samples);
    expect(sample.brokenBy("always")).toBeGreaterThan(5 * samples);
    expect(sample.brokenBy("step")).toBeGreaterThan(5 * samples);
    expect(sample.brokenBy("quiescent")).toBeGreaterThan(5 * samples);
    expect(sample.brokenBy("refines")).toBeGreaterThan(5 * samples);
    expect(sample.brokenBy("deadlock")).toBeGreaterThan(5 * samples);
    expect(sample.deeperThan3).toBeGreaterThan(80 * samples);
    expect(sample.reached).toBeGreaterThan(20 * samples);
    expect(sample.exhausted).toBeGreaterThan(100 * samples);
  });
});

test("the same with more instances of actions than a word has bits, where the later ones read another variable", () => {
  const numbers = Array.from({ length: 35 }, (_, index) => index);
  const subject = model(
    { a: value(0), b: value(0) },
    {
      actions: (action) => ({
        countA: action({ n: numbers }, ({ a }, { n }) => (a === n ? { a: n + 1 } : undefined)),
        countB: action({ n: numbers }, ({ b }, { n }) => (b === n ? { b: n + 1 } : undefined)),
      }),
      constraint: ({ a, b }) => a === 35 || b === 0,
      deadlock: "allowed",
    },
  );
  expect(assertAgreement(subject, {}).distinct).toBe(71);
});

test("both give a set its size behind a spec's own proxy", () => {
  const subject = model(
    { votes: setOf(["ada"]) },
    {
      actions: (action) => ({ stay: action(() => ({})) }),
      always: { counted: ({ votes }) => new Proxy(votes, {}).size === 1 },
    },
  );
  expect(assertAgreement(subject, {}).violated).toBeNull();
});
