/** Founders that differ in `--protocol`. */

import { rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { LocalCluster } from "../testing/local-cluster.ts";
import { admitted, meetAll, Place, placesOf } from "./testing/places.ts";

function withZab(place: Place): Place {
  place.protocol = "zab";
  place.restart();
  return place;
}

test("a wrong founder that starts first ends, and its advice lets the cluster begin", async () => {
  const cluster = await LocalCluster.plan(3, {
    protocol: "fixed-leader",
    initialClusterQuorum: "all",
    heartbeatMs: 50,
    electionMs: 250,
    recordingFile: null,
  });
  onTestFinished(() => cluster.close());
  const { dataDir } = cluster.optionsOf("m1");
  const wrong = await cluster.run("m1", { protocol: "raft" });
  await Promise.all([cluster.run("m2"), cluster.run("m3")]);
  const advice = `delete ${dataDir}, which has not taken part yet, and start this member with --protocol fixed-leader`;
  expect((await wrong.failed).message).toContain(advice);
  await expect(cluster.run("m1", { protocol: "fixed-leader" })).rejects.toThrow(advice);
  rmSync(dataDir, { recursive: true });
  await cluster.run("m1");
  await cluster.until(
    "all are admitted",
    () => cluster.log.filter((line) => line.includes("is admitted")).length === 3,
  );
});

test("two that differ don't record each other, and both wait for a majority", () => {
  const [one, other] = [new Place("m1", 3), withZab(new Place("m2", 3))];
  expect(one.meet(other)).toContain("it runs --protocol zab, and this member raft");
  meetAll(one, other);
  expect([one.record.known, other.record.known, one.errors, other.errors]).toEqual([{}, {}, [], []]);
});

test("two wrong founders of five are corrected one after the other", () => {
  const right = placesOf(5).slice(0, 3);
  const [first, second] = [withZab(new Place("m4", 5)), withZab(new Place("m5", 5))];
  meetAll(first, second, ...right);
  right.push(new Place("m4", 5));
  meetAll(second, ...right);
  right.push(new Place("m5", 5));
  meetAll(...right);
  expect(admitted(...right)).not.toContain(false);
  expect(right.flatMap(({ errors }) => errors)).toEqual([]);
});

test("a restored founder is told to restore again", () => {
  const wrong = withZab(new Place("m1", 3, "founding", "hash"));
  meetAll(wrong, new Place("m2", 3, "founding", "hash"), new Place("m3", 3, "founding", "hash"));
  expect(String(wrong.errors[0])).toContain("restore and start this member with --protocol raft");
});

test("a member that was left out of a restore with another protocol ends for its history", () => {
  const old = withZab(new Place("m1", 3, "admitted"));
  meetAll(old, new Place("m2", 3, "admitted", "hash"), new Place("m3", 3, "admitted", "hash"));
  expect(String(old.errors[0])).toContain("another history");
  expect(String(old.errors)).not.toContain("delete");
});

test("earlier versions get questions and answers without the protocol, which they would not read", () => {
  const question = new Place("m1", 3).admission.question([]);
  const answer = new Place("m2", 3).admission.answer("m1", question);
  expect(JSON.stringify([question, answer])).not.toContain("protocol");
});
