/** The clients of a cluster: their requests in order, the nodes that they ask, and their progress. */

import { IdMap } from "../engine/id-map.ts";
import { ABSENT } from "../engine/pair-map.ts";
import { Table } from "../engine/table.ts";
import type { Hasher } from "../values/hash.ts";
import type { Cluster } from "./cluster.ts";
import type { Outcomes } from "./outcomes.ts";
import { unknownNodeText } from "./unknown-node.ts";

export class Clients {
  /** By client: the number of requests made so far, as values of its slot. */
  readonly counts: readonly Table<number>[];
  /** By client: the nodes that it may ask, and its requests as happenings. */
  readonly #nodes: readonly (readonly number[])[];
  readonly #requests: readonly (readonly number[])[];
  /** By client: count to next count. */
  readonly #after: readonly IdMap[];

  /** @throws RangeError if a client names an unknown node */
  constructor({ clients = {}, nodes }: Cluster["options"], outcomes: Outcomes, hasher: Hasher) {
    const entries = Object.entries(clients);
    this.counts = entries.map(([name]) => new Table(`client ${name}`, hasher));
    this.#after = entries.map(() => new IdMap());
    this.#nodes = entries.map(([name, { to }]) =>
      to.map((id) => {
        const node = outcomes.nodeIndex(id);
        if (node !== ABSENT) return node;
        throw new RangeError(`Client ${name} names ${unknownNodeText(id, Object.keys(nodes))}`);
      }),
    );
    this.#requests = entries.map(([, { requests }]) =>
      requests.map((request) => outcomes.happenings.intern({ type: "request", request })),
    );
  }

  /** The nodes that a client may ask. */
  nodesOf(client: number): readonly number[] {
    return this.#nodes[client] as readonly number[];
  }

  /** A client's next request, by the id of its count; ABSENT if it has made all of them. */
  next(client: number, count: number): number {
    const requests = this.#requests[client] as readonly number[];
    return requests[(this.counts[client] as Table<number>).value(count)] ?? ABSENT;
  }

  /** The id of a client's count after one more request. */
  countAfter(client: number, count: number): number {
    const after = this.#after[client] as IdMap;
    const known = after.get(count);
    if (known !== ABSENT) return known;
    const counts = this.counts[client] as Table<number>;
    const next = counts.intern(counts.value(count) + 1);
    after.set(count, next);
    return next;
  }
}
