import { onTestFinished, vi } from "vitest";
import { TURN_MS } from "../time-slices.ts";

/** For the rest of the test, each part of long work seems to take a whole turn, so that a fast machine needs several turns too. */
export function useSlowClock(): void {
  let now = performance.now();
  const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += TURN_MS));
  onTestFinished(() => clock.mockRestore());
}
