import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { model, setOf } from "../model/model.ts";
import { naiveCluster, naiveExplore, naiveModel } from "../naive/index.ts";
import { run } from "../run.ts";
import { countingCluster } from "../testing/counting.ts";
import { lateList } from "./named.ts";

test("a list in a state finds an equal record, from the given index on", () => {
  const list = lateList({ name: "votes", read: () => [{ n: 1 }, { n: 2 }, { n: 1 }] });
  const one = { n: 1 };
  expect([list.includes(one), list.includes({ n: 3 }), list.includes({ n: 2 }, 2)]).toEqual([true, false, false]);
  expect([list.indexOf(one), list.indexOf(one, 1), list.indexOf({ n: 3 })]).toEqual([0, 2, -1]);
  expect([list.lastIndexOf(one), list.lastIndexOf(one, 1)]).toEqual([2, 0]);
});

test("a set variable includes an equal record", async () => {
  const subject = model(
    { sent: setOf([{ ballot: 9 }]) },
    { actions: () => ({}), deadlock: "allowed", always: { notSent: (s) => !s.sent.includes({ ballot: 9 }) } },
  );
  expect((await run(subject)).verdict).toBe("violated");
  expect(naiveExplore(naiveModel(subject)).violated).toBe("notSent");
});

test.each(["none", "fifo"] as const)("messages with order %s include an equal one", async (order) => {
  const message = { type: "count", count: 1, key: Uint8Array.of(1, 2, 3) } as const;
  const first = { from: nodeId("left"), to: nodeId("right"), message };
  const subject = countingCluster({ network: { order }, always: { notSent: (s) => !s.messages.includes(first) } });
  expect((await run(subject)).verdict).toBe("violated");
  expect(naiveExplore(naiveCluster(subject)).violated).toBe("notSent");
});
