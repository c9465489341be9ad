import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { replayInTime } from "./timed-replay.ts";

function endless(): boolean {
  for (;;);
}

test.each(["always", "eventually"])("a replay ends, and names the property that does not return: %s", (kind) => {
  const options = { actions: () => ({}), fairness: "weak", [kind]: { slow: endless } } as const;
  const system = systemOf(model({ n: value<number>(0) }, options));
  const origin = { spec: "counter.ts", property: "slow", kind };
  expect(() => replayInTime(system, [{ action: null, state: { n: 0 } }], origin, 1_000)).toThrow(
    /^counter\.ts: .*slow has not returned for \d+ s\.$/,
  );
});
