/** The contents of a store, to compare two. */

import { sweptOf } from "../compact.ts";
import { byVersion } from "../orders.ts";
import { treesOf } from "../segments/segments.ts";
import type { StoreState } from "../state.ts";
import { inOrder } from "../tree/merge.ts";
import { joined, partsOf } from "../tree/shape.ts";
import type { Tree } from "../tree/node.ts";

/**
 * The store with a list of entries in place of each tree, and without work that is left. Equal stores can have trees of unlike
 * shape: a run is split when it gets long, and how long it gets depends on when hidden versions are removed. Segments
 * count as part of the history.
 */
export function withEntries(state: StoreState): Record<string, unknown> {
  const { current, history, segments, changes, leases, attachments, ...small } = sweptOf(state);
  return {
    ...small,
    current: entriesOf(current),
    history: [...inOrder(byVersion, [history, ...treesOf(segments)].map(entriesOf))],
    changes: entriesOf(changes),
    leases: entriesOf(leases),
    attachments: entriesOf(attachments),
  };
}

function entriesOf<T, K>(tree: Tree<T, K>): readonly T[] {
  return joined(partsOf(tree).leaves).flatMap(({ runs }) => runs.flat());
}
