import { expect, test } from "vitest";
import type { Slices } from "../store/index.ts";
import { inTurns } from "./in-turns.ts";
import { TURN_MS } from "./time-slices.ts";

test("work ends once its client is gone", async () => {
  let slices = 0;
  const work = function* (): Slices<string> {
    for (; slices < 20; slices++) {
      for (const end = performance.now() + TURN_MS; performance.now() < end;);
      yield;
    }
    return "done";
  };
  const client = {
    get isOver() {
      return slices >= 5;
    },
  };
  await expect(inTurns(work(), { client })).rejects.toThrow("context canceled");
  expect(slices).toBeLessThan(10);
  expect(await inTurns(work())).toBe("done");
});
