import { expect, onTestFinished, test, vi } from "vitest";
import { model, value } from "../model/model.ts";
import { systemOf } from "../subject.ts";
import { replayInTime } from "./timed-replay.ts";

function endless(): boolean {
  for (;;);
}

test.each(["always", "eventually"])("a replay ends, and names the property that does not return: %s", (kind) => {
  // On a busy machine the process may get so little time that the error suspects a pause.
  const usage = vi.spyOn(process, "cpuUsage").mockReturnValue({ user: 1_000_000, system: 0 });
  onTestFinished(() => usage.mockRestore());
  const options = { actions: () => ({}), fairness: "weak", [kind]: { slow: endless } } as const;
  const system = systemOf(model({ n: value<number>(0) }, options));
  const origin = { spec: "counter.ts", property: "slow", kind };
  expect(() => replayInTime(system, [{ action: null, state: { n: 0 } }], origin, 1_000)).toThrow(
    /^counter\.ts: .*slow has not returned for \d+ s\.$/,
  );
});
