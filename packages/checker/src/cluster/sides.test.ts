import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { run } from "../run.ts";
import { counting, countingCluster } from "../testing/counting.ts";
import { Sides } from "./sides.ts";

test("each division is there once, and none has an empty side", () => {
  const sides = new Sides(["a", "b", "c"]);
  expect(Array.from({ length: sides.count }, (_, index) => sides.at(index))).toEqual([["a"], ["a", "b"], ["a", "c"]]);
  expect(new Sides(["a"]).count).toBe(0);
});

const node = { protocol: counting, config: { peer: nodeId("n0"), max: 0 } };
const many = { nodes: Object.fromEntries(Array.from({ length: 40 }, (_, n) => [`n${n}`, node])), clients: {} };

test("many nodes without partitions need no memory for them", async () => {
  expect(await run(countingCluster(many))).toMatchObject({ verdict: "holds", distinct: 1 });
});

test("with partitions, they have too many successors", async () => {
  const { failure } = await run(countingCluster({ ...many, faults: { partitions: 1 } }));
  expect(failure?.error.message).toBe("there are more than 65536 successors");
});
