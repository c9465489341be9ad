import { expect, onTestFinished, test, vi } from "vitest";
import { memberEvents } from "./events.ts";
import { createLogger } from "./log.ts";
import type { MemberMetrics } from "./metrics.ts";

test("refused writes are logged once a minute", () => {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const warn = vi.fn();
  const log = { ...createLogger({ level: "warn", outputs: [], member: "a" }), warn };
  const events = memberEvents({} as MemberMetrics, log);
  for (let second = 0; second < 90; second++) {
    events.onWriteRefused?.("memory");
    vi.advanceTimersByTime(1_000);
  }
  expect(warn).toHaveBeenCalledTimes(2);
});
