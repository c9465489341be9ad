/** The bound `unwrittenMax`. A node that answers each copy of a message while its disk writes has states without end, however small it is. */

import type { Cluster } from "./cluster.ts";
import type { Local } from "./local.ts";

type Options = Cluster["options"];

/** Null if there is none, or nothing ever waits. */
export function unwrittenMaxOf({ unwrittenMax, persistence = "synchronous" }: Options): number | null {
  return persistence === "synchronous" ? null : (unwrittenMax ?? null);
}

/** The number of writes and effects that wait for a node's disk. */
export function unwrittenIn(local: Local): number {
  if (local.status !== "up" || local.behind === null) return 0;
  return local.behind.unwritten.reduce((sum, { effects }) => sum + 1 + effects.length, 0);
}

/** The spec's own constraint together with the bound. */
export function constraintOf(options: Options): Options["constraint"] {
  const { constraint } = options;
  const max = unwrittenMaxOf(options);
  if (max === null) return constraint;
  // The engine checks that the result is true or false.
  return (state) =>
    state.nodes.every(({ unwritten = 0 }) => unwritten <= max) && (constraint === undefined || constraint(state));
}
