/**
 * The operator of a cluster whose protocol does not replace a lost leader by itself: asks another member to do so, as
 * `quorate failover` does.
 */

import type { Cluster } from "./cluster.ts";
import type { EtcdClient } from "./client.ts";
import { leaderSeenBy, wait } from "./stage.ts";

/** How often the operator looks. */
const LOOK_MS = 100;
/** Seen so often in a row without a leader, the cluster needs a new one. Restarts of the leader are often faster. */
const LOOKS = 5;
const ANSWER_MS = 1_000;

export class Operator {
  readonly #cluster: Cluster;
  readonly #note: (what: string) => void;
  readonly #stop = new AbortController();
  readonly #watching: Promise<void>;
  #leader: string | null = null;
  /** Whether a request to replace that leader has failed. On a busy machine, it may only have been too slow. */
  #isInDoubt = false;
  /** How often the leader was replaced. */
  replaced = 0;

  constructor(cluster: Cluster, note: (what: string) => void) {
    this.#cluster = cluster;
    this.#note = note;
    this.#watching = this.#watch();
  }

  async close(): Promise<void> {
    this.#stop.abort();
    await this.#watching;
  }

  async #watch(): Promise<void> {
    let looks = 0;
    while (!this.#stop.signal.aborted) {
      await wait(LOOK_MS);
      const leader = await this.#leaderOfMajority();
      if (leader !== null) this.#onLeader(leader);
      looks = leader === null ? looks + 1 : 0;
      if (looks < LOOKS) continue;
      looks = 0;
      await this.#replaceLeader();
    }
  }

  #onLeader(leader: string): void {
    if (this.#isInDoubt && this.#leader !== null && leader !== this.#leader) this.#onReplaced("without an answer");
    this.#isInDoubt = false;
    this.#leader = leader;
  }

  #onReplaced(how: string): void {
    this.#isInDoubt = false;
    this.replaced += 1;
    this.#note(`  the operator has replaced the leader, ${how}`);
  }

  /** The leader from which a majority of the members hears, if there is one. */
  async #leaderOfMajority(): Promise<string | null> {
    const seen = await this.#askAll(leaderSeenBy);
    const leaders = seen.filter((leader) => leader !== null);
    const hasMajority = (leader: string): boolean =>
      2 * leaders.filter((other) => other === leader).length > this.#cluster.names.length;
    return leaders.find(hasMajority) ?? null;
  }

  /** The first member that reaches a majority replaces the leader. */
  async #replaceLeader(): Promise<void> {
    for (const name of this.#cluster.running) {
      if (this.#stop.signal.aborted) return;
      try {
        await this.#cluster.ask(name, (client) => client.failover(), ANSWER_MS);
        return this.#onReplaced(`through ${name}`);
      } catch {
        // It is cut off, leads itself, or has just ended. Another one is asked, or all of them again.
        this.#isInDoubt = true;
      }
    }
  }

  async #askAll<T>(what: (client: EtcdClient) => Promise<T>): Promise<readonly (T | null)[]> {
    return await Promise.all(
      this.#cluster.running.map((name) => this.#cluster.ask(name, what, ANSWER_MS).catch(() => null)),
    );
  }
}
