import { expect, onTestFinished, test, vi } from "vitest";
import { memberEvents } from "./events.ts";
import { createLogger } from "./log.ts";
import type { MemberMetrics } from "./metrics.ts";

test("refused writes are all counted, and logged once a minute", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const [warn, onWriteRefused] = [vi.fn(), vi.fn()];
  const log = { ...createLogger({ level: "warn", outputs: [], member: "a" }), warn };
  const events = memberEvents({ onWriteRefused } as unknown as MemberMetrics, log);
  for (let second = 0; second < 90; second++) {
    events.onWriteRefused?.("memory");
    vi.advanceTimersByTime(1_000);
  }
  expect(warn).toHaveBeenCalledTimes(2);
  expect(onWriteRefused).toHaveBeenCalledTimes(90);
});

test("the limit for leases has a reason of its own", () => {
  const [warn, onWriteRefused] = [vi.fn(), vi.fn()];
  const log = { ...createLogger({ level: "warn", outputs: [], member: "a" }), warn };
  memberEvents({ onWriteRefused } as unknown as MemberMetrics, log).onWriteRefused?.("memory", "leases");
  expect(onWriteRefused.mock.calls).toEqual([["leases"]]);
  expect(warn.mock.calls[0]?.[0]).toEqual({ reason: expect.stringContaining("more leases") });
});

test("slower timers are logged when they begin and when they end, and each change reaches the metric", () => {
  const [logged, onStretch] = [[] as string[], vi.fn()];
  const writers = { warn: () => void logged.push("warn"), info: () => void logged.push("info") };
  const log = { ...createLogger({ level: "warn", outputs: [], member: "a" }), ...writers };
  const events = memberEvents({ onStretch } as unknown as MemberMetrics, log);
  for (const stretch of [1.5, 3, 4, 1, 2]) events.onStretch?.(stretch);
  expect(logged).toEqual(["warn", "info", "warn"]);
  expect(onStretch.mock.calls.flat()).toEqual([1.5, 3, 4, 1, 2]);
});
