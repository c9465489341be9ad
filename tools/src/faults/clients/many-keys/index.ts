/**
 * A client with thousands of keys, so that the store has many pages, and commands take several turns. It writes keys here and there,
 * deletes whole folders, and ends leases with many keys. Nothing else changes these keys, so it knows what each revision has, whatever
 * the members say. Beside it, others list the keys at old and new revisions, and watch them from old ones on.
 */

import { includes } from "../../client.ts";
import type { EtcdClient, Keys, Seen, Version, WatchResponse } from "../../client.ts";
import { firstDifference } from "../../judges.ts";
import type { Written } from "../../judges.ts";
import { eventually } from "../../stage.ts";
import { change, visit } from "../../timeline.ts";
import { NOTHING_WRONG, violationsOf } from "../client-kind.ts";
import type { Counts, Site, Verdict, Workload } from "../client-kind.ts";
import { Connections, repeatUntil } from "../connections.ts";
import { errorOf } from "../old-reads.ts";
import type { OldRead } from "../old-reads.ts";
import { ALL, folderOf, Steps } from "./steps.ts";
import { Writer } from "./writer.ts";

const TIMEOUT_MS = 2_000;
const REST_MS = { write: 30, list: 400, watch: 600 };
/** A watcher begins at most so many revisions ago, and ends after this time. */
const WATCHED = { revisions: 200, ms: 400 };

/** What a watcher of `keys` was told from the revision `from` on. `name` is that of the member. */
type Replay = {
  readonly name: string;
  readonly keys: Keys;
  readonly from: number;
  readonly seen: Seen[];
  /** The member has said that nothing is missing up to this revision. */
  through: number;
};

export class ManyKeys implements Workload {
  readonly #site: Site;
  readonly #writer: Writer;
  /** The keys before this round. */
  readonly #before = new Map<string, Version>();
  #reads: (OldRead & { readonly name: string })[] = [];
  #replays: Replay[] = [];
  #answered = 0;
  #unanswered = 0;

  constructor(site: Site) {
    this.#site = site;
    this.#writer = new Writer(new Steps(site.random));
  }

  get counts(): Counts {
    return { answered: this.#answered, unanswered: this.#unanswered };
  }

  async work(prefix: string, stop: AbortSignal): Promise<void> {
    [this.#reads, this.#replays] = [[], []];
    this.#writer.beginRound(prefix);
    const connections = new Connections(this.#site, TIMEOUT_MS);
    // The writer stays with a member that answers, and so gets on while another one is down.
    let client = connections.any();
    const write = async (): Promise<boolean> => {
      const isAnswered = await this.#count(this.#writer.write(client));
      if (!isAnswered) client = connections.any();
      return isAnswered;
    };
    await Promise.all([
      repeatUntil(stop, REST_MS.write, write),
      repeatUntil(stop, REST_MS.list, () => this.#count(this.#listSome(connections))),
      repeatUntil(stop, REST_MS.watch, () => this.#count(this.#watchSome(connections))),
    ]);
    connections.close();
  }

  /** Every member lists all keys. */
  async conclude(): Promise<void> {
    const { cluster, random } = this.#site;
    const write = (client: EtcdClient): Promise<void> => this.#writer.write(client);
    if (this.#writer.isPending) await eventually(() => cluster.ask(random.pick(cluster.names), write));
    for (const name of cluster.names)
      await eventually(() => cluster.ask(name, (client) => this.#list(name, client, ALL, 0)));
  }

  written(): Written {
    return { changes: [], values: this.#writer.values, deletions: this.#writer.deletions };
  }

  judge(): Verdict {
    const changes = this.#writer.changesBy(this.#site.timeline.events);
    const wrong = changes === null ? ["the watchers have not seen each step once"] : this.#errorsBy(changes);
    for (const one of changes ?? []) change(this.#before, one);
    return { violations: violationsOf("content", wrong), unknown: [] };
  }

  finish(): Promise<Verdict> {
    return Promise.resolve(NOTHING_WRONG);
  }

  #errorsBy(changes: readonly Seen[]): readonly string[] {
    const wrong: string[] = [];
    const reads = this.#reads.toSorted((a, b) => a.revision - b.revision);
    visit(this.#before, changes, reads, (read, content) => {
      const error = errorOf(read, content, "the client had written");
      if (error !== null) wrong.push(`at ${read.name}, ${error}`);
    });
    for (const { name, keys, from, seen, through } of this.#replays) {
      const last = Math.max(through, seen.at(-1)?.revision ?? 0);
      const due = changes.filter(({ key, revision }) => revision >= from && revision <= last && includes(keys, key));
      const difference = firstDifference(seen, due);
      if (difference !== null)
        wrong.push(
          `at ${name}, a watcher of ${keys.name} from revision ${from} on: ${difference} by what the client had written`,
        );
    }
    return wrong;
  }

  async #listSome(connections: Connections): Promise<void> {
    const { cluster, random, timeline } = this.#site;
    const name = random.pick(cluster.names);
    const isOld = timeline.compacted < timeline.latest && random.chance(60);
    const revision = isOld ? random.integer(timeline.compacted + 1, timeline.latest) : 0;
    await this.#list(name, connections.to(name), folderOf(random, random.pick([0, 1, 1, 2, 2, 2])), revision);
  }

  /** The revision 0 stands for the latest one. */
  async #list(name: string, client: EtcdClient, keys: Keys, revision: number): Promise<void> {
    const { found, latest } = await client.list(keys, revision);
    this.#reads.push({ name, keys, revision: revision === 0 ? latest : revision, found });
  }

  async #watchSome(connections: Connections): Promise<void> {
    const { cluster, random, timeline } = this.#site;
    const name = random.pick(cluster.names);
    const client = connections.to(name);
    const keys = folderOf(random, random.integer(1, 2));
    const from = Math.max(timeline.compacted + 1, timeline.latest - random.integer(0, WATCHED.revisions));
    const replay: Replay = { name, keys, from, seen: [], through: 0 };
    this.#replays.push(replay);
    const onResponse = ({ events, progress }: WatchResponse): void => {
      for (const event of events) replay.seen.push(event);
      if (events.length === 0) replay.through = Math.max(replay.through, progress);
    };
    await new Promise<void>((resolve, reject) => {
      const onEnd = (why: string): void => reject(new Error(why));
      const watch = client.watch(keys, from, onResponse, onEnd);
      setTimeout(() => {
        resolve();
        watch.stop();
      }, WATCHED.ms);
    });
  }

  /** Resolves with whether there was an answer. */
  async #count(answer: Promise<void>): Promise<boolean> {
    const isAnswered = await answer.then(
      () => true,
      () => false,
    );
    if (isAnswered) this.#answered += 1;
    else this.#unanswered += 1;
    return isAnswered;
  }
}
