import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { after } from "../store/testing/run.ts";
import { segmenterOf } from "./segmenting.ts";
import { put, self, setup } from "./testing/replication-rig.ts";

const [later, earlier] = [nodeId("later"), nodeId("earlier")];
const state = after(put("key"), put("key"), put("key"));
const roomy = { commands: 1_000, bytes: 1e9, kept: 0.1, changedBytes: 1e9 };

function begins(limits: Partial<typeof roomy>, voters = [self], learners = [later]) {
  const options = { setup, compaction: { ...roomy, ...limits }, readsSegments: (of: string) => of === later };
  return segmenterOf(options, () => ({ voters, learners })).step(state) !== null;
}

test("segments begin once the history has enough versions or bytes", () => {
  expect([{}, { commands: 2 }, { changedBytes: 1_000 }].map((limits) => begins(limits))).toEqual([false, true, true]);
});

test.each([
  ["a voter may be of an earlier version", [self, earlier], []],
  ["a learner may be", [self], [earlier]],
  ["this member is still joining", [later], []],
])("they don't begin while %s", (_, voters, learners) => {
  expect(begins({ commands: 2 }, voters, learners)).toBe(false);
});
