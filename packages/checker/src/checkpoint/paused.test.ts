import { Script } from "node:vm";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { run } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";

test("a search that seems to hang keeps its checkpoint, since the process may only have been paused", async () => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const checkpoint = { file: join(folder, "search"), identity: {} };
  await run(countingCluster(), { checkpoint, depthMax: 2 });
  const timedOut = vi.spyOn(Script.prototype, "runInThisContext").mockImplementationOnce(() => {
    throw Object.assign(new Error("It timed out."), { code: "ERR_SCRIPT_EXECUTION_TIMEOUT" });
  });
  onTestFinished(() => timedOut.mockRestore());
  expect((await run(countingCluster(), { checkpoint })).verdict).toBe("failed");
  expect(existsSync(checkpoint.file)).toBe(true);
});
