import { didYouMean } from "@quorate/core/words";

/** For an error: a name that no node has, and the names that there are. Specs run without type checks, so it may be a number. */
export function unknownNodeText(name: unknown, nodes: readonly string[]): string {
  const shown = String(name);
  if (nodes.includes(shown)) return `${shown}, but names of nodes are texts: write "${shown}".`;
  return `${shown}, which is not one of the nodes ${nodes.join(", ")}.${didYouMean(shown, nodes)}`;
}
