import { expect, test } from "vitest";
import { Timers } from "./timers.ts";

test("a stretch applies to all timers that begin under it", () => {
  const length = { minMs: 100, maxMs: 200, counts: null, waits: true };
  let stretch = 1;
  const lengths = { earlier: length, later: length, tick: { ...length, counts: { missedMax: 1 } } };
  const timers = new Timers(
    lengths,
    () => 0.5,
    () => stretch,
  );
  timers.set("earlier", 0);
  stretch = 3;
  timers.set("later", 0);
  timers.set("tick", 0);
  expect([timers.takeCounting(449), timers.take(150), timers.next()]).toEqual([null, "earlier", 450]);
});
