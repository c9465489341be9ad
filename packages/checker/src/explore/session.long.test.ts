import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Workplace } from "../testing/workplace.ts";
import { Session } from "./session.ts";

const counter = (head: string): string => `
  import { model, spec, value } from "@quorate/checker";
  ${head}
  export default spec({ about, build: () => model({ n: value(0) }, { actions: (action) => ({ stay: action(() => ({})) }) }) });`;

function start(specFile: string): Promise<Session> {
  const files = { name: "mine", specFile, manifestFile: `${specFile}.json`, mutantsFile: `${specFile}.none` };
  const limits = { statesMax: 10, millisecondsMax: Infinity };
  return Session.start({ files, model: null, assignments: [], limits, command: "" });
}

test("an import is loaded once it exists, and again once its syntax error is gone", async () => {
  const workplace = new Workplace();
  workplace.write("mine.ts", counter(`const about = "first";`));
  const specFile = join(workplace.folder, "mine.ts");
  const session = await start(specFile);
  onTestFinished(async () => {
    await session.close();
    workplace.remove();
  });
  await expect.poll(() => session.status.search.isRunning).toBe(false);

  workplace.write("mine.ts", counter(`import { about } from "./new/folder/about.ts";`));
  await expect.poll(() => session.status.fault).toContain("Cannot find module");
  workplace.write("new/folder/about.ts", "export const about = ;");
  await expect.poll(() => session.status.changed).toMatch(/about\.ts$/);
  expect(session.status.fault).not.toBe("");
  workplace.write("new/folder/about.ts", `export const about = "second";`);
  await expect.poll(() => session.status).toMatchObject({ about: "second", fault: "" });
});

test("a module with a computed name is watched too", async () => {
  const workplace = new Workplace();
  workplace.write("about.ts", `export const about = "first";`);
  workplace.write("mine.ts", counter(`const { about } = await import(new URL("about.ts", import.meta.url).href);`));
  const session = await start(join(workplace.folder, "mine.ts"));
  onTestFinished(async () => {
    await session.close();
    workplace.remove();
  });
  workplace.write("about.ts", `export const about = "second";`);
  await expect.poll(() => session.status).toMatchObject({ about: "second", fault: "" });
});

test.for([
  ["tsconfig.json", "@about", `{ "compilerOptions": { "paths": { "@about": ["./second.js"] } } }`],
  ["first.ts", "./first.js", `export const about = "second";`],
] as const)("%s can lead an import elsewhere", async ([file, name, text]) => {
  const workplace = new Workplace();
  for (const word of ["first", "second"]) workplace.write(`${word}.js`, `export const about = "${word}";`);
  workplace.write("tsconfig.json", `{ "compilerOptions": { "paths": { "@about": ["./first.js"] } } }`);
  workplace.write("mine.ts", counter(`import { about } from "${name}";`));
  const session = await start(join(workplace.folder, "mine.ts"));
  onTestFinished(async () => {
    await session.close();
    workplace.remove();
  });
  expect(session.status.about).toBe("first");
  workplace.write(file, text);
  await expect.poll(() => session.status).toMatchObject({ about: "second", fault: "" });
});

test("a change while the spec is loaded for the first time is not missed", async () => {
  const workplace = new Workplace();
  const specFile = join(workplace.folder, "mine.ts");
  const save = `writeFileSync(${JSON.stringify(specFile)}, ${JSON.stringify(counter(`const about = "second";`))});`;
  workplace.write("mine.ts", counter(`import { writeFileSync } from "node:fs"; ${save} const about = "first";`));
  const session = await start(specFile);
  onTestFinished(async () => {
    await session.close();
    workplace.remove();
  });
  await expect.poll(() => session.status).toMatchObject({ about: "second", fault: "" });
});

test("code that never ends to load keeps neither the next change from being loaded, nor the session from ending", async () => {
  const workplace = new Workplace();
  onTestFinished(() => workplace.remove());
  workplace.write("mine.ts", counter(`const about = "first";`));
  const specFile = join(workplace.folder, "mine.ts");
  const session = await start(specFile);
  await expect.poll(() => session.status.search.isRunning).toBe(false);
  const hang = async (name: string): Promise<void> => {
    const sign = join(workplace.folder, name);
    const head = `import { writeFileSync } from "node:fs"; writeFileSync(${JSON.stringify(sign)}, ""); for (;;);`;
    workplace.write("mine.ts", counter(head));
    await expect.poll(() => existsSync(sign)).toBe(true);
  };

  await hang("once");
  workplace.write("mine.ts", counter(`const about = "second";`));
  await expect.poll(() => session.status).toMatchObject({ about: "second", fault: "", search: { isRunning: false } });
  await hang("again");
  await session.close();
});
