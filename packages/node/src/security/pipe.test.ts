import { execFileSync } from "node:child_process";
import { constants, openSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { folderWith } from "./fixture.ts";
import { readPipe } from "./pipe.ts";

test.skipIf(process.platform === "win32").for(["before", "during"])(
  "a stop %s the wait leaves the pipe closed",
  async (when) => {
    const folder = folderWith({});
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const path = join(folder, "pipe");
    execFileSync("mkfifo", [path]);
    const stop = new AbortController();
    if (when === "before") stop.abort();
    const reading = readPipe(path, stop.signal);
    stop.abort();
    await expect(reading).rejects.toMatchObject({ name: "AbortError" });
    // This fails only if there is no reader.
    expect(() => openSync(path, constants.O_WRONLY | constants.O_NONBLOCK)).toThrow("ENXIO");
  },
);
