import { expect, test } from "vitest";
import type { CallPath } from "./call-sample.ts";
import { SharingCheck } from "./sharing-check.ts";

const PATH = {} as CallPath;

test("a call that misses its time limit only once, as if the process were paused, does not differ", () => {
  let calls = 0;
  const isSame = (): boolean => {
    if (++calls === 1) for (;;);
    return true;
  };
  expect(new SharingCheck().differs(PATH, 0, isSame)).toBe(false);
});
