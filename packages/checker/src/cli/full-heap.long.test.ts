import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { totalmem } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, expect, test } from "vitest";
import { EXIT } from "../exit.ts";
import { Workplace } from "../testing/workplace.ts";

const workplace = new Workplace();
afterAll(() => workplace.remove());

/** A spec with large values and without an end. */
const largeSpec = (action = "go", by = "[1, 2, 3]", most = "1e15") =>
  `import { model, spec, value } from "@quorate/checker";
  const next = ({ n }, by) => ({ n: (3 * n + by) % 1e15, list: Array.from({ length: 100 }, (_, index) => index + n) });
  const actions = (action) => ({ ${action}: action({ by: ${by} }, ({ at }, { by }) => ({ at: next(at, by) })) });
  const always = { small: ({ at }) => at.n < ${most} };
  export default spec({ about: "Large values.", build: () => model({ at: value({ n: 0, list: [] }) }, { actions, always }) });`;
workplace.write("large.ts", largeSpec());

const withHeap = (mebibytes: number, ...words: string[]) =>
  workplace.checkIn(".", words, { NODE_OPTIONS: `--max-old-space-size=${mebibytes}` });

/**
 * For tests of the advice's wording. With the usual space for young objects, V8 has to look through all of so small a heap whenever
 * that space is full, and a run takes twice as long.
 */
const FEW_YOUNG = "--max-semi-space-size=4";

const WARNING =
  "Node's heap of 64 MiB is full, so no more states were explored. " +
  "If the machine has more memory, set NODE_OPTIONS=--max-old-space-size=128 or higher.";

test.concurrent("a heap that is full ends a run, and not the process", async () => {
  // Scripts often add a size to one that is set already.
  const environment = { NODE_OPTIONS: '--max-old-space-size=4000 --max-old-space-size="60"' };
  const { stdout, code } = await workplace.checkIn(".", ["run", "growing.ts", "--json"], environment);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "incomplete", limit: "memory" });
  expect(code).toBe(EXIT.incomplete);
});

test.concurrent("so many choices that they only just fill the heap are refused too", async () => {
  workplace.write("choices.ts", largeSpec("pick", "Array.from({ length: 30_000 }, (_, index) => index)"));
  const { stderr, code } = await withHeap(64, "run", "choices.ts");
  expect(stderr).toContain("action pick has 30,000 choices of its parameters (30,000 of by)");
  expect(code).toBe(EXIT.load);
});

test.concurrent.for(["1", "2"])("with --workers %s, there is room for a report with advice", async (workers) => {
  const { stdout, stderr, code } = await withHeap(64, "run", "large.ts", "--json", "--workers", workers);
  expect(code).toBe(EXIT.incomplete);
  expect(JSON.parse(stdout)).toMatchObject({ verdict: "incomplete", limit: "memory", warnings: [WARNING] });
  expect(stderr).not.toContain("--disk");
});

test.concurrent("a simulation has the same advice", async () => {
  expect((await withHeap(64, "simulate", "large.ts")).stdout).toContain(WARNING);
});

test.concurrent("so has a replay that searches for its bug", async () => {
  workplace.write("changed.ts", largeSpec("before", "[1]", "1e12"));
  expect((await workplace.check("run", "changed.ts", "--trace", "changed.json")).code).toBe(EXIT.safety);
  workplace.write("changed.ts", largeSpec());
  const { stdout, code } = await withHeap(64, "replay", "changed.json");
  expect([code, stdout]).toEqual([EXIT.incomplete, expect.stringContaining(`was stopped (memory).\n${WARNING}`)]);
});

test.concurrent("a size on Node's command line can't be changed by NODE_OPTIONS", async () => {
  const command = fileURLToPath(new URL("../../bin/check.mjs", import.meta.url));
  const words = [FEW_YOUNG, "--max-old-space-size=64", command, "run", "large.ts"];
  await expect(promisify(execFile)(process.execPath, words, { cwd: workplace.folder })).rejects.toMatchObject({
    code: EXIT.incomplete,
    stdout: expect.stringContaining("start Node with --max-old-space-size=128 or higher."),
  });
});

test.concurrent("a checkpoint that is too large for the heap is refused, and kept", async () => {
  // At a limit of depth, all states are saved.
  const words = ["run", "large.ts", "--checkpoint", "saved", "--max-depth"];
  await withHeap(512, ...words, "10");
  const { stderr, code } = await withHeap(64, ...words, "11");
  expect(stderr).toContain("Node's heap had 512 MiB then, and has only 64 MiB now; set NODE_OPTIONS=");
  expect([code, existsSync(join(workplace.folder, "saved"))]).toEqual([EXIT.load, true]);
});

test.concurrent("a small checkpoint goes on with a smaller heap", async () => {
  const words = ["run", "large.ts", "--checkpoint", "small", "--json", "--max-depth"];
  await withHeap(4096, ...words, "2");
  expect(JSON.parse((await withHeap(512, ...words, "3")).stdout)).toMatchObject({ limit: "max-depth", distinct: 40 });
});

test.concurrent("a percentage counts instead of a size, as for Node, and the advice names it", async () => {
  const percent = (100 * 64.5 * 2 ** 20) / Math.min(totalmem(), process.constrainedMemory() || Infinity);
  const NODE_OPTIONS = `--max-old-space-size-percentage=${percent.toExponential()} --max-old-space-size=4000 ${FEW_YOUNG}`;
  const { stdout, code } = await workplace.checkIn(".", ["run", "large.ts"], { NODE_OPTIONS });
  expect([code, stdout]).toEqual([EXIT.incomplete, expect.stringContaining("Node's heap of 64 MiB is full")]);
  expect(stdout).toContain("raise --max-old-space-size-percentage until it gives 128 MiB or more.");
});
