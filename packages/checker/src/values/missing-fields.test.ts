import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import type { ClusterState, NodeView } from "../cluster/cluster.ts";
import { model, setOf, value } from "../model/model.ts";
import { projection } from "../projection.ts";
import { resultJson } from "../report/json.ts";
import { run } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import type { CountSignature } from "../testing/counting.ts";
import { MissingFields } from "./missing-fields.ts";

/** A state as JavaScript sees it. */
type Untyped = { readonly [field: string]: Untyped };

test("a misspelt field of a node's own state is reported, with the right one", async () => {
  const holds = ({ nodes }: ClusterState<CountSignature>): boolean =>
    nodes.every(({ disk }) => !(Number((disk as unknown as Untyped)["cuont"]) > 2));
  const result = await run(countingCluster({ always: { holds } }));
  const warnings = ["always property holds reads cuont, which no state has. Did you mean count?"];
  expect([result.verdict, result.missingFields]).toEqual(["holds", warnings]);
  expect((await run(countingCluster({ always: { holds } }), { noticesMissingFields: false })).missingFields).toEqual(
    [],
  );
  const json = resultJson("s", "m", {}, result, { exitCode: 0, differences: [] }, new Map(), new Map());
  expect(JSON.parse(json)).toMatchObject({ verdict: "holds", warnings });
});

test("a field that only some states have is none, and neither is one that is looked for by in", async () => {
  const jobs = model(
    { job: value<{ readonly step: number; readonly result?: string }>({ step: 0 }) },
    {
      actions: (action) => ({
        work: action({}, ({ job }) => {
          if (job.step === 2) return undefined;
          return { job: job.step === 1 ? { step: 2, result: "done" } : { step: 1 } };
        }),
      }),
      deadlock: "allowed",
      always: { works: ({ job }) => job.result !== "failed" && !("error" in job) },
    },
  );
  expect((await run(jobs)).missingFields).toEqual([]);
});

test("a misspelt field is also reported in a property of a node's steps, and in a projection", async () => {
  const isSmall = ({ disk }: NodeView<CountSignature>): boolean => !(Number((disk as unknown as Untyped)["cuont"]) > 2);
  const projected = projection(isSmall);
  const always = { holds: ({ nodes }: ClusterState<CountSignature>) => nodes.map(projected).every(Boolean) };
  const { missingFields } = await run(countingCluster({ always, nodeSteps: { isSmall } }));
  expect(missingFields).toEqual([
    "a projection of the nodes reads cuont, which no state has. Did you mean count?",
    "the node step property isSmall reads cuont, which no state has. Did you mean count?",
  ]);
});

test.for(["some", "every", "filter", "find"] as const)("a misspelt field is reported in a set's %s", async (method) => {
  const votes = model(
    { votes: setOf<{ readonly [field: string]: number }>() },
    {
      actions: (action) => ({
        vote: action({ from: [1, 2] }, (_, { from }) => ({ votes: { add: [{ from }] } })),
      }),
      always: { fair: ({ votes }) => [votes[method as "some"]((vote) => vote["form"] === 3)].length === 1 },
    },
  );
  expect((await run(votes)).missingFields).toEqual([
    "always property fair reads form, which no state has. Did you mean from?",
  ]);
});

test("a misspelt field is reported in a predicate on messages, also in one that first runs late", async () => {
  const quiet = ({ messages }: ClusterState<CountSignature>): boolean =>
    !messages.some(({ message }) => (message as unknown as Untyped)["tpye"] !== undefined);
  expect((await run(countingCluster({ always: { quiet } }))).missingFields).toEqual([
    "always property quiet reads tpye, which no state has. Did you mean type?",
  ]);

  const filling = model(
    { n: value<number>(0), items: setOf<{ readonly [field: string]: number }>() },
    {
      actions: (action) => ({
        add: action(({ n }) => (n < 70 ? { n: n + 1, items: { add: [{ size: n }] } } : undefined)),
      }),
      deadlock: "allowed",
      always: {
        small: ({ items }) => !items.some((item) => item["size"] === 69) || !items.some((item) => item["szie"] === 0),
      },
    },
  );
  expect((await run(filling)).missingFields).toEqual([
    "always property small reads szie, which no state has. Did you mean size?",
  ]);
});

test("a field that no list has is reported, and an index without an item is not", async () => {
  const isLeader = (votes: Untyped): boolean =>
    [-1, 5, 0.5, NaN, undefined].some((at) => votes[String(at)]) || Number(votes["size"]) >= 2;
  const election = model(
    { votes: value<readonly string[]>(["a", "b"]) },
    {
      actions: (action) => ({ rest: action(() => undefined) }),
      deadlock: "allowed",
      always: { follows: ({ votes }) => !isLeader(votes as unknown as Untyped) },
    },
  );
  expect((await run(election)).missingFields).toEqual([
    "always property follows reads size, which no state has. It reads that of a list, which has only items and a length.",
  ]);
});

test("a field of the disk that is read of the whole state is reported", async () => {
  const holds = ({ nodes }: ClusterState<CountSignature>): boolean =>
    nodes.every(({ state }) => !(Number((state as unknown as Untyped | null)?.["count"]) > 2));
  expect((await run(countingCluster({ always: { holds } }))).missingFields).toEqual([
    "always property holds reads count of a node's state, which has only durable and volatile.",
  ]);
});

test.for<readonly [read: (node: Untyped) => unknown, warning: string]>([
  [(node) => node["state"]?.["volatile"]?.["count"], "count of a node's volatile, which lacks it. It is in durable."],
  [(node) => node["state"]?.["durable"]?.["seen"], "seen of a node's durable, which lacks it. It is in volatile."],
  [(node) => node["disk"]?.["seen"], "seen of a node's disk, which lacks it. It is in state.volatile."],
])("a field that is read of the wrong part of a node is reported (%#)", async ([read, warning]) => {
  const holds = ({ nodes }: ClusterState<CountSignature>): boolean =>
    nodes.every((node) => read(node as unknown as Untyped) === undefined);
  const { missingFields } = await run(countingCluster({ always: { holds }, faults: { crashRecovery: 1 } }));
  expect(missingFields).toEqual([`always property holds reads ${warning}`]);
});

test("a node's name as a field of the list of nodes is an error that says how to get the node", async () => {
  const holds = ({ nodes }: ClusterState<CountSignature>): boolean =>
    (nodes as unknown as Untyped)["left"] !== undefined;
  const { failure } = await run(countingCluster({ always: { holds } }));
  expect(failure?.error.message).toContain('nodes has no left. It is a list: use node("left").');
});

test("a misspelt field is reported in a kind of item that comes late", async () => {
  const talk = model(
    { n: value<number>(0), sent: setOf<{ readonly [field: string]: string | number }>() },
    {
      actions: (action) => ({
        send: action(({ n }) =>
          n > 100 ? undefined : { n: n + 1, sent: { add: [{ type: n < 100 ? "ping" : "commit", term: n }] } },
        ),
      }),
      deadlock: "allowed",
      always: { early: ({ sent }) => !sent.some((one) => one["type"] === "commit" && one["trem"] === 100) },
    },
  );
  expect((await run(talk)).missingFields).toEqual([
    "always property early reads trem, which no state has. Did you mean term?",
  ]);
});

test("there is no warning for Node's deep equality, a test for a text, or a model's record that looks like a node's state", async () => {
  const changing = model(
    {
      list: value<readonly number[]>([1]),
      own: value<{ readonly [field: string]: number }>({ durable: 0, volatile: 0 }),
    },
    {
      actions: (action) => ({ crash: action(({ own }) => ({ own: { ...own, crashed: 1 } })) }),
      always: {
        same: ({ list }) => isDeepStrictEqual(list, [1]) && (list as unknown as Untyped)["startsWith"] === undefined,
        once: ({ own }) => own["crashed"] !== 2,
      },
    },
  );
  const { verdict, missingFields } = await run(changing);
  expect([verdict, missingFields]).toEqual(["holds", []]);
});

test("a field of volatile may be read of the disk if some durable state has it too", () => {
  const fields = new MissingFields(() => ({ texts: new Set(["vote"]), lengthMax: 32 }));
  const state = { durable: {}, volatile: { vote: 1 } };
  fields.onNodeState(state);
  fields.watchNow("it", [{ id: "a", up: true, disk: {}, timers: [], state }], ({ disk }) => Reflect.get(disk, "vote"));
  expect(fields.sentences()).toHaveLength(1);
  fields.onNodeState({ ...state, durable: { vote: 1 } });
  expect(fields.sentences()).toEqual([]);
});
