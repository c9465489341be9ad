import { expect, onTestFinished, test } from "vitest";
import type { Cluster } from "./cluster.ts";
import { Operator } from "./operator.ts";

const [FIRST, SECOND, NONE] = ["1".repeat(16), "2".repeat(16), "0".repeat(16)];

test.each([
  ["is answered", true, SECOND, 1],
  ["takes place, but is not answered in time", false, SECOND, 1],
  ["fails, and the leader comes back", false, FIRST, 0],
])("the leaders that were replaced if a failover %s", async (_, isAnswered, leaderAfter, replaced) => {
  const looks = { before: 0, after: 0 };
  let isAsked = false;
  const leader = (): string => {
    looks[isAsked ? "after" : "before"] += 1;
    if (isAsked) return leaderAfter;
    return looks.before === 1 ? FIRST : NONE;
  };
  const client = {
    maintain: () => Promise.resolve({ leader: leader(), raftTerm: "1" }),
    failover: () => {
      isAsked = true;
      return isAnswered ? Promise.resolve() : Promise.reject(new Error("timed out"));
    },
  };
  const ask = (_name: string, what: (of: typeof client) => unknown): unknown => what(client);
  const operator = new Operator({ names: ["m1"], running: ["m1"], ask } as unknown as Cluster, () => {});
  onTestFinished(() => operator.close());
  await expect.poll(() => looks.after).toBeGreaterThan(2);
  expect(operator.replaced).toBe(replaced);
});
