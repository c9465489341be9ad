/**
 * Carries out one step after the other, each exactly once however often it is sent. A step also changes a key that the timeline
 * watches, which shows its revision even if no answer came.
 */

import type { EtcdClient, Request, Seen } from "../../client.ts";
import { PREFIX } from "../../watcher.ts";
import { requestsOf } from "./steps.ts";
import type { Step, Steps } from "./steps.ts";

/** Longer than any run, so that only a step ends the lease. */
const TTL_S = 10_000_000;
/** Disappears with the lease, which may last for several rounds. */
const LEASE_KEY = `${PREFIX}manyKeys/lease`;

export class Writer {
  readonly #steps: Steps;
  /** The key with the number of the round's last transaction. */
  #countKey = "";
  /** The steps of this round that are known to be done, and the values of that key. */
  #done: Step[] = [];
  #counts: string[] = [];
  #pending: Step | null = null;
  #lease: string | null = null;

  constructor(steps: Steps) {
    this.#steps = steps;
  }

  get isPending(): boolean {
    return this.#pending !== null;
  }

  get values(): readonly string[] {
    return this.#counts;
  }

  /** The watched key that each end of a lease has deleted. */
  get deletions(): readonly string[] {
    return this.#done.filter(({ type }) => type === "endLease").map(() => LEASE_KEY);
  }

  /** `prefix` is that of the round's watched keys. */
  beginRound(prefix: string): void {
    this.#countKey = `${prefix}count`;
    [this.#done, this.#counts] = [[], []];
  }

  /**
   * Sends the pending step again, or else the next one.
   *
   * @throws Error (by rejection) if it is unknown whether the step is done
   */
  async write(client: EtcdClient): Promise<void> {
    this.#lease ??= await client.grant(TTL_S);
    const step = (this.#pending ??= this.#steps.next());
    if (step.type === "endLease") {
      await client.revoke(this.#lease).catch((error: unknown) => {
        // An earlier attempt succeeded.
        if (!String(error).includes("lease not found")) throw error;
      });
      this.#lease = null;
    } else {
      const value = `step ${this.#counts.length + 1}`;
      const own: readonly Request[] = [
        { type: "put", key: this.#countKey, value },
        { type: "put", key: LEASE_KEY, value, lease: this.#lease },
      ];
      // If the condition fails, an earlier attempt succeeded.
      const last = { key: this.#countKey, value: this.#counts.at(-1) ?? null };
      await client.transact([last], [...own, ...requestsOf(step, this.#lease)]);
      this.#counts.push(value);
    }
    this.#done.push(step);
    this.#pending = null;
  }

  /** The changes of the round with their revisions, by the timeline's events. Null if these show another number of steps. */
  changesBy(events: readonly Seen[]): readonly Seen[] | null {
    const marks = events.filter(({ key, value }) => key === this.#countKey || (key === LEASE_KEY && value === null));
    if (marks.length !== this.#done.length) return null;
    return marks.flatMap(
      ({ revision }, at) => this.#done[at]?.changes.map((change) => ({ revision, ...change })) ?? [],
    );
  }
}
