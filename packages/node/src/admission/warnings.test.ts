/** What whole nodes log if their flags do not fit their cluster. */

import { afterEach, expect, test } from "vitest";
import { restoreMember } from "../server/restore.ts";
import { storeMachine } from "../store/index.ts";
import { LocalCluster } from "../testing/local-cluster.ts";

let cluster: LocalCluster;

afterEach(async () => {
  await cluster.close();
});

function warnings(name: string, text: string): readonly string[] {
  return cluster.log.filter((line) => line.startsWith(`${name} warn `) && line.includes(text));
}

test("a member that was restored alone warns at each start that the others in its flags are not members, until one is added", async () => {
  cluster = await LocalCluster.plan(3, { recordingFile: null });
  const options = cluster.optionsOf("m1");
  await restoreMember(storeMachine.initial, { ...options, initialCluster: options.initialCluster.slice(0, 1) });
  const alone = () => warnings("m1", "serves as a cluster of its own");
  await cluster.run("m1");
  expect(warnings("m1", "has not taken part yet")).toEqual([]);
  expect(alone()).toEqual([expect.stringMatching(/member add.*restore all.*"others":\["m2","m3"\]/)]);
  await cluster.write("m1", "key", "kept");

  await cluster.stop("m1");
  const { member } = await cluster.run("m1", { initialClusterState: "existing" });
  expect(alone()).toHaveLength(2);

  await cluster.leader();
  expect(await member.addMember(cluster.optionsOf("m2").advertisePeerUrls, true)).toMatchObject({ ok: true });
  await cluster.stop("m1");
  await cluster.run("m1");
  expect(alone()).toHaveLength(2);
});

test.each([1, 3])("a founder of a cluster of %i does not warn of its own flags", async (size) => {
  cluster = await LocalCluster.plan(size, { recordingFile: null });
  await cluster.run("m1");
  expect(warnings("m1", "--initial-cluster")).toEqual([]);
});
