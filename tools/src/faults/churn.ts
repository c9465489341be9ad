/** Replaces a member by a new one, as when a machine is replaced: planned, or because its disk is lost. */

import { rmSync } from "node:fs";
import { errorText } from "@quorate/core/words";
import { abilitiesOf } from "@quorate/node";
import { z } from "zod";
import type { EtcdClient } from "./client.ts";
import { EndedError } from "./member-process.ts";
import type { Ending } from "./member-process.ts";
import type { Fault } from "./schedule.ts";
import { apiId, demandExit, eventually, killAll, leaderSeenBy, memberOf, wait, within } from "./stage.ts";
import type { Exit, Stage } from "./stage.ts";

/** How a removed member exits: see the exit codes in the README of packages/node. */
const REMOVED: Exit = { code: 77, reason: /has been removed from the cluster/ };
/** How a member exits that has served from a directory that is gone. */
const FORGETFUL: Exit = { code: 78, reason: /has served this cluster before/ };
/** A removed member learns of its removal from the others, if necessary by asking them. */
const LEAVE_MS = 60_000;

const added = z.object({ member: z.object({ ID: z.string() }) });

/** A member that was added, with its id in the API. */
type Newcomer = { readonly name: string; readonly url: string; readonly ID: string };

type Churn = Extract<Fault, { readonly type: "churn" }>;
type LostDisk = Extract<Fault, { readonly type: "lostDisk" }>;

export async function changeMembers(stage: Stage, { whom, order, ms }: Churn): Promise<void> {
  await replace(stage, await memberOf(stage, whom), order, ms);
}

export async function loseDisk(stage: Stage, { whom, returns, ms }: LostDisk): Promise<void> {
  const { cluster, note } = stage;
  const old = await memberOf(stage, whom);
  note(`${old} is lost with its disk`);
  await cluster.kill(old);
  rmSync(cluster.dataDirectory(old), { recursive: true });
  if (returns) await returnWithoutData(stage, old);
  await replace(stage, old, "oldFirst", ms);
}

async function replace(stage: Stage, old: string, order: Churn["order"], ms: number): Promise<void> {
  if (order === "oldFirst") await remove(stage, old);
  const newcomer = await add(stage, old);
  await wait(ms);
  if (order === "newFirst") await remove(stage, old);
  stage.cluster.replace(old, newcomer.name);
  await checkQuorum(stage, newcomer);
}

/** The list of members may be right while the voters are not. That only shows when the smallest majority has to do without the others. */
async function checkQuorum(stage: Stage, { name, url, ID }: Newcomer): Promise<void> {
  const { cluster, note, complain } = stage;
  // The answer to a change may have been lost. This one changes nothing, and is answered once the voters have followed the list.
  await askOthers(stage, [name], (client) => client.member("MemberUpdate", { ID, peerURLs: [url] }));
  const minority = cluster.names.filter((other) => other !== name).slice(0, Math.floor((cluster.names.length - 1) / 2));
  note(`  kill -9 ${minority.join(", ")}, so that the vote of ${name} is needed`);
  await Promise.all(minority.map((other) => cluster.kill(other)));
  try {
    await askOthers(stage, [], (client) => client.put("quorum", name));
  } catch (error) {
    complain(
      `${cluster.running.join(", ")} are a majority of the members, and take no write: ${errorText(error)}`,
      "quorum",
    );
  }
  await Promise.all(minority.map((other) => cluster.start(other)));
}

/** A member that comes back with an empty disk may have promised anything, so the others must refuse it. */
async function returnWithoutData(stage: Stage, name: string): Promise<void> {
  const { cluster, note, complain } = stage;
  // A leader that has stayed would remember what the member had acknowledged, and find the loss by that alone.
  await killAll(stage);
  note(`  ${name} comes back with an empty disk`);
  cluster.updateFlags(name);
  const ending = await endOfStart(stage, name);
  if (ending !== null) demandExit(stage, name, ending, [FORGETFUL], "membership");
  else complain(`${name} has lost its disk, and takes part again under its old id`, "membership");
  await cluster.kill(name);
  rmSync(cluster.dataDirectory(name), { recursive: true, force: true });
}

/** How the member ends after its start, or null if it takes part. If it can't reach the others at first, it ends later. */
async function endOfStart({ cluster }: Stage, name: string): Promise<Ending | null> {
  try {
    await cluster.start(name);
  } catch (error) {
    if (error instanceof EndedError) return error.ending;
    throw error;
  }
  const child = cluster.process(name);
  child?.expectEnd();
  // A leader sends messages only to a member that takes part. It may take this one to be up to date, and never send it the log; then
  // the member could not answer a linearizable read.
  const takesPart = eventually(async () => {
    const leader = await cluster.ask(name, leaderSeenBy);
    if (leader === null) throw new Error(`${name} hears from no leader.`);
    return null;
  });
  return await Promise.race([child?.ended ?? takesPart, takesPart]);
}

/** A new member is first a learner, and votes once it has caught up. Some protocols have no learners. */
async function add(stage: Stage, old: string): Promise<Newcomer> {
  const { cluster, note } = stage;
  const { name, url } = await cluster.prepareJoining();
  const { hasLearners } = abilitiesOf(cluster.protocol);
  note(hasLearners ? `add ${name}, and promote it` : `add ${name}`);
  const { ID } = await askOthers(stage, [old, name], async (client) => {
    // If an earlier answer was lost, the member may have been added already.
    const known = await idAt(client, url);
    if (known !== null) return { ID: known };
    return added.parse(await client.member("MemberAdd", { peerURLs: [url], isLearner: hasLearners })).member;
  });
  await cluster.start(name);
  await askOthers(stage, [old, name], async (client) => {
    if (!(await isLearner(client, ID))) return;
    await client.member("MemberPromote", { ID });
  });
  return { name, url, ID };
}

async function remove(stage: Stage, name: string): Promise<void> {
  const { cluster, note, complain } = stage;
  note(`remove ${name}`);
  const child = cluster.process(name);
  child?.expectEnd();
  await askOthers(stage, [name], async (client) => {
    const ID = await apiId(client, name);
    if (ID !== null) await client.member("MemberRemove", { ID });
  });
  if (child === null) return;
  const ending = await within(LEAVE_MS, child.ended);
  if (ending !== null) return demandExit(stage, name, ending, [REMOVED]);
  complain(`${name} was removed, and still runs after ${LEAVE_MS / 1_000} s`);
  await child.kill();
}

/** Asks the members other than `without`, one after the other, until one succeeds. */
async function askOthers<T>(
  { cluster }: Stage,
  without: readonly string[],
  what: (client: EtcdClient) => Promise<T>,
): Promise<T> {
  let turn = 0;
  return await eventually(async () => {
    const others = cluster.running.filter((name) => !without.includes(name));
    const name = others[turn++ % others.length];
    if (name === undefined) throw new Error("No other member runs.");
    return await cluster.ask(name, what);
  });
}

const memberList = z.object({
  members: z.array(z.object({ ID: z.string(), peerURLs: z.array(z.string()), isLearner: z.boolean() })),
});

async function idAt(client: EtcdClient, url: string): Promise<string | null> {
  const { members } = memberList.parse(await client.member("MemberList", {}));
  return members.find(({ peerURLs }) => peerURLs.includes(url))?.ID ?? null;
}

async function isLearner(client: EtcdClient, id: string): Promise<boolean> {
  const { members } = memberList.parse(await client.member("MemberList", {}));
  return members.some((member) => member.ID === id && member.isLearner);
}
