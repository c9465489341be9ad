import { Sides } from "../../cluster/sides.ts";

export * from "../../cluster/budgets.ts";

/** All partitions of the nodes, each as the side of the first node. */
export function sidesOf(nodes: readonly string[]): readonly (readonly string[])[] {
  if (nodes.length === 0) return [];
  const sides = new Sides(nodes);
  return Array.from({ length: sides.count }, (_, index) => sides.at(index));
}
