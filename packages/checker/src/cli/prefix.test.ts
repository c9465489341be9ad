import { expect, onTestFinished, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";

test.each([
  ["always: { p: () => false }", true],
  ["leadsTo: { p: [() => true, () => false] }", true],
  ["always: { p: () => false }", false],
])("the trace, the pictures and the replay of %s name a prefix: %s", async (property, hasPrefix) => {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  workplace.write(
    "late.ts",
    `import { cluster, spec } from "@quorate/checker";
     const idle = () => ({ state: { durable: 0, volatile: null }, effects: [] });
     const nodes = { ann: { protocol: { name: "idle", initial: () => 0, start: idle, step: idle }, config: null } };
     const prefix = ${hasPrefix} ? [{ restart: "ann" }] : [];
     export default spec({ about: "late", build: () => cluster({ nodes, prefix, ${property} }) });`,
  );
  await workplace.check("run", "late.ts", "--trace", "a.json", "--svg", "a.svg", "--mermaid", "a.mmd");
  const { stdout } = await workplace.check("replay", "a.json", "--svg", "b.svg");
  const texts = [stdout, ...["a.html", "a.svg", "a.mmd", "b.svg"].map((file) => workplace.read(file))];
  expect(texts.map((text) => text.includes("This run begins after the model"))).toEqual(texts.map(() => hasPrefix));
  expect(workplace.read("a.json").includes('"prefix": true')).toBe(hasPrefix);
});
