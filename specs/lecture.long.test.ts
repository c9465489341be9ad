/** docs/lecture.md shows what its commands print. */

import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { blocksOf, CHECK, outputIn, ROOT } from "./testing/pages.ts";

const COMMAND = "$ npx quorate-check ";
const blocks = blocksOf("docs/lecture.md");

/** Everything that a command prints, in a folder for its traces. */
async function printed(words: readonly string[]): Promise<readonly string[]> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-lecture-"));
  try {
    const all = [CHECK, ...words, "--specs", fileURLToPath(new URL("specs", ROOT))];
    return await new Promise((resolve) => {
      // A violation that the page expects may have an exit code of its own.
      execFile(process.execPath, all, { cwd: folder, maxBuffer: 2 ** 26 }, (_, output) => {
        // In a clone, the commands that it prints need not name the folder.
        resolve(output.replaceAll(/ --specs ('[^']*'|\S+)/g, "").split("\n"));
      });
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("each block of the page is a command with its output", () => {
  expect(blocks.length).toBeGreaterThan(10);
  for (const block of blocks) expect(block.startsWith(COMMAND), block).toBe(true);
});

test.concurrent.each(blocks.map((block) => [block.split("\n", 1).join().slice(COMMAND.length), block] as const))(
  "%s",
  async (command, block) => {
    const found = await printed(command.split(" "));
    let from = 0;
    for (const line of outputIn(block)) {
      const at = found.indexOf(line, from);
      expect(
        at,
        `${line}\nafter line ${from} of\n${found.slice(from).join("\n").slice(0, 2000)}`,
      ).toBeGreaterThanOrEqual(0);
      from = at + 1;
    }
  },
);
