import { run } from "@quorate/checker";
import { expect, test } from "vitest";
import spec from "./spec.ts";

const defaults = Object.entries(spec.parameters).map(([name, parameter]) => [name, parameter.default]);

test.for([
  { fault: "losses", distinct: 149_808 },
  { fault: "duplications", distinct: 316_322 },
])(
  "a reduced search with $fault keeps its count, since users' manifests have such counts",
  async ({ fault, distinct }) => {
    const subject = spec.build({ ...Object.fromEntries(defaults), crashes: 1, learners: 1, [fault]: 1 });
    expect(await run(subject, { reduce: true })).toMatchObject({ verdict: "holds", distinct });
  },
);
