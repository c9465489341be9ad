/** Options of a cluster that name nodes: only the permutations that keep them are used. */

import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { run } from "../run.ts";
import type { RunResult } from "../run.ts";

interface Greeter extends Signature {
  readonly config: readonly string[];
  readonly durable: null;
  readonly volatile: number;
}

/** Greets the other nodes, and counts their greetings. */
const protocol: Protocol<Greeter> = {
  name: "greeter",
  initial: () => null,
  start: (others) => ({
    state: { durable: null, volatile: 0 },
    effects: others.map((to) => ({ type: "send", to: nodeId(to), message: { type: "hello" }, after: "now" })),
  }),
  step: (_, { volatile }, { type }) => ({
    state: { durable: null, volatile: type === "receive" ? Math.min(3, volatile + 1) : volatile },
    effects: [],
  }),
};

type Options = Pick<Cluster["options"], "network" | "faults">;

function greeters(names: readonly string[], options: Options, interchangeable: readonly string[] = names): Cluster {
  const nodes = names.map((name) => [name, { protocol, config: names.filter((other) => other !== name) }] as const);
  const symmetry = { interchangeable: [interchangeable] };
  return cluster<Greeter>({ nodes: Object.fromEntries(nodes), symmetry, ...options });
}

/** The result with symmetry, which must have the verdict and the counts of the full search. */
async function compared(subject: Cluster): Promise<RunResult> {
  const { distinct, generated, depth } = await run(subject);
  const result = await run(subject, { reduce: "symmetry" });
  expect(result.failure?.error.message).toBeUndefined();
  expect(result).toMatchObject({ verdict: "holds", distinct, generated, depth });
  return result;
}

test.each<readonly [string, string, readonly string[]]>([
  ["one link of three, whose ends can be exchanged", "abc", ["ab"]],
  ["two links that are written in opposite directions", "abc", ["ab", "ca"]],
  ["a link that is listed twice", "abc", ["ab", "ba", "ac"]],
  ["a chain of four, which can be reversed", "abcd", ["ac", "ad", "bd"]],
])("network.cut: %s", async (_, names, pairs) => {
  const cut = pairs.map((pair) => [pair.charAt(0), pair.charAt(1)] as const);
  const { reduction } = await compared(greeters(names.split(""), { network: { cut } }));
  expect(reduction?.on).toEqual(["symmetry"]);
});

test("if no permutation keeps network.cut, the search is in full and says why", async () => {
  const { reduction } = await compared(greeters(["a", "b", "c"], { network: { cut: [["a", "b"]] } }, ["b", "c"]));
  expect(reduction).toMatchObject({ on: [], off: [expect.stringContaining("other links would be cut")] });
});

test("a byzantine node is not exchanged with a correct one, even if it has no message to forge", async () => {
  const quiet = { protocol, config: [] };
  const nodes = { a: quiet, b: quiet, c: quiet };
  const symmetry = { interchangeable: [["a", "b", "c"]] };
  await compared(cluster<Greeter>({ nodes, symmetry, faults: { byzantine: ["a"], crashStop: 1 } }));
});
