/**
 * Watchers that are behind. Each begins at an old revision, and some do not read for a while, so that the member has to hold back
 * thousands of events and continue from its history. Such a watcher must get every event once, in order, as the others did.
 *
 * They also ask for their progress all the time, as Kubernetes does. A client goes on after the revision that is reported, so no event
 * up to it may be missing at that moment.
 *
 * A member reads its history in parts of about a thousand events. A round may have fewer, so each ends with some more.
 */

import { includes } from "../client.ts";
import type { Keys, Seen } from "../client.ts";
import { firstDifference } from "../judges.ts";
import type { Written } from "../judges.ts";
import { eventually, wait } from "../stage.ts";
import { PREFIX } from "../watcher.ts";
import { NOTHING_WRONG, violationsOf } from "./client-kind.ts";
import type { Counts, Site, Verdict, Workload } from "./client-kind.ts";
import { Connections, repeatUntil } from "./connections.ts";
import { nearbyKeys } from "./nearby-keys.ts";

const WATCHERS = 2;
const REST_MS = 50;
/** How many of a hundred watchers watch all keys, large values included. */
const ALL_PERCENT = 15;
/** How long a watcher may read nothing. */
const PAUSE_MS_MAX = 3_000;
/** How long a watcher waits for the next response before it gives up, since its member may be down. */
const IDLE_MS = 2_000;
const TIMEOUT_MS = 5_000;
/** The widths of the transactions at the end of each round: more events than a part of the history has, and then small ones. */
const WIDTHS: readonly number[] = [...Array.from({ length: 12 }, () => 128), 1, 1];
const SETTLE_MS = 30_000;

/** What a watcher of `keys` was told from the revision `from` on. */
type Replay = {
  readonly name: string;
  readonly keys: Keys;
  readonly from: number;
  readonly seen: readonly Seen[];
  /** The revision of each event, or the one before `from`, with the progress that was reported before the next one. */
  readonly progress: ReadonlyMap<number, number>;
};

export class LateWatchers implements Workload {
  readonly #site: Site;
  #replays: Replay[] = [];
  #complaints: string[] = [];
  #prefix = "";
  #changes: Seen[] = [];
  #answered = 0;
  #unanswered = 0;

  constructor(site: Site) {
    this.#site = site;
  }

  get counts(): Counts {
    return { answered: this.#answered, unanswered: this.#unanswered };
  }

  async work(prefix: string, stop: AbortSignal): Promise<void> {
    [this.#replays, this.#complaints, this.#changes, this.#prefix] = [[], [], [], prefix];
    const { cluster, random, timeline } = this.#site;
    const watch = async (): Promise<boolean> => {
      const keys = random.chance(ALL_PERCENT) ? ALL : nearbyKeys(this.#site);
      if (keys === null || timeline.latest <= timeline.compacted) return true;
      const from = random.integer(timeline.compacted + 1, timeline.latest);
      const pauseMs = random.chance(50) ? random.integer(0, PAUSE_MS_MAX) : 0;
      return await this.#replay({ name: random.pick(cluster.names), keys, from, pauseMs, stop });
    };
    await Promise.all(Array.from({ length: WATCHERS }, () => repeatUntil(stop, REST_MS, watch)));
  }

  /** Every member sends the whole history of the round to a new watcher. */
  async conclude(): Promise<void> {
    const { cluster, timeline } = this.#site;
    await timeline.settle(await this.#prolongHistory(), SETTLE_MS);
    const { latest } = timeline;
    const from = timeline.compacted + 1;
    if (latest < from) return;
    for (const name of cluster.names) {
      await eventually(async () => {
        const isWhole = await this.#replay({ name, keys: ALL, from, pauseMs: 0, stop: null });
        const last = this.#replays.at(-1)?.seen.at(-1)?.revision ?? 0;
        if (!isWhole || last < latest)
          throw new Error(`${name} sent a new watcher the events up to ${last}, not ${latest}.`);
      }).catch((error: unknown) => this.#complaints.push(String(error)));
    }
  }

  written(): Written {
    return { changes: this.#changes, values: WIDTHS.map((_, at) => valueOf(at)) };
  }

  judge(): Verdict {
    const { events } = this.#site.timeline;
    const wrong = [...this.#complaints];
    const early: string[] = [];
    for (const { name, keys, from, seen, progress } of this.#replays) {
      const watcher = `a watcher of ${keys.name} from revision ${from} on at ${name}`;
      const due = events.filter(({ key, revision }) => revision >= from && includes(keys, key));
      const last = seen.at(-1)?.revision ?? 0;
      const difference = firstDifference(
        seen,
        due.filter(({ revision }) => revision <= last),
      );
      if (difference !== null) wrong.push(`${watcher}: ${difference} of the others`);
      const report = firstEarlyReport(progress, from, due);
      if (report !== null) early.push(`${watcher}: ${report}`);
    }
    return { violations: [...violationsOf("catchUp", wrong), ...violationsOf("watchProgress", early)], unknown: [] };
  }

  finish(): Promise<Verdict> {
    return Promise.resolve(NOTHING_WRONG);
  }

  /** Resolves with the last revision. */
  async #prolongHistory(): Promise<number> {
    const connections = new Connections(this.#site, TIMEOUT_MS);
    let last = 0;
    for (const [at, width] of WIDTHS.entries()) {
      const keys = Array.from({ length: width }, (_, key) => `${this.#prefix}${key}`);
      const puts = keys.map((key) => ({ type: "put" as const, key, value: valueOf(at) }));
      const { revision } = await eventually(() => connections.any().transact([], puts));
      this.#changes.push(...keys.map((key) => ({ key, value: valueOf(at), revision })));
      last = revision;
    }
    connections.close();
    return last;
  }

  /** Watches until the present is reached, and keeps what was seen. Resolves with whether it was reached. */
  async #replay(
    of: Omit<Replay, "seen" | "progress"> & { readonly pauseMs: number; readonly stop: AbortSignal | null },
  ): Promise<boolean> {
    const { name, keys, from, pauseMs, stop } = of;
    const { timeline } = this.#site;
    const connections = new Connections(this.#site, TIMEOUT_MS);
    const seen: Seen[] = [];
    const progress = new Map<number, number>();
    let [isOver, heard, reached] = [false, performance.now(), 0];
    const watch = connections.to(name).watch(
      keys,
      from,
      ({ ended, events, progress: reported }) => {
        // A stream without watchers answers a request for progress at once, as in etcd.
        if (isOver) return;
        heard = performance.now();
        for (const event of events) seen.push(event);
        reached = Math.max(reached, reported);
        if (reported > 0) progress.set(seen.at(-1)?.revision ?? from - 1, reported);
        if (ended === null) return;
        isOver = true;
        if (ended.compacted === 0 || ended.compacted > timeline.compacted)
          this.#complaints.push(`a watch from revision ${from} on ended: ${ended.reason}`);
      },
      () => {
        isOver = true;
      },
    );
    watch.askProgress();
    if (pauseMs > 0) {
      watch.pause();
      await wait(pauseMs);
      watch.resume();
      heard = performance.now();
    }
    const { latest } = timeline;
    const isReached = (): boolean => reached >= latest;
    const isWaiting = (): boolean => performance.now() - heard < IDLE_MS;
    while (!isOver && !isReached() && isWaiting() && stop?.aborted !== true) {
      watch.askProgress();
      await wait(REST_MS);
    }
    watch.stop();
    connections.close();
    this.#replays.push({ name, keys, from, seen, progress });
    if (reached > 0) this.#answered += 1;
    else this.#unanswered += 1;
    return isReached();
  }
}

/** Describes the first report of a revision whose events had not all been sent; null if there is none. */
function firstEarlyReport(progress: Replay["progress"], from: number, due: readonly Seen[]): string | null {
  let before = from - 1;
  for (const { revision } of due) {
    const reported = progress.get(before) ?? 0;
    if (revision > before && revision <= reported) {
      return `it was told that it has all events up to revision ${reported}, but lacked those of ${revision}`;
    }
    before = revision;
  }
  return null;
}

function valueOf(transaction: number): string {
  return `late ${transaction}`;
}

const ALL: Keys = { type: "prefix", name: PREFIX };
