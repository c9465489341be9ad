import { expect, onTestFinished, test, vi } from "vitest";
import { Progress } from "./progress.ts";

/** What is written if a tenth of the work takes `ms`. */
function written(isTTY: boolean, ms: number) {
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  let text = "";
  const progress = new Progress({ isTTY, write: (part) => (text += part) });
  for (let done = 1; done <= 12; done++) {
    vi.advanceTimersByTime(ms);
    progress.show("Saving", done, 10);
  }
  progress.clear();
  return text.replaceAll("\r\u001b[K", "|");
}

test("long work shows its share twice a second, at most 100%, and leaves an empty line", () => {
  expect(written(true, 125)).toBe("|Saving: 40%|Saving: 80%|Saving: 100%|");
});

test("short work shows nothing", () => {
  expect(written(true, 10)).toBe("");
});

test("nothing is written without a terminal", () => {
  expect(written(false, 1_000)).toBe("");
});
