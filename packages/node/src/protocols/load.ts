/** Loads the protocol that a member runs, and not the others, which would slow its start. */

import { anyOf } from "./runnable.ts";
import type { AnyRunnable } from "./runnable.ts";

/** By their names for `--protocol`, the default first. */
const LOADERS: ReadonlyMap<string, () => Promise<AnyRunnable>> = new Map([
  ["raft", async () => anyOf((await import("./raft.ts")).raftRunnable)],
  ["multi-paxos", async () => anyOf((await import("./multi-paxos.ts")).multiPaxosRunnable)],
  [
    "viewstamped-replication",
    async () => anyOf((await import("./viewstamped-replication.ts")).viewstampedReplicationRunnable),
  ],
  ["zab", async () => anyOf((await import("./zab.ts")).zabRunnable)],
  ["fixed-leader", async () => anyOf((await import("./fixed-leader.ts")).fixedLeaderRunnable)],
  ["paxos-rounds", async () => anyOf((await import("./paxos-rounds.ts")).paxosRoundsRunnable)],
]);

/** The values of `--protocol`, the default first. */
export const protocolNames: readonly string[] = [...LOADERS.keys()];

/** Null if there is no such protocol. */
export async function loadProtocol(name: string): Promise<AnyRunnable | null> {
  return (await LOADERS.get(name)?.()) ?? null;
}
