import { expect, test } from "vitest";
import { jobsWith } from "./jobs.ts";

const labelsOf = (text: string) =>
  jobsWith(text, ["quorate", "etcd"]).flatMap(({ kind, names }) => names.map((name) => `${kind}: ${name}`));

test.each([
  ["twentieth", ["quorate: three write a twentieth 12 times", "etcd: three write a twentieth 12 times"]],
  ["etcd: read all", ["etcd: put all, one by one", "etcd: read all at once"]],
  ["dance", []],
])("--only %j runs its jobs, and those that make their data", (text, labels) => {
  expect(labelsOf(text)).toEqual(labels);
});
