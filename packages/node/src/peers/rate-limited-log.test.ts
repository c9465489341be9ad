import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { RateLimitedLog } from "./rate-limited-log.ts";

let lines: object[];
let log: RateLimitedLog;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["performance"] });
  lines = [];
  const ignore = (): void => undefined;
  log = new RateLimitedLog({ debug: ignore, info: ignore, warn: (details) => void lines.push(details) }, "refused");
});
afterEach(() => void vi.useRealTimers());

test("a warning is repeated after a minute", () => {
  for (const ms of [0, 59_999, 1]) {
    vi.advanceTimersByTime(ms);
    log.warn("a", { ms }, "expired");
  }
  expect(lines).toMatchObject([{ ms: 0 }, { ms: 1 }]);
});

test("a machine with ever new, long reasons gets a few short lines, and does not hide others", () => {
  for (let count = 0; count < 2_000; count++) log.warn("a", {}, String(count).padEnd(90_000, "x"));
  log.warn("b", {}, "expired");
  expect(lines).toHaveLength(11);
  expect(JSON.stringify(lines).length).toBeLessThan(20_000);
});

test("ever new addresses get a limited number of lines", () => {
  for (let count = 0; count < 2_000; count++) log.warn(String(count), {}, "expired");
  expect(lines).toHaveLength(1_000);
});
