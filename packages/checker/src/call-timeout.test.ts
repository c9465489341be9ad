import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, onTestFinished, test, vi } from "vitest";
import { model, value } from "./model/model.ts";
import { latenessOf, returnsWithin, runUntilStopped } from "./call-timeout.ts";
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

test("a time limit ends a run in which a function never returns", async () => {
  // Each search makes the first call, however busy the machine is.
  const endless = model({ n: value<number>(0) }, { actions: (action) => ({ count: action(forever) }) });
  expect(await run(endless, { millisecondsMax: 50 })).toMatchObject({ limit: "time-limit", distinct: 1, generated: 1 });
});

test("a time limit that ends the second of two equal calls leaves `Date` as it was", async () => {
  const own = Date;
  let calls = 0;
  const next = (): undefined => (++calls === 2 ? forever() : undefined);
  const endless = model({ n: value<number>(0) }, { actions: (action) => ({ count: action(next) }) });
  expect(await run(endless, { millisecondsMax: 50 })).toMatchObject({ limit: "time-limit" });
  expect(calls).toBe(2);
  expect(Date).toBe(own);
});
