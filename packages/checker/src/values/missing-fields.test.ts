import { expect, test } from "vitest";
import type { ClusterState, NodeView } from "../cluster/cluster.ts";
import { model, value } from "../model/model.ts";
import { projection } from "../projection.ts";
import { resultJson } from "../report/json.ts";
import { run } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import type { CountSignature } from "../testing/counting.ts";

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
