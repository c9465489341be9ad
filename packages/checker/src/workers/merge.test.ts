import { describe, expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import type { ModelOptions } from "../model/model.ts";
import { run } from "../run.ts";
import type { RunLimits, RunResult } from "../run.ts";
import { mergeResults } from "./merge.ts";

const variables = { x: value(0) };

/** The result of a search that counts to 3. It stands for that of one thread. */
function searched(options: Partial<ModelOptions<typeof variables>> = {}, limits: RunLimits = {}): Promise<RunResult> {
  const counter = model(variables, {
    actions: (action) => ({ count: action(({ x }) => (x < 3 ? { x: x + 1 } : undefined)) }),
    always: { small: () => true },
    quiescent: { ends: () => true },
    deadlock: "allowed",
    ...options,
  });
  return run(counter, limits);
}

const verdictsOf = ({ verdict, properties }: RunResult) => ({
  all: verdict,
  ...Object.fromEntries(properties.map((property) => [property.name, property.verdict])),
});

describe.each(["first", "last"])("if only the %s search", (place) => {
  const merged = (own: RunResult, other: RunResult) => mergeResults(place === "first" ? [own, other] : [other, own]);

  test("was stopped by a limit, nothing is known to hold", async () => {
    const result = merged(await searched({}, { depthMax: 1 }), await searched());
    expect(verdictsOf(result)).toEqual({ all: "incomplete", small: "unknown", ends: "unknown" });
    expect(result.limit).toBe("max-depth");
  });

  test("has filled its heap, that is said unless something else has ended the run", async () => {
    const other = await searched({}, { depthMax: 1 });
    const full = { ...other, limit: "memory", fullHeap: "Full." } as const;
    expect(merged(full, { ...other, limit: "memory" }).fullHeap).toBe("Full.");
    expect(merged(full, await searched({ always: { small: ({ x }) => x < 2 } })).fullHeap).toBeUndefined();
    expect(merged({ ...full, queued: 0 }, { ...other, limit: "time-limit", queued: 1 }).fullHeap).toBeUndefined();
  });

  test("has found a violation, it counts whatever the other has read, and other properties are unknown", async () => {
    const broken = await searched({ always: { small: ({ x }) => x < 2 } });
    const result = merged(broken, { ...(await searched()), readsMessages: true });
    expect(verdictsOf(result)).toEqual({ all: "violated", small: "violated", ends: "unknown" });
  });

  test("has met the constraint and no quiescent state, the properties hold within the constraint", async () => {
    const result = merged(await searched({ constraint: ({ x }) => x < 2 }), await searched());
    expect(result).toMatchObject({ verdict: "holds", isConstrained: true });
  });
});

test("the constraint keeps its name", async () => {
  const cut = { ...(await searched({ constraint: ({ x }) => x < 2 })), constraintName: "bound unwrittenMax" };
  expect(mergeResults([cut, cut]).constraintName).toBe("bound unwrittenMax");
});

test("a quiescent property does not hold if no search has found a quiescent state", async () => {
  const cut = await searched({ constraint: ({ x }) => x < 2 });
  expect(verdictsOf(mergeResults([cut, cut]))).toEqual({ all: "violated", small: "holds", ends: "unreached" });
});
