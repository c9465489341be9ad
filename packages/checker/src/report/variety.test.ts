import { expect, test } from "vitest";
import type { Part } from "../engine/parts.ts";
import { varietyOf } from "./variety.ts";

const part = (name: string, values: readonly unknown[]): Part => ({
  name,
  values: { size: values.length, value: (index) => values[index] },
  read: () => undefined,
});

test("the parts and fields with most values come first, and constants are left out", () => {
  const logs = Array.from({ length: 12 }, (_, index) => ({ log: [index], term: index % 3, disk: { kind: "none" } }));
  expect(varietyOf([part("phase", ["a", "b"]), part("nodes.n1", logs), part("constant", [1])])).toEqual([
    {
      part: "nodes.n1",
      values: 12,
      fields: [
        { field: "log", values: 12 },
        { field: "term", values: 3 },
      ],
    },
    { part: "phase", values: 2, fields: [] },
  ]);
});
