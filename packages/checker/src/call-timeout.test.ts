import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test, vi } from "vitest";
import { model, value } from "./model/model.ts";
import { latenessOf, returnsWithin, runUntilStopped } from "./call-timeout.ts";
import type { RunResult } from "./run-result.ts";
import { run } from "./run.ts";

const forever = (): never => {
  for (;;);
};

test("a call that never returns is stopped; errors and results pass", () => {
  let done = 0;
  expect(returnsWithin(60_000, () => done++)).toBe(true);
  expect(done).toBe(1);
  expect(returnsWithin(20, forever)).toBe(false);
  const error = new Error("its own");
  expect(() =>
    returnsWithin(60_000, () => {
      throw error;
    }),
  ).toThrow(error);
});

test("a call is not blamed alone if the process has hardly run", () => {
  const usage = vi.spyOn(process, "cpuUsage");
  onTestFinished(() => usage.mockRestore());
  const latenessAfter = (microseconds: number): string | null => {
    usage.mockReturnValue({ user: microseconds, system: 0 });
    return latenessOf(20, forever, () => "f has not returned");
  };
  expect(latenessAfter(20_000)).toBe("f has not returned");
  expect(latenessAfter(0)).toMatch(/^f has not returned; or the process was paused/);
});

test("long work ends at its time limit, or by itself", () => {
  let done = 0;
  expect(runUntilStopped(20, forever)).toBe("time-limit");
  expect(runUntilStopped(Number.POSITIVE_INFINITY, () => done++)).toBe(null);
  expect(done).toBe(1);
});

test("Ctrl-C ends long work, and the process goes on", async () => {
  const module = new URL("./call-timeout.ts", import.meta.url).href;
  // The work sends the signal itself, so that it can't come before the watch for signals begins.
  const code = `
    import { runUntilStopped } from ${JSON.stringify(module)};
    const work = () => {
      process.kill(process.pid, "SIGINT");
      for (;;);
    };
    console.log(runUntilStopped(Infinity, work));
  `;
  const child = spawn(process.execPath, ["--import", "tsx", "--input-type=module", "--eval", code]);
  let said = "";
  child.stdout.on("data", (text) => (said += text));
  await once(child, "close");
  expect(said).toBe("interrupted\n");
});

/** A run that its time limit ends in this call of an action, which never returns. On a busy machine a short limit ends it earlier. */
async function runUntilCall(endlessCall: number): Promise<RunResult> {
  for (let millisecondsMax = 50; ; millisecondsMax *= 2) {
    let calls = 0;
    const next = (): undefined => (++calls === endlessCall ? forever() : undefined);
    const endless = model({ n: value<number>(0) }, { actions: (action) => ({ count: action(next) }) });
    const result = await run(endless, { millisecondsMax });
    expect(result.limit).toBe("time-limit");
    expect(calls).toBeLessThanOrEqual(endlessCall);
    if (calls === endlessCall) return result;
  }
}

test("a time limit ends a run in which a function never returns", async () => {
  expect(await runUntilCall(1)).toMatchObject({ distinct: 1, generated: 1 });
});

test("a time limit that ends the second of two equal calls leaves `Date` as it was", async () => {
  const own = Date;
  await runUntilCall(2);
  expect(Date).toBe(own);
});
