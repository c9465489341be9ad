/** The context of faults, and their common functions. */

import { z } from "zod";
import type { EtcdClient } from "./client.ts";
import type { Cluster } from "./cluster.ts";
import type { Ending } from "./member-process.ts";
import { textOf } from "./member-process.ts";
import type { Clocks } from "./clocks.ts";
import type { Judge } from "./judges.ts";
import type { Disks } from "./power/disks.ts";
import type { Whom } from "./schedule.ts";
import type { DiskDelays } from "./slow-disk/delays.ts";

export type Stage = {
  readonly cluster: Cluster;
  /** Null if members use the machine's clock. */
  readonly clocks: Clocks | null;
  /** Null if this machine can't show what members flush. */
  readonly disks: Disks | null;
  /** Null if disks are never made slow. */
  readonly delays: DiskDelays | null;
  /** Prints an action. */
  readonly note: (what: string) => void;
  /** Reports that a member did something that it must never do. Without a check's name, it is about how a member ended. */
  readonly complain: (text: string, of?: Judge) => void;
};

export function wait(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** The result of `what`, or null if it takes longer. It leaves no timer, which would keep the command running after its report. */
export async function within<T>(ms: number, what: Promise<T>): Promise<T | null> {
  const late = Promise.withResolvers<null>();
  const timer = setTimeout(late.resolve, ms, null);
  try {
    return await Promise.race([what, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** The maximum time for an operation that only a change of leaders can delay, on a machine with other work. */
const EVENTUALLY_MS = 60_000;

/** Repeats an operation that fails because of a change of leaders or an earlier change. */
export async function eventually<T>(what: () => Promise<T>): Promise<T> {
  const end = performance.now() + EVENTUALLY_MS;
  for (;;) {
    try {
      return await what();
    } catch (error) {
      if (performance.now() > end) throw error;
      await wait(200);
    }
  }
}

/** Kills all members that run, and starts them again. */
export async function killAll({ cluster, note }: Stage): Promise<void> {
  const names = cluster.running;
  note(`kill -9 ${names.join(", ")}`);
  await Promise.all(names.map((name) => cluster.kill(name)));
  await Promise.all(names.map((name) => cluster.start(name)));
}

/** The member at a place, or the leader. */
export async function memberOf({ cluster }: Stage, whom: Whom): Promise<string> {
  if (whom !== "leader") return cluster.at(whom);
  return (await leaderOf(cluster)) ?? cluster.at(0);
}

const id = z.string().transform((text) => BigInt(text).toString(16).padStart(16, "0"));
const status = z.object({ leader: id, raftTerm: z.string().transform(Number) });

/** The id of the leader from which a member hears, or null. */
export async function leaderSeenBy(client: EtcdClient): Promise<string | null> {
  const { leader } = status.parse(await client.maintain("Status", {}));
  return leader === NO_LEADER ? null : leader;
}

export async function termSeenBy(client: EtcdClient): Promise<number> {
  return status.parse(await client.maintain("Status", {})).raftTerm;
}

const NO_LEADER = "0".repeat(16);

export async function leaderOf(cluster: Cluster): Promise<string | null> {
  for (const name of cluster.running) {
    try {
      const leader = await cluster.ask(name, leaderSeenBy);
      if (leader === null) continue;
      const known = cluster.nameOf(leader);
      if (known !== null && cluster.has(known)) return known;
    } catch {
      // This member does not answer, but another may.
    }
  }
  return null;
}

const memberList = z.object({ members: z.array(z.object({ ID: z.string(), name: z.string() })) });

/** The member's id in the API, or null if there is no member of that name. */
export async function apiId(client: EtcdClient, name: string): Promise<string | null> {
  const { members } = memberList.parse(await client.member("MemberList", {}));
  return members.find((member) => member.name === name)?.ID ?? null;
}

/** A documented way for a member to exit: the code, and a pattern for the last lines of its log. */
export type Exit = { readonly code: number; readonly reason: RegExp };

/** Reports a member that did not exit in one of these documented ways. */
export function demandExit(
  { complain }: Stage,
  name: string,
  ending: Ending,
  exits: readonly Exit[],
  of: Judge = "ending",
): void {
  if (exits.some(({ code, reason }) => ending.code === code && reason.test(ending.words))) return;
  const due = exits.map(({ code, reason }) => `exit code ${code} and ${String(reason)}`).join(" or ");
  complain(`${name} should have ended with ${due}, and ended ${textOf(ending)}`, of);
}
