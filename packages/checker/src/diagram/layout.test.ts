import { expect, test } from "vitest";
import { functionOf, model } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { successorsOf } from "../trace/trace.ts";
import type { Diagram } from "./diagram.ts";
import { diagramOf } from "./from-trace.ts";
import { layoutOf } from "./layout.ts";

test("a drawing is not wider than the window if its texts have room", () => {
  const walkers = model(
    { at: functionOf(["ada", "bob", "cyn"], "home") },
    {
      actions: (action) => ({
        go: action({ who: ["ada", "bob", "cyn"] }, (_, { who }) => ({ at: { [who]: "work" } })),
      }),
    },
  );
  const system = systemOf(walkers);
  const trace = successorsOf(system, true).map((found) => ({ action: null, state: system.describeState(found) }));
  const diagram = diagramOf(trace, null);
  for (let available = 600; available <= 1_600; available += 1) {
    expect(layoutOf(diagram, available).width).toBeLessThanOrEqual(available);
  }
});

test.each<[string, (at: number) => string, string]>([
  ["at the beginning", (at) => `${at}.eu-central.client`, "1.eu-cen…"],
  ["at the end", (at) => `eu-central.client${at}`, "eu-…ient1"],
  ["in the middle", (at) => `eu-central-${at}.client`, "eu-…1.cl…"],
  ["in two places", (at) => `eu-central-${at % 2}.client-${at >> 1}`, "eu-ce… #2"],
  ["after wide characters", (at) => `投票投票投票投票${at}`, "投…投票1"],
])("shortened names of lanes that differ %s stay different", (_, nameOf, second) => {
  const lanes = Array.from({ length: 8 }, (_lane, at) => ({ name: nameOf(at), kind: "node" }) as const);
  const diagram: Diagram = { lanes, steps: [], arrows: [], spans: [], finding: null, loop: null };
  const names = layoutOf(diagram, 600).lanes.map(({ shortName }) => shortName);
  expect(new Set(names).size).toBe(lanes.length);
  expect(names[1]).toBe(second);
});
