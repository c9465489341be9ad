import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import type { ClusterState, NodeView } from "./cluster/cluster.ts";
import { projection } from "./projection.ts";
import { run } from "./run.ts";
import { countingCluster } from "./testing/counting.ts";
import type { CountSignature } from "./testing/counting.ts";

type View = ClusterState<CountSignature>;
type Node = NodeView<CountSignature>;

const countOf = projection(({ disk }: Node) => disk.count);
const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);

/** The length of the shortest trace to a state that breaks the property. */
async function brokenAfter(holds: (state: View) => boolean): Promise<number | undefined> {
  const { properties } = await run(countingCluster({ always: { holds } }));
  return properties[0]?.trace?.length;
}

test("a property of projections breaks in the same state as one of nodes", async () => {
  const expected = await brokenAfter(({ nodes }) => sum(nodes.map(({ disk }) => disk.count)) < 5);
  expect(expected).toBeGreaterThan(1);
  expect(await brokenAfter(({ nodes }) => sum(nodes.map(countOf)) < 5)).toBe(expected);
  // Slower, but right: the projection is another function in each evaluation.
  const within = (limit: number) => projection(({ disk }: Node) => disk.count + limit);
  expect(await brokenAfter(({ nodes }) => sum(nodes.map(within(nodes.length))) < 9)).toBe(expected);
});

test("it is evaluated once for each combination of results", async () => {
  const callsOf = async (read: (node: Node) => number): Promise<number> => {
    let calls = 0;
    const holds = ({ nodes }: View): boolean => nodes.map(read).length + calls++ > 0;
    const begin = { type: "begin" } as const;
    const clients = { client: { to: [nodeId("left")], requests: [begin, begin, begin] } };
    await run(countingCluster({ clients, always: { holds } }));
    return calls;
  };
  expect(await callsOf(countOf)).toBeLessThan((await callsOf(({ disk }) => disk.count)) / 4);
});

test("a projection may not return what is not plain data, or read what a node does not have", async () => {
  const fault = async (read: (node: Node) => unknown): Promise<string | undefined> => {
    const read1 = projection(read);
    const { failure } = await run(countingCluster({ always: { holds: ({ nodes }) => nodes.map(read1).length > 0 } }));
    return failure?.error.message;
  };
  expect(await fault(() => new Set())).toMatch(
    /a projection of the nodes threw TypeError: its result is not plain data/,
  );
  expect(await fault((node) => (node as unknown as { readonly dsk: number }).dsk)).toMatch(
    /a node has no dsk\. Did you mean disk\?/,
  );
});

test("a projection that reads the state is a function like any other", async () => {
  expect(
    await brokenAfter((state) => {
      const read = projection(({ disk }: Node) => disk.count + state.nodes.length);
      return sum(state.nodes.map(read)) < 9;
    }),
  ).toBe(await brokenAfter(({ nodes }) => sum(nodes.map(({ disk }) => disk.count)) < 5));
});

test("a property may catch what a projection throws, as with any other function", async () => {
  for (const [count, id] of [0, 1, 2].flatMap((at) => ["left", "right"].map((node) => [at, node] as const))) {
    const read = (node: Node): number => {
      if (node.disk.count === count && node.id === id) throw new Error("not this one");
      return node.disk.count;
    };
    const holdsFor =
      (given: (node: Node) => number) =>
      ({ nodes }: View): boolean => {
        try {
          return sum(nodes.map(given)) < 5;
        } catch {
          return true;
        }
      };
    expect(await brokenAfter(holdsFor(projection(read))), `${count} ${id}`).toBe(await brokenAfter(holdsFor(read)));
  }
});

test("a projection that a property makes is not called after the property has changed its variables", async () => {
  const holdsFor =
    (mark: typeof projection<Node, boolean>) =>
    ({ nodes }: View): boolean => {
      let limit = 3;
      const isReached = nodes.map(mark(({ disk }) => disk.count >= limit)).includes(true);
      limit = 99;
      return !isReached;
    };
  const expected = await brokenAfter(holdsFor((read) => read));
  expect(expected).toBeGreaterThan(1);
  expect(await brokenAfter(holdsFor(projection))).toBe(expected);
});

test("projections keep their own results if the order of a record's fields chooses among them", async () => {
  const holdsFor = (mark: typeof projection<Node, boolean>): ((state: View) => boolean) => {
    const isFine: { readonly [field: string]: (node: Node) => boolean } = {
      count: mark(({ disk }) => disk.count === 0),
      key: mark(({ disk }) => disk.count < 3),
    };
    return (state) =>
      Object.keys(state.node(nodeId("left")).disk).some((field) => {
        const read = isFine[field] as (node: Node) => boolean;
        return state.nodes.map(read).every(Boolean);
      });
  };
  const expected = await brokenAfter(holdsFor((read) => read));
  expect(expected).toBeGreaterThan(1);
  expect(await brokenAfter(holdsFor(projection))).toBe(expected);
});

test("a projection that a property makes may be used before and after a change of its variables", async () => {
  const holdsFor =
    (mark: typeof projection<Node, boolean>) =>
    ({ nodes }: View): boolean => {
      let limit = 99;
      const hasReached = mark(({ disk }) => disk.count >= limit);
      const isFar = nodes.map(hasReached).includes(true);
      limit = 3;
      return !isFar && !nodes.map(hasReached).includes(true);
    };
  const expected = await brokenAfter(holdsFor((read) => read));
  expect(expected).toBeGreaterThan(1);
  expect(await brokenAfter(holdsFor(projection))).toBe(expected);
});

test("a projection with a side effect is refused in the first state", async () => {
  const holds = ({ nodes }: View): boolean => {
    const seen = new Set<number>();
    nodes.map(projection(({ disk }: Node) => seen.add(disk.count).size > 0));
    return seen.size > 0;
  };
  const { failure } = await run(countingCluster({ always: { holds } }));
  expect(failure?.error.message).toContain("two calls with equal input differ");
  expect(failure?.trace).toHaveLength(1);
});

test("a projection that a step property makes may have other variables for the state after the step", async () => {
  const verdictFor = async (mark: typeof projection<Node, boolean>) => {
    const holds = (before: View, after: View): boolean => {
      let limit = 99;
      const hasReached = mark(({ disk }) => disk.count >= limit);
      const isFar = before.nodes.map(hasReached).includes(true);
      limit = 2;
      return isFar || after.nodes.map(hasReached).includes(false);
    };
    return (await run(countingCluster({ step: { holds } }))).verdict;
  };
  expect(await verdictFor((read) => read)).toBe("violated");
  expect(await verdictFor(projection)).toBe("violated");
});
