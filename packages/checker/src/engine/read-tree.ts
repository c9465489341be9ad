import type { Cursor } from "./frontier.ts";
import { ABSENT } from "./pair-map.ts";
import { isInBag, MembershipRead } from "./reads.ts";
import type { Read } from "./reads.ts";
import type { Guide, Log } from "./recorder.ts";
import { emptyCursor } from "./system.ts";
import { grown } from "./table.ts";

/**
 * The words of a node: its number; the parts of a state that it and the nodes above it read; the number of its edges; what it reads,
 * see `codeOf`; and its capacity for edges, less one. The edges follow.
 */
const NUMBER = 0;
const PARTS = 1;
const SIZE = 2;
const WHAT = 3;
const MASK = 4;
const NODE = 5;
/** The words of an edge: the key that the read returned, plus one, so that zero means empty; and its link. */
const EDGE = 2;
/** Every capacity is a power of two. Most nodes have one edge. */
const CAPACITY_MIN = 2;
const WORD_MAX = 2 ** 31 - 1;

/** A link is the place of a node, or the complement of a result's number. Or it is this: no evaluation has come here. */
const NOWHERE = 0;
/** The place of the link to the root. */
const ROOT = 0;

/** The low bits of a read's code tell its kind: a slot of the first state or of the second, or an element of the first one's bag. */
const KIND_BITS = 2;
const KIND = (1 << KIND_BITS) - 1;
const FIRST_SLOT = 0;
const SECOND_SLOT = 1;
const ELEMENT = 2;

const NO_STATE: Cursor = emptyCursor();

/**
 * The evaluations of a function as a tree: each node is a read, each edge a key that it returned, and each leaf the number of a
 * result. A search walks through it all the time, and waits for memory most. So all is in one typed array, each node beside its edges.
 */
export class ReadTree {
  #words: Int32Array = new Int32Array(64);
  #end = ROOT + 1;
  /** By the number of a node: its read. */
  readonly #reads: Read[] = [];
  /** The different ones that have to be asked. Most nodes have one of a few, so these are in the processor's cache. */
  readonly #asked: Read[] = [];
  /** The states that slots are read from. A function reads one state, or the two of a step. */
  #first = NO_STATE;
  #second = NO_STATE;
  #bagAt = 0;
  /** The parts of the state on which the last result of `find` depends. */
  partsFound = 0;

  /** The number of the result in the current state, or ABSENT if no evaluation has read the same. */
  find(): number {
    const tree = this.#words;
    const { words, at } = this.#first;
    let node = tree[ROOT] as number;
    if (node <= NOWHERE) return node === NOWHERE ? ABSENT : ~node;
    for (;;) {
      const what = tree[node + WHAT] as number;
      let key: number;
      if (what < 0) {
        key = (this.#asked[~what] as Read).key();
        if (key === ABSENT) return ABSENT;
      } else if ((what & KIND) === FIRST_SLOT) key = words[at + (what >> KIND_BITS)] as number;
      else if ((what & KIND) === ELEMENT) key = +isInBag(this.#first, this.#bagAt, what >> KIND_BITS);
      else key = this.#second.words[this.#second.at + (what >> KIND_BITS)] as number;
      const next = tree[edgeOf(tree, node, key) + 1] as number;
      if (next === NOWHERE) return ABSENT;
      if (next < 0) {
        this.partsFound = tree[node + PARTS] as number;
        return ~next;
      }
      node = next;
    }
  }

  /** Guides an evaluation down the tree, and expects nothing once it has left it. */
  guide(): Guide {
    const tree = this.#words;
    let node = tree[ROOT] as number;
    return {
      expected: () => (node > NOWHERE ? this.#readOf(node) : null),
      follow: (key) => {
        if (node > NOWHERE) node = tree[edgeOf(tree, node, key) + 1] as number;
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
    let link = ROOT;
    let parts = 0;
    for (const { read, key } of log) {
      parts |= read.part;
      const node = this.#words[link] as number;
      if (node === NOWHERE) this.#addNode(link, read, parts);
      else if (node < 0 || !this.#readOf(node).asksAs(read)) throw new OrderError();
      link = this.#linkAfter(link, key);
    }
    const known = this.#words[link] as number;
    if (known > NOWHERE) throw new OrderError();
    if (known < 0) return ~known;
    this.#words[link] = ~result;
    return ABSENT;
  }

  #readOf(node: number): Read {
    return this.#reads[this.#words[node + NUMBER] as number] as Read;
  }

  #addNode(link: number, read: Read, parts: number): void {
    const node = this.#makeRoom(CAPACITY_MIN);
    const tree = this.#words;
    tree[node + NUMBER] = this.#reads.push(read) - 1;
    tree[node + PARTS] = parts;
    tree[node + WHAT] = this.#codeOf(read);
    tree[link] = node;
  }

  /** A slot or an element as a number, so that no object is needed to read it. Any other read has a negative one. */
  #codeOf(read: Read): number {
    const { slot } = read;
    if (slot !== null) {
      if (this.#first === NO_STATE) this.#first = slot.cursor;
      if (this.#first === slot.cursor) return (slot.slot << KIND_BITS) | FIRST_SLOT;
      if (this.#second === NO_STATE) this.#second = slot.cursor;
      if (this.#second === slot.cursor) return (slot.slot << KIND_BITS) | SECOND_SLOT;
    } else if (read instanceof MembershipRead) {
      if (this.#first === NO_STATE) this.#first = read.cursor;
      this.#bagAt = read.bagAt;
      if (this.#first === read.cursor) return (read.element << KIND_BITS) | ELEMENT;
    }
    // The number is another tree's if that read is another one. A map would be full after 2^24 of them.
    if (this.#asked[read.number] !== read) read.number = this.#asked.push(read) - 1;
    return ~read.number;
  }

  /** The place of the link that follows a key in the node at `link`. Adds the edge if it is new. */
  #linkAfter(link: number, key: number): number {
    if (key < 0) throw new RangeError(`${key} is not an id.`);
    let node = this.#words[link] as number;
    const known = edgeOf(this.#words, node, key);
    if (this.#words[known] !== 0) return known + 1;
    const size = (this.#words[node + SIZE] as number) + 1;
    if (size * 2 > (this.#words[node + MASK] as number) + 1) node = this.#enlarged(node);
    const tree = this.#words;
    const edge = edgeOf(tree, node, key);
    tree[link] = node;
    tree[node + SIZE] = size;
    tree[edge] = key + 1;
    return edge + 1;
  }

  /** A copy of a node with twice the capacity, at the end. The old place stays unused. */
  #enlarged(node: number): number {
    const capacity = (this.#words[node + MASK] as number) + 1;
    const copy = this.#makeRoom(capacity * 2);
    const tree = this.#words;
    for (let word = 0; word < MASK; word++) tree[copy + word] = tree[node + word] as number;
    for (let old = node + NODE; old < node + NODE + capacity * EDGE; old += EDGE) {
      const stored = tree[old] as number;
      if (stored === 0) continue;
      const edge = edgeOf(tree, copy, stored - 1);
      tree[edge] = stored;
      tree[edge + 1] = tree[old + 1] as number;
    }
    return copy;
  }

  /** The place of a new node with this capacity. */
  #makeRoom(capacity: number): number {
    const node = this.#end;
    const end = node + NODE + capacity * EDGE;
    // A place must fit in a word. The error is the same as when the engine runs out of memory.
    if (end > WORD_MAX) throw new RangeError("Invalid array length");
    while (end > this.#words.length) this.#words = grown(this.#words);
    this.#end = end;
    this.#words[node + MASK] = capacity - 1;
    return node;
  }
}

/** The place of a node's edge with this key, or of the empty one for it. */
function edgeOf(tree: Int32Array, node: number, key: number): number {
  const mask = tree[node + MASK] as number;
  for (let index = key & mask; ; index = (index + 1) & mask) {
    const edge = (node + NODE + index * EDGE) | 0;
    const stored = tree[edge] as number;
    if (stored === key + 1 || stored === 0) return edge;
  }
}

/** A function read something else than before after the same answers. */
export class OrderError extends Error {}
