/**
 * A client that reads at old revisions. Such a read must find what the timeline had at that revision, at every member and for
 * ever, until the revision is compacted. The client also compacts the history from time to time.
 */

import type { EtcdClient, Keys, Version } from "../client.ts";
import { NOTHING_WRITTEN, NOTHING_WRONG, violationsOf } from "./client-kind.ts";
import type { Counts, Site, Verdict, Workload } from "./client-kind.ts";
import { Connections, repeatUntil } from "./connections.ts";
import type { Content } from "../timeline.ts";
import type { Written } from "../judges.ts";
import { nearbyKeys } from "./nearby-keys.ts";

const TIMEOUT_MS = 2_000;
const REST_MS = 15;
/** One of so many requests compacts. */
const COMPACT_EVERY = 150;

export type OldRead = { readonly keys: Keys; readonly revision: number; readonly found: readonly Version[] };

export class OldReads implements Workload {
  readonly #site: Site;
  #reads: OldRead[] = [];
  #complaints: string[] = [];
  #answered = 0;
  #unanswered = 0;

  constructor(site: Site) {
    this.#site = site;
  }

  get counts(): Counts {
    return { answered: this.#answered, unanswered: this.#unanswered };
  }

  async work(_: string, stop: AbortSignal): Promise<void> {
    [this.#reads, this.#complaints] = [[], []];
    const connections = new Connections(this.#site, TIMEOUT_MS);
    await repeatUntil(stop, REST_MS, async () => {
      const isCompaction = this.#site.random.integer(1, COMPACT_EVERY) === 1;
      const isAnswered = await (isCompaction ? this.#compact(connections.any()) : this.#read(connections.any()));
      if (isAnswered) this.#answered += 1;
      else this.#unanswered += 1;
      return isAnswered;
    });
    connections.close();
  }

  conclude(): Promise<void> {
    return Promise.resolve();
  }

  written(): Written {
    return NOTHING_WRITTEN;
  }

  judge(): Verdict {
    const reads = this.#reads.toSorted((a, b) => a.revision - b.revision);
    const wrong: string[] = [];
    this.#site.timeline.visit(reads, (read, content) => {
      const error = errorOf(read, content);
      if (error !== null) wrong.push(error);
    });
    return { violations: violationsOf("history", [...this.#complaints, ...wrong]), unknown: [] };
  }

  finish(): Promise<Verdict> {
    return Promise.resolve(NOTHING_WRONG);
  }

  async #read(client: EtcdClient): Promise<boolean> {
    const { random, timeline } = this.#site;
    const keys = nearbyKeys(this.#site);
    if (keys === null || timeline.compacted > timeline.latest) return true;
    const revision = Math.max(1, random.integer(timeline.compacted, timeline.latest));
    try {
      this.#reads.push({ keys, revision, found: await client.range(keys, revision, random.chance(50)) });
      return true;
    } catch (error) {
      // In the meantime the revision may have been compacted. A member that lags behind does not know a new revision yet.
      const isGone = String(error).includes("has been compacted");
      if (isGone && revision >= timeline.compacted) {
        this.#complaints.push(
          `revision ${revision} can't be read, though only those before ${timeline.compacted} were compacted`,
        );
      }
      return isGone;
    }
  }

  async #compact(client: EtcdClient): Promise<boolean> {
    const { random, timeline } = this.#site;
    if (timeline.settled <= timeline.compacted) return true;
    const revision = random.integer(timeline.compacted + 1, timeline.settled);
    timeline.onCompact(revision);
    return await client.compact(revision).then(
      () => true,
      () => false,
    );
  }
}

/** How the read differs from `content`, or null. `source` says how that is known. */
export function errorOf(
  { keys, revision, found }: OldRead,
  content: Content,
  source = "the watchers had seen",
): string | null {
  const expected =
    keys.type === "key"
      ? [content.get(keys.name) ?? []].flat()
      : [...content.values()].filter(({ key }) => key.startsWith(keys.name)).sort((a, b) => (a.key < b.key ? -1 : 1));
  const [read, due] = [found, expected].map((versions) =>
    versions.map(({ key, value, revision: of }) => `${key} = ${value} of revision ${of}`),
  );
  const at = (due ?? []).findIndex((text, index) => text !== read?.[index]);
  if (at === -1 && read?.length === due?.length) return null;
  const place = at === -1 ? (due?.length ?? 0) : at;
  return (
    `a read of ${keys.name} at revision ${revision} found ${read?.[place] ?? "nothing more"}, and ${source} ` +
    `${due?.[place] ?? "nothing more"}`
  );
}
