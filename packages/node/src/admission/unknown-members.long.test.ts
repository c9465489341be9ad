import { rmSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { membersOf } from "../store/index.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { AdmissionError } from "./error.ts";

/** A disk is lost, which `quorate-check recording` would report. */
const unrecorded = { recordingFile: null };

test("a founder that lost its disk, and whose flags name only replaced members, logs once how to continue", async () => {
  const cluster = await LocalCluster.start(3, unrecorded);
  onTestFinished(() => cluster.close());
  await cluster.write("m1", "key", "kept");
  await cluster.until("all have told their addresses", () => {
    return membersOf(cluster.node("m1").member.store()).filter(({ clientUrls }) => clientUrls.length > 0).length === 3;
  });
  await cluster.stop("m3");
  rmSync(cluster.optionsOf("m3").dataDir, { recursive: true });
  for (const name of ["m4", "m5"]) {
    const { advertisePeerUrls } = await cluster.prepare(name);
    const { member } = cluster.node(await cluster.leader());
    await member.addMember(advertisePeerUrls, true);
    const { memberId } = (await cluster.run(name, unrecorded)).member;
    await cluster.eventually(`${name} is promoted`, async () => (await member.promoteMember(memberId)).ok);
  }
  for (const name of ["m1", "m2"]) {
    const { member, failed } = cluster.node(name);
    await cluster.remove("m4", member.memberId);
    await failed;
    cluster.forget(name);
  }

  const warnings = (text: string) => cluster.log.filter((line) => line.includes(" warn ") && line.includes(text));
  await cluster.run("m3");
  await cluster.until("m3 has turned away m4 and m5", () =>
    ["m4", "m5"].every((name) =>
      warnings(`${cluster.node(name).member.memberId} is not a member here`).some((line) => line.startsWith("m3 ")),
    ),
  );
  expect(warnings("name the present members")).toEqual([expect.stringMatching(/^m3 .*has lost its disk/)]);

  await cluster.stop("m3");
  const initialCluster = cluster.optionsOf("m5").initialCluster.filter(({ name }) => !["m1", "m2"].includes(name));
  const advised = await cluster.run("m3", { initialCluster });
  expect(await advised.failed).toBeInstanceOf(AdmissionError);
  cluster.forget("m3");
});
