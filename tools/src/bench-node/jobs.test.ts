import { expect, test } from "vitest";
import { jobsWith, runJobs } from "./jobs.ts";

const labelsOf = (text: string) =>
  jobsWith(text, ["quorate", "etcd"]).flatMap(({ kind, names }) => names.map((name) => `${kind}: ${name}`));

test.each([
  ["twentieth", ["quorate: three write a twentieth 12 times", "etcd: three write a twentieth 12 times"]],
  ["etcd: read all", ["etcd: put all, one by one", "etcd: read all at once"]],
  ["dance", []],
])("--only %j runs its jobs, and those that make their data", (text, labels) => {
  expect(labelsOf(text)).toEqual(labels);
});

test("without --only, all 15 jobs run with both servers", () => {
  expect(labelsOf("")).toHaveLength(30);
});

test("a job without a result is an error", async () => {
  const run = async function* () {
    yield* [];
  };
  const running = runJobs({ keys: 100, valueBytes: 1 }, [{ kind: "etcd", names: ["dance"], run }], () => "");
  await expect(running).rejects.toThrow('"etcd: dance" gave no result.');
});

test.each([null, "no space"])("the result says whether a job had an error: %s", async (error) => {
  const seen = { seconds: 1, processorSeconds: 1, pauseMs: null, turnMs: null, memory: null, stolenPercent: 0 };
  const run = async function* () {
    yield { ...seen, error };
    yield { ...seen, error: null };
  };
  const running = runJobs({ keys: 100, valueBytes: 1 }, [{ kind: "etcd", names: ["put", "read"], run }], () => "");
  expect(await running).toBe(error === null);
});
