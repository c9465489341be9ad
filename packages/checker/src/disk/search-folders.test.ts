import {
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { isLocal, makeSearchFolder, removeLeftovers } from "./search-folders.ts";

/** Above the highest id that Linux gives to a process. */
const ENDED = 2 ** 22 + 1;

/** A folder for `--disk`, with the folder of a search in it. @param rename gets the name for a process that has ended */
function leftover(rename: (ended: string, own: string) => string = (ended) => ended) {
  const above = mkdtempSync(join(tmpdir(), "quorate-left-"));
  onTestFinished(() => rmSync(above, { recursive: true }));
  const own = basename(makeSearchFolder(above));
  const folder = join(above, rename(own.replace(`-${process.pid}-`, `-${ENDED}-`), own));
  renameSync(join(above, own), folder);
  for (const file of ["states", "states.new", "frontier-12"]) writeFileSync(join(folder, file), "");
  return { above, folder };
}

/** Expects that no file is removed. @returns the sentences */
function kept({ above, folder }: ReturnType<typeof leftover>): readonly string[] {
  const before = readdirSync(folder);
  const sentences = removeLeftovers(above);
  expect(readdirSync(folder)).toEqual(before);
  return sentences;
}

const NAMED = [expect.stringContaining("If that no longer runs, delete the folder.")];

test.for([
  ["a running process", (_: string, own: string) => own],
  ["another machine or container", () => `quorate-check-0123456789abcdef-${ENDED}-aB3dE6`],
  ["an earlier version", () => "quorate-check-aB3dE6"],
] as const)("the folder of %s stays, and is named", ([, rename]) => {
  expect(kept(leftover(rename))).toEqual(NAMED);
});

test("a user's copy of a folder stays", () => {
  expect(kept(leftover((ended) => `${ended}.copy`))).toEqual([]);
});

describe.runIf(isLocal(tmpdir()))("the folder of a process that has ended", () => {
  test("is removed", () => {
    const { above, folder } = leftover();
    expect(removeLeftovers(above)).toEqual([`removed ${folder}, which an earlier run has left.`]);
    expect(readdirSync(above)).toEqual([]);
  });

  test("stays if a user has put something into it", () => {
    const [withFile, withFolder] = [leftover(), leftover()];
    writeFileSync(join(withFile.folder, "notes"), "");
    mkdirSync(join(withFolder.folder, "frontier-1"));
    expect([kept(withFile), kept(withFolder)]).toEqual([NAMED, NAMED]);
  });

  test("stays if it is a link", () => {
    const left = leftover();
    renameSync(left.folder, join(left.above, "moved"));
    symlinkSync("moved", left.folder);
    expect(kept(left)).toEqual(NAMED);
  });

  test.runIf(process.geteuid?.() === 0)("stays if it is another user's", () => {
    const left = leftover();
    chownSync(left.folder, 1, 1);
    expect(kept(left)).toEqual(NAMED);
  });
});
