import { setImmediate as turn } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { PacedWork } from "../../paced-work.ts";
import { CODE } from "../status.ts";
import { timerFor } from "./deadline.ts";

test("calls with the same deadline end over several turns", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const [endings, codes] = [new PacedWork(2), [] as number[]];
  for (const timeoutMs of [50, 50, 50, null]) timerFor({ timeoutMs, endings }, ({ code }) => codes.push(code));
  vi.runAllTimers();
  expect(codes).toEqual([CODE.deadlineExceeded, CODE.deadlineExceeded]);
  await turn();
  expect(codes).toHaveLength(3);
});
