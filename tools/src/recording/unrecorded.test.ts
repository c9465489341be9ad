/** Recordings of a node that also ran without `--record`. */

import { rmSync } from "node:fs";
import { checkRecordings, nodeFiles } from "@quorate/checker/recording";
import type { RecordingResult } from "@quorate/checker/recording";
import raftRecording from "@quorate/specs/raft/recording.ts";
import { afterEach, beforeEach, expect, test } from "vitest";
import { nodes, RecordedCluster } from "./cluster.ts";

const [n1, n2] = nodes;
let cluster: RecordedCluster;
beforeEach(async () => {
  cluster = new RecordedCluster();
  await cluster.startAll();
  cluster.elect(n1);
});
afterEach(async () => {
  await cluster.stopAll();
  cluster.remove();
});

/** Lets n2 acknowledge a command and stop. A life without `--record` leaves no file. */
async function endLife(isRecorded: boolean): Promise<void> {
  cluster.broadcast(n1, "a");
  cluster.settle();
  await cluster.stop(n2);
  if (!isRecorded) rmSync(cluster.latestFile(n2));
}

async function checkLives(...areRecorded: readonly boolean[]): Promise<RecordingResult> {
  for (const [at, isRecorded] of areRecorded.entries()) {
    if (at > 0) await cluster.start(n2);
    await endLife(isRecorded);
  }
  await cluster.stopAll();
  return await checkRecordings(nodeFiles(cluster.files), raftRecording, () => undefined, new AbortController().signal);
}

test("a recording may begin on a used disk", async () => {
  const result = await checkLives(false, true);
  expect(result.deviation?.message ?? null).toBeNull();
  expect(result.nodes.map(({ isPartial }) => isPartial)).toEqual([false, true, false]);
  expect(result.notes.sentBefore).toBeGreaterThan(0);
  expect(result.skipped).toEqual(["validity", "integrity", "committedIsDurable"]);
});

test.each([
  ["between two others", [true, false, true], "otherDisk"],
  ["at the end", [true, false], "notSent"],
])("a life without a recording %s looks like a fault, and is named as a possible cause", async (_, lives, rule) => {
  const { deviation } = await checkLives(...lives);
  expect(deviation?.rule).toBe(rule);
  expect(deviation?.reason).toContain("ran without --record");
});
