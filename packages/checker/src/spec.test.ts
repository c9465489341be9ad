import { expect, test } from "vitest";
import { setting } from "./catalog/settings.ts";
import { model, value } from "./model/model.ts";
import { choice, flag, integer, spec } from "./spec.ts";

test("a spec is data, except for its build function", () => {
  const built: unknown[] = [];
  const parameters = {
    nodes: integer("how many", { min: 1, max: 5, default: 3 }),
    order: choice("which order", ["none", "fifo"]),
    crashes: flag("whether they crash"),
    learns: flag("whether they learn", true),
  };
  const defined = spec({
    about: "something",
    parameters,
    build: (values) => {
      const { nodes, order, crashes }: { nodes: number; order: "none" | "fifo"; crashes: boolean } = values;
      built.push([nodes, order, crashes]);
      return model({ n: value<number>(0) }, { actions: () => ({}) });
    },
  });
  expect(defined).toEqual({ kind: "spec", about: "something", parameters, build: expect.any(Function) as unknown });
  expect(parameters).toEqual({
    nodes: { kind: "integer", about: "how many", min: 1, max: 5, default: 3 },
    order: { kind: "choice", about: "which order", choices: ["none", "fifo"], default: "none" },
    crashes: { kind: "flag", about: "whether they crash", default: false },
    learns: { kind: "flag", about: "whether they learn", default: true },
  });
  expect(defined.build({ nodes: 2, order: "fifo", crashes: true, learns: false }).kind).toBe("model");
  expect(built).toEqual([[2, "fifo", true]]);
});

test.each([
  [{ abuot: "a" }, "spec(...) has no option abuot. Did you mean about? There are about, parameters, matrix, build"],
  [{ about: 1 }, "about is 1, and should be a text"],
  [{ build: undefined }, "build is undefined, and should be a function"],
])("a spec with %j", (fields, message) => {
  const whole = { about: "a", build: () => model({}, { actions: () => ({}) }), ...fields } as Parameters<
    typeof spec
  >[0];
  expect(() => spec(whole)).toThrow(message);
});

test("a spec without parameters has none", () => {
  expect(spec({ about: "a", build: () => model({}, { actions: () => ({}) }) }).parameters).toEqual({});
});

test.each([[2], [integer("a bound", { min: 0, max: 2 } as never)]])("a parameter %j has no value", (bound) => {
  const parameters = { bound: bound as ReturnType<typeof integer> };
  const defined = spec({ about: "a", parameters, build: () => model({}, { actions: () => ({}) }) });
  expect(() => setting(defined, null, "s", {})).toThrow("s: the parameter bound has no default");
});
