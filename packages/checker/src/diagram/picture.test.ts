import { expect, test } from "vitest";
import { diagramOf } from "./from-trace.ts";
import { pictureOf } from "./picture.ts";

test("a picture of many variables is as wide as their values need", () => {
  const state = { a: 0, b: 0, c: 0, d: 0, e: 0, f: 0, sent: [{ to: 1, index: 0, term: 2, value: 3 }] };
  const picture = pictureOf(diagramOf([{ action: null, state }]), 830);
  expect(picture).toContain("<tspan>[{to: 1, index: 0, term: 2, value: 3}]</tspan>");
});
