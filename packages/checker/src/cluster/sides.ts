/**
 * The ways to divide the nodes into two sides that are not empty, each named by the first node's side. Each node doubles their number,
 * so they are made only when they are needed.
 */
export class Sides {
  readonly count: number;
  readonly #nodes: readonly string[];
  readonly #made: (readonly string[])[] = [];

  constructor(nodes: readonly string[]) {
    this.count = 2 ** (nodes.length - 1) - 1;
    this.#nodes = nodes;
  }

  /** The bits of `index` say which of the other nodes are with the first one. */
  at(index: number): readonly string[] {
    const isWithFirst = (_: string, node: number): boolean =>
      node === 0 || Math.floor(index / 2 ** (node - 1)) % 2 === 1;
    return (this.#made[index] ??= this.#nodes.filter(isWithFirst));
  }
}
