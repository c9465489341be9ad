import { expect, test } from "vitest";
import { model, value } from "../index.ts";
import { systemOf } from "../subject.ts";
import { traceOfPath } from "./path.ts";
import { Runs } from "./runs.ts";
import { shortened } from "./shorten.ts";

test("a path loses the steps that have nothing to do with its fault", () => {
  const system = systemOf(
    model(
      { needed: value(0), other: value(0) },
      {
        actions: (action) => ({
          needed: action({}, (s) => ({ needed: s.needed + 1 })),
          other: action({}, (s) => ({ other: s.other + 1 })),
        }),
        always: { isSmall: (s) => s.needed < 10 },
      },
    ),
  );
  const runs = new Runs(system, 1_000, 1);
  while (runs.fault === null) runs.advance();
  expect(runs.path.length).toBeGreaterThan(11);
  expect(shortened(system, runs.path, runs.fault)).toHaveLength(11);
});

test("a path keeps a step without which it would leave the constraint", () => {
  const system = systemOf(
    model(
      { isOpen: value(false), count: value(0) },
      {
        actions: (action) => ({
          open: action(() => ({ isOpen: true })),
          count: action(({ count }) => ({ count: count + 1 })),
        }),
        constraint: ({ isOpen, count }) => isOpen || count === 0,
        always: { isSmall: ({ count }) => count < 2 },
      },
    ),
  );
  const runs = new Runs(system, 1_000, 1);
  while (runs.fault === null) runs.advance();
  const trace = traceOfPath(system, shortened(system, runs.path, runs.fault));
  expect(trace.map(({ action }) => action?.name)).toEqual([undefined, "open", "count", "count"]);
});

function failsAt(isFailing: boolean): boolean {
  if (isFailing) throw new Error("a bug");
  return true;
}

test.each([
  ["a quiescent property", { quiescent: { isDone: () => failsAt(true) } }],
  ["the constraint", { constraint: (s: { readonly count: number }) => failsAt(s.count === 10) }],
])("a path to an error of %s ends where a run gets it, without other steps", (_, options) => {
  const system = systemOf(
    model(
      { count: value(0), other: value(0) },
      {
        actions: (action) => ({
          count: action((s) => (s.count < 10 ? { count: s.count + 1 } : undefined)),
          other: action((s) => (s.count < 10 ? { other: s.other + 1 } : undefined)),
        }),
        ...options,
      },
    ),
  );
  const runs = new Runs(system, 1_000, 1);
  while (runs.fault === null) runs.advance();
  expect(runs.path.length).toBeGreaterThan(11);
  expect(shortened(system, runs.path, runs.fault)).toHaveLength(11);
});

test("a path loses the steps that lead back to a state, also if no single one can be left out", () => {
  const system = systemOf(
    model(
      { hour: value(0) },
      {
        actions: (action) => ({ tick: action(({ hour }) => ({ hour: (hour + 1) % 5 })) }),
        step: { goesOn: (before, after) => after.hour > before.hour },
      },
    ),
  );
  const runs = new Runs(system, 1_000, 1);
  while (runs.fault === null) runs.advance();
  // The last step counts, although it leads back.
  expect(shortened(system, runs.path, runs.fault)).toEqual(runs.path);

  const ringing = systemOf(
    model(
      { hour: value(0), rings: value(false) },
      {
        actions: (action) => ({
          tick: action(({ hour }) => ({ hour: (hour + 1) % 5 })),
          ring: action(({ hour }) => (hour === 1 ? { rings: true } : undefined)),
        }),
        always: { isSilent: ({ rings }) => !rings },
      },
    ),
  );
  const lengths = Array.from({ length: 30 }, (_, seed) => {
    const ringingRuns = new Runs(ringing, 1_000, seed);
    while (ringingRuns.fault === null) ringingRuns.advance();
    return shortened(ringing, ringingRuns.path, ringingRuns.fault).length;
  });
  expect(new Set(lengths)).toEqual(new Set([3]));
});
