/** Fifo links: each link's queue is one value of the state. Appending and taking are cached. */

import type { Signature } from "@quorate/core";
import { IdMap } from "../engine/id-map.ts";
import { ABSENT, PairMap } from "../engine/pair-map.ts";
import { Table } from "../engine/table.ts";
import type { Hasher } from "../values/hash.ts";
import type { Envelope } from "./cluster.ts";
import type { Outcomes } from "./outcomes.ts";

/** The id of the empty queue. */
const EMPTY = 0;

/** All links of a cluster, one from each node to each node including itself, by sender and then by receiver. */
export class Links {
  readonly #links: readonly Link[];
  readonly #outcomes: Outcomes;
  readonly #nodes: number;

  constructor(nodes: readonly string[], outcomes: Outcomes, hasher: Hasher) {
    this.#nodes = nodes.length;
    this.#outcomes = outcomes;
    this.#links = nodes.flatMap((from) => nodes.map((to) => new Link(from, to, outcomes.envelopes, hasher)));
  }

  get count(): number {
    return this.#links.length;
  }

  table(link: number): Table<readonly Envelope<Signature>[]> {
    return this.#link(link).table;
  }

  /** The link that carries a message. */
  linkOf(envelope: number): number {
    const { senders, receivers } = this.#outcomes;
    return (senders[envelope] as number) * this.#nodes + (receivers[envelope] as number);
  }

  append(link: number, queue: number, envelope: number): number {
    return this.#link(link).append(queue, envelope);
  }

  /** The queue with these messages. Unlike `append`, it makes none of the shorter ones. */
  queueOf(link: number, envelopes: readonly number[]): number {
    return this.table(link).internOfFrozen(envelopes.map((envelope) => this.#outcomes.envelopes.value(envelope)));
  }

  /** The next message, or ABSENT if the queue is empty. */
  head(link: number, queue: number): number {
    return queue === EMPTY ? ABSENT : this.#link(link).head(queue);
  }

  /** Whether any of the queues that begin at `at` has a message. */
  hasMessages(words: Int32Array, at: number): boolean {
    let queues = EMPTY;
    // EMPTY has no bits. A processor can't predict which queues are empty, so the loop has no branch for that.
    for (let link = 0; link < this.#links.length; link++) queues |= words[at + link] as number;
    return queues !== EMPTY;
  }

  /** The queue without its head. */
  tail(link: number, queue: number): number {
    return this.#link(link).tail(queue);
  }

  /** The queue without its last message. */
  front(link: number, queue: number): number {
    return this.#link(link).front(queue);
  }

  /** All messages of a queue. */
  envelopes(link: number, queue: number): readonly number[] {
    return this.#link(link).envelopes(queue);
  }

  #link(link: number): Link {
    return this.#links[link] as Link;
  }
}

/** The queue of one link. */
class Link {
  readonly table: Table<readonly Envelope<Signature>[]>;
  readonly #envelopes: Table<Envelope<Signature>>;
  readonly #appended = new PairMap(64);
  readonly #heads = new IdMap();
  readonly #tails = new IdMap();
  readonly #fronts = new IdMap();
  readonly #contents: (readonly number[] | undefined)[] = [];

  constructor(from: string, to: string, envelopes: Table<Envelope<Signature>>, hasher: Hasher) {
    this.table = new Table(JSON.stringify(["link", from, to]), hasher);
    this.#envelopes = envelopes;
    this.table.intern([]);
  }

  append(queue: number, envelope: number): number {
    const known = this.#appended.get(queue, envelope);
    if (known !== ABSENT) return known;
    const next = this.table.internOfFrozen([...this.table.value(queue), this.#envelopes.value(envelope)]);
    this.#appended.add(queue, envelope, next);
    this.#heads.set(next, queue === EMPTY ? envelope : this.head(queue));
    return next;
  }

  head(queue: number): number {
    const known = this.#heads.get(queue);
    if (known !== ABSENT) return known;
    const head = this.#envelopes.intern(this.table.value(queue)[0] as Envelope<Signature>);
    this.#heads.set(queue, head);
    return head;
  }

  envelopes(queue: number): readonly number[] {
    return (this.#contents[queue] ??= Array.from(this.table.value(queue), (envelope) =>
      this.#envelopes.find(envelope),
    ));
  }

  tail(queue: number): number {
    const known = this.#tails.get(queue);
    if (known !== ABSENT) return known;
    // V8 slices a frozen list much more slowly than it copies one.
    const tail = this.table.internOfFrozen([...this.table.value(queue)].slice(1));
    this.#tails.set(queue, tail);
    return tail;
  }

  front(queue: number): number {
    const known = this.#fronts.get(queue);
    if (known !== ABSENT) return known;
    const front = this.table.internOfFrozen([...this.table.value(queue)].slice(0, -1));
    this.#fronts.set(queue, front);
    return front;
  }
}
