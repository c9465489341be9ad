/** A member of a real cluster starts on an older copy of its data directory. */

import { cpSync, renameSync, rmSync } from "node:fs";
import { nodeId } from "@quorate/core";
import { expect, onTestFinished, test, vi } from "vitest";
import { protocols } from "../protocols/index.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { answers } from "./member-words.ts";
import { OlderCopyError } from "./older-copy.ts";

/** The reason why a follower ends on an older copy. Null if an election came in between, as it may on a busy machine. */
async function endOnOlderCopy(cluster: LocalCluster): Promise<unknown> {
  const leader = await cluster.leader();
  const name = cluster.names.find((other) => other !== leader) ?? "";
  const { member } = cluster.node(leader);
  const { term } = member;
  const isReplaced = (): boolean => member.term !== term || member.leader !== member.memberId;
  const { dataDir } = cluster.optionsOf(name);
  await cluster.stop(name);
  cpSync(dataDir, `${dataDir}.copy`, { recursive: true });
  const { memberId } = (await cluster.run(name)).member;
  await cluster.write(name, "key", "after the copy");
  const { commitIndex } = cluster.node(name).member.view;
  await cluster.eventually("the leader has the acknowledgement", async () => {
    const known = answers.acknowledged(await member.answer(nodeId(memberId), { type: "acknowledged" }));
    return isReplaced() || (known?.index ?? 0) >= commitIndex;
  });
  await cluster.stop(name);
  rmSync(dataDir, { recursive: true });
  renameSync(`${dataDir}.copy`, dataDir);

  let reason: unknown = null;
  try {
    void (await cluster.run(name)).failed.then((error) => (reason = error));
  } catch (error) {
    return error;
  }
  await cluster.until("the member has ended", () => reason !== null || isReplaced());
  return reason;
}

const noticing = [...protocols].flatMap(([name, use]) => (use((runnable) => runnable.keepsAcknowledged) ? [name] : []));

test("all protocols with a leader's log notice it", () => {
  expect([...protocols.keys()].filter((name) => !noticing.includes(name))).toEqual(["paxos-rounds"]);
});

test.each(noticing)("with %s, it ends and says why", async (protocol) => {
  const cluster = await LocalCluster.start(3, { protocol, recordingFile: null });
  onTestFinished(() => cluster.close());
  await cluster.write(await cluster.leader(), "key", "before the copy");
  let reason: unknown = null;
  while (reason === null) reason = await endOnOlderCopy(cluster);
  expect(reason).toBeInstanceOf(OlderCopyError);
});

test("a fixed leader does not start on one, however often it tries, and still does on its own directory", async () => {
  const cluster = await LocalCluster.start(3, { protocol: "fixed-leader", recordingFile: null, electionMs: 60_000 });
  onTestFinished(() => cluster.close());
  const leader = await cluster.leader();
  const follower = cluster.names.find((other) => other !== leader) ?? "";
  const { dataDir } = cluster.optionsOf(leader);
  const stopAsLeader = async () => {
    vi.spyOn(cluster.node(leader).member, "retire").mockResolvedValue();
    await cluster.stop(leader);
  };
  await cluster.write(leader, "key", "before the copy");
  await stopAsLeader();
  cpSync(dataDir, `${dataDir}.copy`, { recursive: true });
  await cluster.run(leader);
  await cluster.write(follower, "key", "after the copy");
  await stopAsLeader();
  renameSync(dataDir, `${dataDir}.own`);
  renameSync(`${dataDir}.copy`, dataDir);
  for (let tries = 0; tries < 5; tries++) await expect(cluster.run(leader)).rejects.toThrow(OlderCopyError);

  rmSync(dataDir, { recursive: true });
  renameSync(`${dataDir}.own`, dataDir);
  await cluster.run(leader);
  await cluster.write(follower, "key", "at last");
});
