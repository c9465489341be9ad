/** The bound `unwrittenMax`. A node that answers each copy of a message while its disk writes has states without end, however small it is. */

import { partOf } from "../engine/reads.ts";
import type { StatePredicate, System } from "../engine/system.ts";
import type { Local } from "./local.ts";
import type { ClusterSystem } from "./system.ts";

/** The spec's own constraint together with the bound. That reads local states, since views of nodes don't show what waits. */
export function withUnwrittenMax(system: ClusterSystem, own: StatePredicate | null): StatePredicate | null {
  const { unwrittenMax, persistence = "synchronous" } = system.options;
  if (unwrittenMax === undefined || persistence === "synchronous") return own;
  const nodeParts = system.nodeNames.reduce((parts, _, node) => parts | partOf(node), 0);
  const isWithin = (): boolean => {
    const { words, at } = system.to;
    return system.outcomes.locals.every(
      (table, node) => unwrittenIn(table.value(words[at + node] as number)) <= unwrittenMax,
    );
  };
  return {
    name: own === null ? "bound unwrittenMax" : "constraint or unwrittenMax",
    test: () => isWithin() && (own?.test() ?? true),
    get parts(): number {
      return nodeParts | (own?.parts ?? 0);
    },
  };
}

/** What reports call the system's constraint, after "the" or "its". */
export function constraintName({ constraint }: Pick<System, "constraint">): string {
  return constraint?.name || "constraint";
}

/** The number of writes and effects that wait for a node's disk. */
function unwrittenIn(local: Local): number {
  if (local.status !== "up" || local.behind === null) return 0;
  return local.behind.unwritten.reduce((sum, { effects }) => sum + 1 + effects.length, 0);
}
