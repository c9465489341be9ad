import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { log } from "@quorate/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { readContents } from "./contents.ts";
import { dataFile } from "./database.ts";
import { crashed, inFolder, open } from "./harness.ts";

async function store(directory: string, head: string): Promise<void> {
  const storage = await open(directory, { sync: false });
  await storage.write({ head, entries: log.emptyLog(0), snapshot: null });
  await storage.close();
}

test("the copy of a crash is whole, though LMDB commits while its file is copied", () =>
  inFolder(async (directory) => {
    const [later, head] = [`${directory}-later`, "long".repeat(50_000)];
    await store(directory, "short");
    fs.cpSync(directory, later, { recursive: true });
    await store(later, head);

    const { cpSync } = fs;
    const copying = vi.spyOn(fs, "cpSync").mockImplementationOnce((_, copy) => {
      // The length is that before the commit, and the content that after it.
      const { size } = fs.statSync(dataFile(directory));
      cpSync(later, directory, { recursive: true });
      cpSync(directory, copy, { recursive: true });
      fs.truncateSync(dataFile(String(copy)), size);
    });
    syncBuiltinESMExports();
    onTestFinished(() => {
      copying.mockRestore();
      syncBuiltinESMExports();
    });
    expect(readContents(crashed(directory, "copy"))?.written?.head).toMatchObject({ head });
  }));
