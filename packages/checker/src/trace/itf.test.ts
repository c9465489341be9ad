import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { randomPlain } from "../testing/random-plain.ts";
import { isEqual } from "../values/equal.ts";
import { fromItf, itfPieces, toItf } from "./itf.ts";
import type { TraceOrigin } from "./itf.ts";
import type { Trace } from "./trace.ts";

const origin: TraceOrigin = {
  spec: "paxos",
  parameters: { n: 3, order: "fifo", on: true },
  property: "p",
  kind: "always",
};

/** Saves a trace in pieces, and checks that they equal the whole. */
function written(trace: Trace): unknown {
  const saved: unknown = JSON.parse([...itfPieces(trace, origin)].join(""));
  expect(saved).toEqual(JSON.parse(JSON.stringify(toItf(trace, origin))));
  return saved;
}

test("a trace has the format's fields, and everything needed to replay it", () => {
  const trace: Trace = [
    { action: null, state: { n: 0, log: [null, Uint8Array.of(1, 255)], "a b": { x: "y" } } },
    { action: { name: "count", details: { by: 1, key: null } }, state: { n: 1, log: [], "a b": { x: "z" } } },
  ];
  expect(written(trace)).toEqual({
    "#meta": {
      format: "ITF",
      description: "A trace of Quorate's checker; replay it with `npx quorate-check replay`.",
      ...origin,
    },
    vars: ["n", "log", "a b"],
    states: [
      {
        "#meta": { index: 0, action: null },
        n: 0,
        log: [{ "#unserializable": "null" }, { "#unserializable": "#01ff" }],
        "a b": { x: "y" },
      },
      {
        "#meta": { index: 1, action: { name: "count", details: { by: 1, key: { "#unserializable": "null" } } } },
        n: 1,
        log: [],
        "a b": { x: "z" },
      },
    ],
  });
});

test("a written trace is read back unchanged", async () => {
  await fc.assert(
    fc.property(randomPlain, randomPlain, (before: Plain, after: Plain) => {
      const trace: Trace = [
        { action: null, state: { it: before } },
        { action: { name: "change", details: { to: after } }, state: { it: after } },
      ];
      const read = fromItf(written(trace));
      return (
        isEqual(read.origin, origin) &&
        read.trace.every(({ action, state }, index) => {
          const step = trace[index];
          return isEqual(action, step?.action) && isEqual(state, step?.state);
        })
      );
    }),
  );
});

test("a trace keeps its mutant", () => {
  const trace: Trace = [{ action: null, state: {} }];
  expect(fromItf(toItf(trace, { ...origin, mutant: "28" })).origin).toEqual({ ...origin, mutant: "28" });
  expect(fromItf(toItf(trace, origin)).origin).toEqual(origin);
});

test.each<readonly [string, unknown]>([
  ["no record", 1],
  ["another tool's trace", { "#meta": { format: "ITF" }, vars: ["n"], states: [{ n: 1 }] }],
  ["a trace without states", { ...(toItf([], origin) as object) }],
])("%s can't be replayed", (_, json) => {
  expect(() => fromItf(json)).toThrow(/"path":|Invalid input/);
});

test.each([2.5, 2 ** 60])("a trace with the number %d, which no state can have, is refused", (n) => {
  expect(() => fromItf(toItf([{ action: null, state: { log: [n] } }], origin))).toThrow("is not a safe integer");
});

test("a trace that is nested deeper than any state is refused", () => {
  const deep = JSON.parse(`${"[".repeat(600)}${"]".repeat(600)}`) as Plain;
  const traces: readonly Trace[] = [
    [{ action: null, state: { deep } }],
    [{ action: { name: "take", details: { deep } }, state: {} }],
  ];
  for (const trace of traces) expect(() => fromItf(toItf(trace, origin))).toThrow("nested more than 500 deep");
});

test.each(["#meta", "##meta", "#unserializable", "a#meta", "__proto__"])(
  "a variable or field named %s is read back",
  (name) => {
    const state = { [name]: { [name]: "null" } };
    const trace: Trace = [
      { action: null, state },
      { action: { name: "step", details: state }, state },
    ];
    expect(fromItf(written(trace)).trace).toEqual(trace);
  },
);

test.each(["#bigint", "#tup", "#set", "#map"])("a field named %s does not look like the format's own form", (name) => {
  const trace: Trace = [{ action: null, state: { x: { [name]: [1] } } }];
  expect(written(trace)).toMatchObject({ states: [{ x: { [`#${name}`]: [1] } }] });
  expect(fromItf(written(trace)).trace).toEqual(trace);
});

test("a file that is nested deeper than the stack gets the same message", () => {
  const text = JSON.stringify(toItf([{ action: null, state: { deep: "here" } }], origin));
  const json: unknown = JSON.parse(text.replace('"here"', "[".repeat(50_000) + "]".repeat(50_000)));
  expect(() => fromItf(json)).toThrow("nested more than 500 deep");
});

test("a loop has to be the index of a state", () => {
  const trace: Trace = [0, 1].map((n) => ({ action: null, state: { n } }));
  for (const loop of [0, 1]) expect(fromItf(toItf(trace, origin, loop)).loop).toBe(loop);
  for (const loop of [-1, 0.5, 2]) expect(() => fromItf(toItf(trace, origin, loop))).toThrow("from 0 to 1");
});
