/**
 * All members carry out each command and keep the same index and sessions. So these have to fit into the smallest heap, whichever
 * member accepts the command. Otherwise the member with that heap would end, and again at each start.
 */

import { usableHeapBytes } from "../heap-limit.ts";
import { memoryShares } from "../memory.ts";
import type { MemoryShares } from "../memory.ts";
import type { Peers } from "../peers/index.ts";

type Features = readonly string[];

const PREFIX = "heapBytes=";

/** Announces the size of a member's heap to the others. Earlier versions announce none, and ignore it. */
export function heapFeature(bytes: number = usableHeapBytes()): string {
  return `${PREFIX}${bytes}`;
}

/** Returns a function for the shares of the smallest heap. A member that is down counts with the heap that it has announced last. */
export function commonShares(
  peers: Pick<Peers, "lastFeatures">,
  ownBytes: number = usableHeapBytes(),
): () => MemoryShares {
  let known: readonly Features[] = [];
  let shares = memoryShares(ownBytes);
  // Each write asks several times.
  return () => {
    const announced = peers.lastFeatures();
    if (announced.length !== known.length || announced.some((features, at) => features !== known[at])) {
      known = announced;
      shares = memoryShares(announced.reduce((least, features) => Math.min(least, heapIn(features)), ownBytes));
    }
    return shares;
  };
}

/** Infinity if no heap is announced. */
function heapIn(features: Features): number {
  const bytes = Number(features.find((feature) => feature.startsWith(PREFIX))?.slice(PREFIX.length));
  return bytes > 0 ? bytes : Infinity;
}
