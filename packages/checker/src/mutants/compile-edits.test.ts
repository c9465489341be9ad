import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { compileEdits } from "./compile-edits.ts";
import { compileEdited } from "./compile.ts";
import { Edit } from "./edit.ts";

const folder = realpathSync(mkdtempSync(join(tmpdir(), "quorate-")));
afterAll(() => rmSync(folder, { recursive: true }));
for (const name of ["a", "b", "c"]) writeFileSync(join(folder, `${name}.ts`), `export const ${name}: number = 1;`);

function edit(file: string, replace: string, find = "= 1") {
  return new Edit(join(folder, "mutants.ts"), { id: replace, file, find, replace } as never);
}

const compile = (edits: readonly Edit[], signal = new AbortController().signal) =>
  Promise.all(compileEdits(edits, Promise.resolve(), signal));

test("each edit gives the same code as if it were compiled alone", async () => {
  const edits = [
    edit("a.ts", "= 2"),
    edit("a.ts", "= 3"),
    edit("b.ts", "= 4"),
    edit("a.ts", "= 5"),
    edit("b.ts", "= 6"),
  ];

  const codes = await compile(edits);

  expect(codes.map((code) => /const (. = \d)/.exec(code ?? "")?.[1]).join()).toBe("a = 2,a = 3,b = 4,a = 5,b = 6");
  expect(codes).toEqual(await Promise.all(edits.map((one) => compileEdited(one.file, one.plugin()))));
});

test.each([
  ["has a syntax error", edit("b.ts", "= ;")],
  ["does not apply", edit("b.ts", "= 3", "= 7")],
  ["names no file", edit("d.ts", "= 3")],
])("an edit that %s gets no code, and the others do", async (_, faulty) => {
  const codes = await compile([edit("a.ts", "= 2"), faulty, edit("c.ts", "= 4")]);

  expect(codes).toEqual([expect.stringContaining("a = 2"), null, expect.stringContaining("c = 4")]);
});

test("nothing is compiled after an interruption", async () => {
  expect(await compile([edit("a.ts", "= 2")], AbortSignal.abort())).toEqual([null]);
});
