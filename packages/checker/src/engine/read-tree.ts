import type { Cursor } from "./frontier.ts";
import { ABSENT } from "./pair-map.ts";
import type { Read } from "./reads.ts";
import type { Guide, Log } from "./recorder.ts";
import { grown } from "./table.ts";

/**
 * The words of a node: what it reads, see `codeOf`; the place, capacity and number of its edges; and the parts of a state that it and
 * the nodes above it read.
 */
const WHAT = 0;
const FROM = 1;
const CAPACITY = 2;
const SIZE = 3;
const PARTS = 4;
const NODE = 5;
/** The words of an edge: the key that the read returned, plus one, so that zero means empty; and where it leads. */
const EDGE = 2;
/** Every capacity is a power of two. Most nodes have one or two edges. */
const CAPACITY_MIN = 4;
const WORD_MAX = 2 ** 31 - 1;

/**
 * In place of what a node reads: no evaluation has come here, or one ended at the root. From ASKS down, `Read.key` finds it, of one of
 * the reads that the tree has.
 */
const NOTHING = -1;
const ENDS = -2;
const ASKS = -3;

const ROOT = 0;

/**
 * The evaluations of a function as a tree: each node is a read, each edge a key that it returned, and each leaf the number of a
 * result. All is in two typed arrays, since a search walks through it all the time, and waits for memory most.
 */
export class ReadTree {
  #nodes: Int32Array = Int32Array.of(NOTHING, 0, 0, 0, 0);
  #edges: Int32Array = new Int32Array(64);
  #edgesEnd = 0;
  /** By node: its read. */
  readonly #reads: Read[] = [];
  /** The different ones that have to be asked. Most nodes have one of a few, so these are in the processor's cache. */
  readonly #asked: Read[] = [];
  /** The states that slots are read from: two at most, since a function reads one state, or the two of a step. */
  readonly #cursors: Cursor[] = [];
  /** The result of a function that reads nothing. */
  #only = ABSENT;
  /** The parts of the state on which the last result of `find` depends. */
  partsFound = 0;

  /** The number of the result in the current state, or ABSENT if no evaluation has read the same. */
  find(): number {
    const nodes = this.#nodes;
    const edges = this.#edges;
    let node = ROOT;
    for (;;) {
      const what = nodes[node * NODE + WHAT] as number;
      let key: number;
      if (what >= 0) {
        const { words, at } = this.#cursors[what & 1] as Cursor;
        key = words[at + (what >> 1)] as number;
      } else if (what <= ASKS) {
        key = (this.#asked[ASKS - what] as Read).key();
        if (key === ABSENT) return ABSENT;
      } else return this.#only;
      const from = nodes[node * NODE + FROM] as number;
      const mask = (nodes[node * NODE + CAPACITY] as number) - 1;
      let edge = key & mask;
      let stored = edges[from + edge * EDGE] as number;
      while (stored !== key + 1) {
        if (stored === 0) return ABSENT;
        edge = (edge + 1) & mask;
        stored = edges[from + edge * EDGE] as number;
      }
      const next = edges[from + edge * EDGE + 1] as number;
      if (next < 0) {
        this.partsFound = nodes[node * NODE + PARTS] as number;
        return ~next;
      }
      node = next;
    }
  }

  /** Guides an evaluation down the tree, and expects nothing once it has left it. */
  guide(): Guide {
    let node: number = ROOT;
    return {
      expected: () => (node < 0 ? null : (this.#reads[node] ?? null)),
      follow: (key) => {
        if (node >= 0) node = this.#next(node, key) ?? ABSENT;
      },
    };
  }

  /**
   * Adds an evaluation that ended with a result.
   *
   * @returns the number of the result that an earlier evaluation with the same reads had; or ABSENT
   * @throws OrderError if an earlier one read something else after the same answers
   */
  add(log: Log, result: number): number {
    if (log.length === 0) {
      if (this.#nodes[WHAT] !== NOTHING && this.#only === ABSENT) throw new OrderError();
      const known = this.#only;
      if (known === ABSENT) this.#only = result;
      this.#nodes[WHAT] = ENDS;
      return known;
    }
    let node = ROOT;
    let parts = 0;
    for (const [index, { read, key }] of log.entries()) {
      this.#ask(node, read);
      parts |= read.part;
      this.#nodes[node * NODE + PARTS] = parts;
      const next = this.#next(node, key);
      const isLast = index === log.length - 1;
      if (next !== null && next < 0 !== isLast) throw new OrderError();
      if (isLast) {
        if (next !== null) return ~next;
        this.#connect(node, key, ~result);
      } else if (next === null) {
        const made = this.#reads.length;
        this.#connect(node, key, made);
        node = made;
      } else node = next;
    }
    return ABSENT;
  }

  /** Notes what a node reads. */
  #ask(node: number, read: Read): void {
    const known = this.#reads[node];
    if (known !== undefined) {
      if (!known.asksAs(read)) throw new OrderError();
      return;
    }
    while ((node + 1) * NODE > this.#nodes.length) this.#nodes = grown(this.#nodes);
    if (this.#only !== ABSENT) throw new OrderError();
    this.#reads.push(read);
    this.#nodes[node * NODE + WHAT] = this.#codeOf(read);
    this.#nodes[node * NODE + CAPACITY] = CAPACITY_MIN;
    this.#nodes[node * NODE + FROM] = this.#makeRoom(CAPACITY_MIN);
  }

  /** A slot of one of the first two states as a number, so that no object is needed to read it. */
  #codeOf(read: Read): number {
    const { slot } = read;
    if (slot === null) return this.#codeOfAsked(read);
    let which = this.#cursors.indexOf(slot.cursor);
    if (which < 0) which = this.#cursors.push(slot.cursor) - 1;
    return which < 2 ? slot.slot * 2 + which : this.#codeOfAsked(read);
  }

  #codeOfAsked(read: Read): number {
    // The number is another tree's if that read is another one. A map would be full after 2^24 of them.
    if (this.#asked[read.number] !== read) read.number = this.#asked.push(read) - 1;
    return ASKS - read.number;
  }

  /** The node or leaf after a key, or null. */
  #next(node: number, key: number): number | null {
    if (this.#reads[node] === undefined) return null;
    const at = this.#placeOf(node, key);
    return this.#edges[at] === 0 ? null : (this.#edges[at + 1] as number);
  }

  #connect(node: number, key: number, next: number): void {
    if (key < 0) throw new RangeError(`${key} is not an id.`);
    const nodes = this.#nodes;
    const size = (nodes[node * NODE + SIZE] as number) + 1;
    nodes[node * NODE + SIZE] = size;
    if (size * 2 > (nodes[node * NODE + CAPACITY] as number)) this.#enlarge(node);
    const at = this.#placeOf(node, key);
    this.#edges[at] = key + 1;
    this.#edges[at + 1] = next;
  }

  /** The place of the edge with this key, or the empty one for it. */
  #placeOf(node: number, key: number): number {
    const from = this.#nodes[node * NODE + FROM] as number;
    const mask = (this.#nodes[node * NODE + CAPACITY] as number) - 1;
    let edge = key & mask;
    for (;;) {
      const stored = this.#edges[from + edge * EDGE] as number;
      if (stored === 0 || stored === key + 1) return from + edge * EDGE;
      edge = (edge + 1) & mask;
    }
  }

  /** Moves a node's edges to a larger place at the end. The old places stay unused; together they are no larger than the rest. */
  #enlarge(node: number): void {
    const from = this.#nodes[node * NODE + FROM] as number;
    const capacity = this.#nodes[node * NODE + CAPACITY] as number;
    this.#nodes[node * NODE + FROM] = this.#makeRoom(capacity * 2);
    this.#nodes[node * NODE + CAPACITY] = capacity * 2;
    for (let old = from; old < from + capacity * EDGE; old += EDGE) {
      const stored = this.#edges[old] as number;
      if (stored === 0) continue;
      const at = this.#placeOf(node, stored - 1);
      this.#edges[at] = stored;
      this.#edges[at + 1] = this.#edges[old + 1] as number;
    }
  }

  #makeRoom(capacity: number): number {
    const from = this.#edgesEnd;
    // A place must fit in a word. The error is the same as when the engine runs out of memory.
    if (from + capacity * EDGE > WORD_MAX) throw new RangeError("Invalid array length");
    this.#edgesEnd += capacity * EDGE;
    while (this.#edgesEnd > this.#edges.length) this.#edges = grown(this.#edges);
    return from;
  }
}

/** A function read something else than before after the same answers. */
export class OrderError extends Error {}
