/** Tests `bin/stored-code.cjs` with a small script. */

import { spawnSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { crc32 } from "node:zlib";
import { afterAll, expect, test } from "vitest";

const TOOL = fileURLToPath(new URL("../../bin/stored-code.cjs", import.meta.url));

/** Runs the script, and ends when all is stored. */
const UNTIL_STORED = `
  import { readdirSync } from "node:fs";
  import { setTimeout as sleep } from "node:timers/promises";
  import { runStored } from ${JSON.stringify(TOOL)};
  runStored(process.argv[1]);
  while (!readdirSync(".").some((file) => file.endsWith(".code"))) await sleep(20);
`;
const TO_ITS_END = `import { runStored } from ${JSON.stringify(TOOL)}; runStored(process.argv[1]);`;
const WARM_AT_ONCE = `
  import timers from "node:timers/promises";
  timers.setTimeout = async () => undefined;
  (await import(${JSON.stringify(TOOL)})).runStored(process.argv[1]);
`;

const folders: string[] = [];
afterAll(() => folders.forEach((folder) => rmSync(folder, { recursive: true })));

class Folder {
  readonly path: string = realpathSync(mkdtempSync(join(tmpdir(), "stored-code-")));

  constructor() {
    folders.push(this.path);
    this.write(scriptOf("one"));
  }

  write(script: string): void {
    writeFileSync(join(this.path, "main.js"), script);
  }

  run(program: string, ...flags: readonly string[]): string {
    const words = [...flags, "--input-type=module", "--eval", program, join(this.path, "main.js")];
    const { stdout, stderr } = spawnSync(process.execPath, words, { cwd: this.path, encoding: "utf8" });
    return stdout + stderr;
  }

  stored(): string {
    return join(this.path, readdirSync(this.path).find((file) => file.endsWith(".code")) ?? "nothing is stored");
  }
}

/** The word is in a function, so it is also in the stored code. */
function scriptOf(word: string): string {
  return `(function (require, module, exports, placeOf) {
    exports.serving = Promise.resolve({ isRestart: false });
    exports.withUsualFlags = (action) => action();
    const word = () => "${word}";
    require("node:fs").writeSync(1, word());
  })`;
}

/** A folder whose script prints "two" without stored code, and "one" with it. */
function withCodeOfOne(): Folder {
  const folder = new Folder();
  expect(folder.run(UNTIL_STORED)).toBe("one");
  folder.write(scriptOf("two"));
  // The code is used only with its own script, so it gets the checksum of the new one.
  const bytes = readFileSync(folder.stored());
  bytes.writeUInt32LE(crc32(scriptOf("two")), 4);
  writeFileSync(folder.stored(), bytes);
  return folder;
}

test("a later run uses the stored code, unless it is damaged", () => {
  const folder = withCodeOfOne();
  expect(folder.run(TO_ITS_END)).toBe("one");

  const bytes = readFileSync(folder.stored());
  bytes.writeUInt8(bytes.readUInt8(bytes.length >> 1) ^ 1, bytes.length >> 1);
  writeFileSync(folder.stored(), bytes);
  expect(folder.run(TO_ITS_END)).toBe("two");

  writeFileSync(folder.stored(), bytes.subarray(0, 3));
  expect(folder.run(TO_ITS_END)).toBe("two");
});

test("a new script of the same length does not run with the code of the old one", () => {
  const folder = new Folder();
  folder.run(UNTIL_STORED);
  folder.write(scriptOf("two"));

  expect(folder.run(TO_ITS_END)).toBe("two");
});

test("the first restart adds its functions to the code, and no other later run stores it", () => {
  const folder = new Folder();
  folder.write(`(function (require, module, exports) {
    const print = (text) => require("node:fs").writeSync(1, text);
    const readData = () => print("reads data;");
    exports.serving = Promise.resolve({ isRestart });
    exports.withUsualFlags = (action) => (print("stores"), action());
    if (isRestart) readData();
  })`);
  const printed = [false, false, true, true].map((isRestart) =>
    folder.run(`globalThis.isRestart = ${isRestart}; ${WARM_AT_ONCE}`),
  );
  expect(printed).toEqual(["stores", "", "reads data;stores", "reads data;"]);
  expect(readFileSync(folder.stored()).includes("reads data;")).toBe(true);
});

test("functions that have not run lately are stored too", () => {
  const folder = new Folder();
  folder.write(scriptOf("one").replace(/\}\)$/, "setImmediate(gc); })"));
  // With the second flag, each collection deletes the code of all functions that do not run at the moment.
  folder.run(UNTIL_STORED, "--expose-gc", "--stress-flush-code");
  expect(readFileSync(folder.stored()).includes("one")).toBe(true);
});

test("code that another user could have written is not used", () => {
  const folder = withCodeOfOne();
  chmodSync(folder.stored(), 0o664);
  expect(folder.run(TO_ITS_END)).toBe("two");
  chmodSync(folder.stored(), 0o644);
  expect(folder.run(TO_ITS_END)).toBe("one");

  if (process.getuid?.() !== 0) return;
  chownSync(folder.stored(), 65_534, 65_534);
  expect(folder.run(TO_ITS_END)).toBe("two");
});

test("a script runs where another has taken the place of its code", () => {
  const folder = new Folder();
  folder.run(UNTIL_STORED);
  const taken = folder.stored();
  const other = new Folder();
  mkdirSync(join(other.path, taken.slice(folder.path.length)));

  expect(other.run(TO_ITS_END)).toBe("one");
});

test("a script runs on if its code can't be stored", () => {
  const folder = new Folder();
  const failing = `(function (require, module, exports) {
    exports.serving = Promise.resolve({ isRestart: false });
    const busy = setInterval(() => undefined, 1_000);
    exports.withUsualFlags = () => {
      clearInterval(busy);
      // A rejection that nothing handles would end the process before this.
      setTimeout(() => require("node:fs").writeSync(1, "runs on"), 0);
      throw new Error("no memory is left");
    };
  })`;
  folder.write(failing);
  expect(folder.run(TO_ITS_END)).toBe("runs on");
});
