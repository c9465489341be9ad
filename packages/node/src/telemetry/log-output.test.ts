import { execFileSync, spawnSync } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, readFileSync, readSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { openOutput } from "./log-output.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-log-output-"));
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs a program with `output` and `path` in a process of its own, which is ended if it hangs. */
function runWith(path: string, program: string): string {
  const start = `
    import { openOutput } from ${JSON.stringify(join(import.meta.dirname, "log-output.ts"))};
    const output = openOutput(process.argv[1]);`;
  const words = ["--import", "tsx", "--input-type=module", "--eval", start + program, path];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: "utf8", timeout: 60_000 });
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return stdout;
}

test.each([
  ["whole", "earlier\n", "earlier\nlater\n"],
  ["cut", "earl", "earl\nlater\n"],
  ["empty", "", "later\n"],
])("a line follows on a line of its own in a file that is %s", (name, before, after) => {
  const file = join(folder, name);
  writeFileSync(file, before);
  openOutput(file).write("later\n");
  expect(readFileSync(file, "utf8")).toBe(after);
});

test.skipIf(process.platform === "win32")("/dev/stdout may be a socket", () => {
  expect(runWith("/dev/stdout", `output.write("line\\n");`)).toBe("line\n");
});

describe.skipIf(process.platform !== "linux")("an output that takes no more", () => {
  /** A named pipe, and a reader that does not wait. */
  function pipeOf(name: string): { path: string; openReader: () => number } {
    const path = join(folder, name);
    execFileSync("mkfifo", [path]);
    return { path, openReader: () => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK) };
  }

  test("gets the first MiB of lines whole once there is room", () => {
    const file = join(folder, "limited");
    runWith(
      file,
      `const { execFileSync } = await import("node:child_process");
      const limit = (bytes) => execFileSync("prlimit", ["--pid=" + process.pid, "--fsize=" + bytes + ":"]);
      limit(1500);
      for (let number = 0; number < 3000; number++) output.write(number + " " + "é".repeat(510) + "\\n");
      limit("unlimited");
      output.write("last\\n");`,
    );
    const lines = readFileSync(file, "utf8").trimEnd().split("\n");
    expect(lines.pop()).toBe("last");
    expect(lines).toEqual(lines.map((_, number) => `${number} ${"é".repeat(510)}`));
    expect(lines.length).toBeGreaterThan(1_000);
    expect(lines.length).toBeLessThan(1_030);
  });

  test("does not hold the process if its reader does not read", () => {
    const { path, openReader } = pipeOf("unread");
    const reader = openReader();
    onTestFinished(() => closeSync(reader));
    const program = `for (let count = 0; count < 3000; count++) output.write("x".repeat(1000) + "\\n"); console.log("done");`;
    expect(runWith(path, program)).toBe("done\n");
  });

  test("gives the waiting lines to the next reader, also without a further line", () => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const { path, openReader } = pipeOf("reopened");
    const first = openReader();
    const output = openOutput(path);
    closeSync(first);
    output.write("waited\n");
    const second = openReader();
    onTestFinished(() => closeSync(second));
    vi.runOnlyPendingTimers();
    const bytes = Buffer.alloc(100);
    expect(bytes.toString("utf8", 0, readSync(second, bytes))).toBe("waited\n");
  });
});
