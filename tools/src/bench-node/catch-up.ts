/** `npm run bench:node -- --catch-up`: how a member that was cut off catches up over a poor line, while a client goes on writing. */

import { rmSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { Cluster } from "../faults/cluster.ts";
import { buildMember } from "../faults/member-program.ts";
import type { Rule } from "../faults/network.ts";
import { eventually, leaderOf, termSeenBy } from "../faults/stage.ts";
import { sized } from "../faults/values.ts";
import { CATCH_UP_MS_MAX } from "./catch-up-cases.ts";
import type { CatchUpCase, CaughtUp } from "./catch-up-cases.ts";

/** The node's defaults. */
const TIMING = { heartbeatMs: 100, electionMs: 1_000 };
/** After this time the others no longer keep their logs for a member, and it has missed its leader. */
const AWAY_MS = 4_500;
const SNAPSHOT_COUNT = 500;
const WRITE_PAUSE_MS = 50;
const BLOCKED: Rule = { type: "blocked" };

/** The member that lags, and the leader when it was cut off. */
type Roles = { readonly cluster: Cluster; readonly leader: string; readonly lagging: string };

/** Measures one case on a new cluster in `directory`, which it removes. */
export async function measureCatchUp(protocol: string, of: CatchUpCase, directory: string): Promise<CaughtUp> {
  const remove = (): void => rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
  process.once("exit", remove);
  const cluster = await Cluster.start({
    directory,
    size: 3,
    protocol,
    snapshotCount: of.needsSnapshot ? SNAPSHOT_COUNT : 100_000,
    timing: TIMING,
    records: false,
    program: await buildMember(directory, []),
    environmentOf: () => ({}),
    onComplaint: (text) => {
      throw new Error(text);
    },
  });
  try {
    const roles = await rolesIn(cluster);
    setLine(roles, BLOCKED);
    await pause(AWAY_MS);
    await write(roles, "data", of.values, of.valueBytes);
    await write(roles, "later", of.needsSnapshot ? 2 * SNAPSHOT_COUNT : 20, 200);
    // Messages that wait for a connection would arrive with it.
    await pause(AWAY_MS / 2);
    return await catchUp(roles, of);
  } finally {
    await cluster.close();
    process.off("exit", remove);
    remove();
  }
}

async function rolesIn(cluster: Cluster): Promise<Roles> {
  for (const name of cluster.names) await eventually(() => cluster.ask(name, (client) => client.put("first", name)));
  const leader = await leaderOf(cluster);
  const lagging = cluster.names.find((name) => name !== leader);
  if (leader === null || lagging === undefined) throw new Error("The new cluster has no leader.");
  return { cluster, leader, lagging };
}

function setLine({ cluster, lagging }: Roles, rule: Rule): void {
  for (const other of cluster.names.filter((name) => name !== lagging)) {
    cluster.network.set(lagging, other, rule);
    cluster.network.set(other, lagging, rule);
  }
}

/** Puts `count` keys, with about a megabyte under way at most. */
function write({ cluster, leader }: Roles, prefix: string, count: number, bytes: number): Promise<unknown> {
  let next = 0;
  return cluster.ask(leader, (client) => {
    const writer = async (): Promise<void> => {
      for (let at = next++; at < count; at = next++) await client.put(`${prefix}/${at}`, sized(`${at}`, bytes));
    };
    return Promise.all(Array.from({ length: Math.min(100, Math.ceil(1_000_000 / bytes)) }, writer));
  });
}

/** The time counts from the first byte on the line, without the random wait for a connection, and without a break. */
async function catchUp(roles: Roles, { line, values, valueBytes, breaks }: CatchUpCase): Promise<CaughtUp> {
  const { cluster, leader, lagging } = roles;
  const carried = (): number => cluster.names.reduce((sum, of) => sum + cluster.network.carried(of, lagging).bytes, 0);
  const [before, term] = [carried(), await cluster.ask(leader, termSeenBy)];
  const copies = (): number => (carried() - before) / (values * valueBytes);
  let [ms, longestWaitMs, isOver] = [0, 0, false];
  const writing = cluster.ask(leader, async (client) => {
    for (; !isOver; await pause(WRITE_PAUSE_MS)) {
      const begun = performance.now();
      await eventually(() => client.put("steady", "value"));
      longestWaitMs = Math.max(longestWaitMs, performance.now() - begun);
    }
  });
  const connectUntil = async (isReached: () => boolean | Promise<boolean>): Promise<void> => {
    const [earlierBytes, earlierMs] = [carried(), ms];
    setLine(roles, { type: "slow", ...line });
    while (carried() === earlierBytes) await pause(10);
    const begun = performance.now();
    while (ms < CATCH_UP_MS_MAX && !(await isReached())) {
      await pause(100);
      ms = earlierMs + performance.now() - begun;
    }
  };
  if (breaks) {
    await connectUntil(() => copies() > 3 / 4);
    setLine(roles, BLOCKED);
    await pause(AWAY_MS);
  }
  await connectUntil(() => isCurrent(roles));
  // A member that wants to take over does so right after it has caught up.
  await pause(TIMING.electionMs);
  isOver = true;
  await writing;
  return { ms, copies: copies(), longestWaitMs, isLeaderKept: term === (await cluster.ask(leader, termSeenBy)) };
}

/** Whether the member lacks only the writes of the last half second. */
async function isCurrent({ cluster, leader, lagging }: Roles): Promise<boolean> {
  const revisionAt = async (name: string): Promise<number> =>
    (await cluster.ask(name, (client) => client.list({ type: "key", name: "first" }, 0, true))).latest;
  return (await revisionAt(leader)) - (await revisionAt(lagging)) <= 500 / WRITE_PAUSE_MS;
}
