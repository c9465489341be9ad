import { cpSync, linkSync, mkdirSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { DATA_FILE, JOURNAL_FILES } from "./file-names.ts";
import { inFolder, open } from "./harness.ts";
import { HeldFiles } from "./held-files.ts";

const FILES = [DATA_FILE, ...JOURNAL_FILES];
type Change = (path: string) => void;

const remove: Change = (path) => rmSync(path, { recursive: true });
const rename: Change = (path) => renameSync(path, `${path}.old`);
const replace: Change = (path) => {
  rename(path);
  cpSync(`${path}.old`, path, { recursive: true });
};

/** The message after a change of the directory, or null. */
async function lossAfter(change: Change): Promise<string | null> {
  let message: string | null = null;
  await inFolder(async (directory) => {
    await (await open(directory, { sync: false })).close();
    const files = new HeldFiles(directory);
    change(directory);
    message = (await files.loss())?.message ?? null;
    await files.close();
  });
  return message;
}

test.for(FILES)("%s is missed if it is deleted, replaced or moved away", async (file) => {
  const after = (change: Change) => lossAfter((directory) => change(join(directory, file)));
  expect(await after(remove)).toContain(`${file} was deleted while`);
  expect(await after(replace)).toContain(`${file} was replaced`);
  expect(await after(rename)).toContain(`${file} was deleted or moved away`);
});

test("a relative path stays so, since the member may not be allowed into the folders above", async () => {
  await inFolder(async (directory) => {
    await (await open(directory, { sync: false })).close();
    const files = new HeldFiles(relative(".", directory));
    expect(files.place()).toBe(relative(".", directory));
    await files.close();
  });
});

test("a directory is missed if it is deleted, or a copy takes its place", async () => {
  expect(await lossAfter(remove)).toContain("was deleted");
  expect(await lossAfter(replace)).toContain("was replaced");
});

test("a directory is missed if it is deleted under another name, or has left only hard links", async () => {
  const renameAndRemove: Change = (directory) => {
    rename(directory);
    remove(`${directory}.old`);
  };
  const linkAndRemove: Change = (directory) => {
    for (const file of FILES) linkSync(join(directory, file), `${directory}-${file}`);
    remove(directory);
  };
  expect(await lossAfter(renameAndRemove)).toContain("was deleted");
  expect(await lossAfter(linkAndRemove)).toContain("was deleted");
});

test.for<[string, Change]>([
  ["nothing", () => undefined],
  ["an empty folder", (directory) => mkdirSync(directory)],
  ["a link to it", (directory) => symlinkSync(`${directory}.old`, directory)],
  ["the directory itself", (directory) => renameSync(`${directory}.old`, directory)],
])("a renamed directory has lost nothing if %s takes its place", async ([, fill]) => {
  const change: Change = (directory) => {
    rename(directory);
    fill(directory);
  };
  expect(await lossAfter(change)).toBeNull();
});
