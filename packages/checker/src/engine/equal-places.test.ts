import { Script } from "node:vm";
import { expect, onTestFinished, test, vi } from "vitest";
import type { ClusterState, NodeView } from "../cluster/cluster.ts";
import { functionOf, model, setOf } from "../model/model.ts";
import { projection } from "../projection.ts";
import { run } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import type { CountSignature } from "../testing/counting.ts";

type Node = { readonly role: string; readonly term: number };

/** Both nodes can lead in the same term, after many steps that don't matter. */
const election = (isSafe: (nodes: readonly Node[]) => boolean) =>
  model(
    { node: functionOf(["ada", "bob"], (): Node => ({ role: "follower", term: 0 })) },
    {
      deadlock: "allowed",
      actions: (action) => ({
        go: action({ who: ["ada", "bob"] as const }, ({ node }, { who }) => {
          const { term } = node[who];
          return { node: { [who]: { role: term >= 20 ? "leader" : "follower", term: Math.min(term + 1, 20) } } };
        }),
      }),
      always: { isSafe: ({ node }) => isSafe(Object.values(node)) },
    },
  );
const areRivals = (a: Node, b: Node) => a.role === "leader" && b.role === "leader" && a.term === b.term;
const WARNING = /^always property isSafe gives another result if equal records at two places .* are two objects/;

test("a property that tells the keys of a variable apart by === gets a warning", async () => {
  const result = await run(election((nodes) => nodes.every((a) => nodes.every((b) => a === b || !areRivals(a, b)))));
  expect([result.verdict, result.missingFields]).toEqual(["holds", [expect.stringMatching(WARNING)]]);
});

test("one that tells them apart by their indexes finds the rivals", async () => {
  const result = await run(
    election((nodes) => nodes.every((a, at) => !nodes.slice(at + 1).some((b) => areRivals(a, b)))),
  );
  expect(result.verdict).toBe("violated");
});

test("=== that changes no result gets no warning", async () => {
  const result = await run(
    election((nodes) => nodes.every((a) => nodes.every((b) => a === b || a.term + b.term < 50))),
  );
  expect([result.verdict, result.missingFields]).toEqual(["holds", []]);
});

test("the same for the results of a projection", async () => {
  const countOf = projection(({ disk }: NodeView<CountSignature>) => ({ count: disk.count }));
  const isSafe = ({ nodes }: ClusterState<CountSignature>) => {
    const counts = nodes.map(countOf);
    return counts.every((a) => counts.every((b) => a === b || a.count !== b.count));
  };
  const isSteady = ({ nodes }: ClusterState<CountSignature>) => nodes.map(countOf)[1] === nodes.map(countOf)[1];
  const result = await run(countingCluster({ always: { isSafe, isSteady } }));
  expect([result.verdict, result.missingFields]).toEqual(["holds", [expect.stringMatching(WARNING)]]);
});

test("a loop that only ends at a record that is === gets the warning, and the search goes on", async () => {
  const ends = ([first, ...others]: readonly Node[]) => {
    if (!others.some((other) => other.term === first?.term && other.role === first.role)) return true;
    for (let at = 0; ; at = (at + 1) % others.length) if (others[at] === first) return true;
  };
  const result = await run(election(ends));
  expect([result.verdict, result.distinct]).toEqual(["holds", 22 * 22]);
  expect(result.missingFields).toEqual([expect.stringMatching(WARNING)]);
});

test("if such a loop comes after the calls with a time limit, the search begins again", async () => {
  // A signal stands for the end of the 30 s.
  const real = Reflect.get(Script.prototype, "runInThisContext");
  const spy = vi.spyOn(Script.prototype, "runInThisContext").mockImplementation(function (this: Script, options) {
    return real.call(this, { ...options, breakOnSigint: true });
  });
  onTestFinished(() => spy.mockRestore());
  let hangs = 0;
  const ends = ([a, b]: readonly Node[]) => {
    if (a === b || a?.term !== 10 || b?.term !== 10) return true;
    hangs += 1;
    process.kill(process.pid, "SIGINT");
    for (;;);
  };
  const result = await run(election(ends));
  expect([result.verdict, result.distinct, hangs]).toEqual(["holds", 22 * 22, 1]);
  expect(result.missingFields).toEqual([expect.stringMatching(WARNING)]);
});

const COMMIT = { type: "commit" };

test.each([
  [[expect.stringMatching(/^sometimes property isSent compares records or lists by ===/)], (m: object) => m === COMMIT],
  [[], (m: typeof COMMIT) => m.type === COMMIT.type],
])("a remembered predicate gets a warning only if it needs the very object: %#", async (warnings, isCommit) => {
  const sending = model(
    { sent: setOf<typeof COMMIT>() },
    {
      actions: (action) => ({ send: action(() => ({ sent: { add: [COMMIT] } })) }),
      sometimes: { isSent: ({ sent }) => sent.some(isCommit) },
    },
  );
  expect((await run(sending)).missingFields).toEqual(warnings);
});
