import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { dataFile, openDatabase } from "./database.ts";
import { inFolder } from "./harness.ts";
import { pageKey } from "./record.ts";

test.runIf(process.platform === "linux")("the file is in this process's memory once, however much it grows", () =>
  inFolder(async (directory) => {
    mkdirSync(directory);
    const database = openDatabase(directory, false);
    for (let at = 0; at < 20; at++) {
      await database.commit([{ type: "put", key: pageKey(at), bytes: Buffer.alloc(1024 * 1024, at) }]);
      expect(database.read(pageKey(at))?.at(-1)).toBe(at);
    }
    const maps = readFileSync("/proc/self/maps", "utf8").split("\n");
    expect(maps.filter((line) => line.endsWith(dataFile(directory)))).toHaveLength(1);
    await database.close();
  }),
);

test.runIf(process.platform === "linux")("a process with few addresses can open it too", () =>
  inFolder(async (directory) => {
    mkdirSync(directory);
    const script = `
      import { execFileSync } from "node:child_process";
      import { readFileSync } from "node:fs";
      import { openDatabase } from "./storage/database.ts";
      const [, used] = /^VmSize:\\s+(\\d+) kB/m.exec(readFileSync("/proc/self/status", "utf8"));
      execFileSync("prlimit", ["--pid", String(process.pid), "--as=" + (used * 1024 + 4 * 1024 ** 3)]);
      const database = openDatabase(${JSON.stringify(directory)}, false);
      await database.commit([{ type: "put", key: Buffer.from("key"), bytes: Buffer.from("value") }]);
      console.log(database.read(Buffer.from("key")).toString());
      await database.close();`;
    // Otherwise the WebAssembly in tsx reserves more addresses than are left.
    const words = ["--disable-wasm-trap-handler", "--import", "tsx", "--input-type=module", "--eval", script];
    const cwd = fileURLToPath(new URL("..", import.meta.url));
    expect(execFileSync(process.execPath, words, { encoding: "utf8", cwd })).toBe("value\n");
  }),
);

test("the binding still reads its undocumented option for free space, since it would ignore an unknown one", () => {
  const source = new URL("src/env.cpp", import.meta.resolve("lmdb"));
  expect(readFileSync(source, "utf8")).toContain('"maxFreeSpaceToRetain"');
});
