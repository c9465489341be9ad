import { afterEach, expect, test, vi } from "vitest";
import type { Api } from "./api/index.ts";
import { endNode } from "./end-node.ts";
import { RemovedError } from "./server/removed.ts";

afterEach(() => vi.useRealTimers());

function ending(saveAtStop: () => Promise<void>, error: Error | null = null, cut?: () => Promise<void>) {
  const [close, warn] = [vi.fn(() => Promise.resolve()), vi.fn()];
  const steps: string[] = [];
  const step = (name: string) => async () => void steps.push(await Promise.resolve(name));
  const ended = endNode({
    error,
    member: {
      retire: step("retire"),
      afterRemoval: step("wait"),
      cutBeforeStop: cut ?? step("cut"),
      stop: () => void steps.push("stop"),
      saveAtStop,
    },
    api: { close: step("close the API") } as Api,
    peers: { close: () => Promise.resolve() },
    storage: { close },
    recording: null,
    log: { debug: vi.fn(), info: vi.fn(), warn },
    onFlush: () => undefined,
  });
  return { ended, close, warn, steps };
}

test("a stop gives up saving the state after five seconds, and closes the storage as usual", async () => {
  vi.useFakeTimers();
  const { ended, close } = ending(() => new Promise(() => undefined));
  await vi.advanceTimersByTimeAsync(4_999);
  expect(close).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect([await ended, close.mock.calls.length]).toEqual(["stopped", 1]);
});

test("a stop waits half a second for the cut of the log", async () => {
  vi.useFakeTimers();
  const { ended, steps } = ending(
    () => Promise.resolve(),
    null,
    () => new Promise(() => undefined),
  );
  await vi.advanceTimersByTimeAsync(499);
  expect(steps).not.toContain("stop");
  await vi.advanceTimersByTimeAsync(1);
  expect([await ended, steps.at(-1)]).toEqual(["stopped", "stop"]);
});

test.each([0, 499, 60_000])("a stop on a hung disk takes ten seconds in all, with a cut of %i ms", async (cutMs) => {
  vi.useFakeTimers();
  const never = () => new Promise<void>(() => undefined);
  const { ended, close } = ending(never, null, () => new Promise((resolve) => setTimeout(resolve, cutMs)));
  close.mockImplementation(never);
  await vi.advanceTimersByTimeAsync(9_999);
  expect(await Promise.race([ended, Promise.resolve("waits")])).toBe("waits");
  await vi.advanceTimersByTimeAsync(1);
  expect(await Promise.race([ended, Promise.resolve("waits")])).toBe("hung");
});

test("a save that has failed before the cut is not tried again", async () => {
  const full = () => Promise.reject(new Error("full"));
  const { ended, warn } = ending(full, null, full);
  expect([await ended, warn.mock.calls]).toEqual(["stopped", [[{ reason: "full" }, "cutting the log has failed"]]]);
});

test("a save that was given up gives no warning when the closed storage refuses it", async () => {
  vi.useFakeTimers();
  const { ended, warn } = ending(
    () => new Promise((_, reject) => setTimeout(() => reject(new Error("closed")), 6_000)),
  );
  await vi.advanceTimersByTimeAsync(6_000);
  expect([await ended, warn.mock.calls]).toEqual(["stopped", []]);
});

test("a last save that fails is only a warning", async () => {
  const { ended, warn } = ending(() => Promise.reject(new Error("full")));
  expect(await ended).toBe("stopped");
  expect(warn).toHaveBeenCalledWith({ reason: "full" }, "saving the state has failed");
});

test.each([
  ["is stopped", null, ["retire", "close the API", "cut", "stop"]],
  ["has failed", new Error("damaged"), ["close the API", "stop"]],
  ["was removed", new RemovedError("00000000000000a1"), ["close the API", "wait", "stop"]],
])("the steps of a member that %s", async (_, error, expected) => {
  const { ended, steps } = ending(() => Promise.resolve(), error);
  await ended;
  expect(steps).toEqual(expected);
});

test("a member that has failed saves nothing", async () => {
  const save = vi.fn(() => Promise.resolve());
  await ending(save, new Error("damaged")).ended;
  expect(save).not.toHaveBeenCalled();
});
