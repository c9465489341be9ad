/**
 * The changes that the cluster has made, revision by revision, as a watcher at each member sees them. Other checks compare reads
 * at old revisions, and events of other watchers, with this.
 */

import type { Seen, Version } from "./client.ts";
import type { Cluster } from "./cluster.ts";
import type { Told } from "./judges.ts";
import type { Random } from "./random.ts";
import { eventually, wait } from "./stage.ts";
import { PREFIX, Watcher } from "./watcher.ts";

/** The keys at a revision. */
export type Content = ReadonlyMap<string, Version>;

export class Timeline {
  readonly #cluster: Cluster;
  readonly #watchers: readonly Watcher[];
  /** The changes of the round that is being checked. */
  #events: readonly Seen[] = [];
  /** The keys before these changes. */
  #before = new Map<string, Version>();
  /** Clients have asked the cluster to forget everything before this revision. */
  #compacted = 0;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#watchers = cluster.names.map((name, place) => new Watcher(name, () => cluster.endpoint(cluster.at(place))));
  }

  /** The changes of the round that is being checked. */
  get events(): readonly Seen[] {
    return this.#events;
  }

  /** Reads and watches from this revision on must succeed. */
  get compacted(): number {
    return this.#compacted;
  }

  /** Called before the cluster is asked to compact. */
  onCompact(revision: number): void {
    this.#compacted = Math.max(this.#compacted, revision);
  }

  /** The revision that every watcher has seen: compacting up to there concerns none of them. */
  get settled(): number {
    return Math.min(...this.#watchers.map(({ revision }) => revision));
  }

  /** The newest revision that a watcher has seen. */
  get latest(): number {
    return Math.max(...this.#watchers.map(({ revision }) => revision));
  }

  /** A random change of this round, or null if there is none yet. */
  sample(random: Random): Seen | null {
    const seen = this.#watchers[0]?.seen ?? [];
    return seen.length === 0 ? null : random.pick(seen);
  }

  /** Waits until all watchers have seen `revision`, but not for ever: missing events show in the comparison. */
  async settle(revision: number, ms: number): Promise<void> {
    const end = performance.now() + ms;
    while (this.settled < revision && performance.now() < end) await wait(50);
  }

  /** As `settle`, for all changes so far. It writes a watched key, so no round may follow. */
  async catchUp(ms: number): Promise<void> {
    const cluster = this.#cluster;
    const mark = (): Promise<number> => cluster.ask(cluster.at(0), (client) => client.put(`${PREFIX}last`, "last"));
    await this.settle(await eventually(mark), ms);
  }

  /** A key at the end of the last checked round, and after each later change. */
  statesOf(key: string): readonly Seen[] {
    const later = (this.#watchers[0]?.seen ?? []).filter((event) => event.key === key);
    return [this.#before.get(key) ?? { key, value: null, revision: 0 }, ...later];
  }

  /** Begins the check of a round. */
  take(): readonly Told[] {
    const told = this.#watchers.map((watcher) => watcher.take());
    this.#events = told[0]?.seen ?? [];
    return told;
  }

  /** Ends the check of a round. */
  forget(): void {
    for (const event of this.#events) change(this.#before, event);
    this.#events = [];
  }

  /** Calls `onEach` with the keys at the revision of each read. These are ascending. */
  visit<Read extends AtRevision>(reads: readonly Read[], onEach: (read: Read, content: Content) => void): void {
    visit(this.#before, this.#events, reads, onEach);
  }

  close(): void {
    for (const watcher of this.#watchers) watcher.close();
  }
}

type AtRevision = { readonly revision: number };

/** As `Timeline.visit`, for the keys `before` and their later changes. */
export function visit<Read extends AtRevision>(
  before: Content,
  events: readonly Seen[],
  reads: readonly Read[],
  onEach: (read: Read, content: Content) => void,
): void {
  const content = new Map(before);
  let next = 0;
  for (const read of reads) {
    for (let event = events[next]; event !== undefined && event.revision <= read.revision; event = events[next]) {
      change(content, event);
      next += 1;
    }
    onEach(read, content);
  }
}

export function change(content: Map<string, Version>, { key, value, revision }: Seen): void {
  if (value === null) content.delete(key);
  else content.set(key, { key, value, revision });
}
