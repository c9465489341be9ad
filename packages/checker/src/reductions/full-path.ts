import type { System } from "../engine/system.ts";
import { enter, successorWhere } from "../trace/trace.ts";
import type { Successor } from "../trace/trace.ts";
import type { PrunedSystem } from "./pruned-system.ts";

/**
 * The path through the full system that takes the same actions as a path through its reduced form. Both consist of ordinals, see
 * `TraceLog`; these differ, since the full system has more successors. A node that is only down in the full system restarts at once.
 *
 * @param isAboutStep whether the last step is reported, and not the last state. No restart follows it then
 */
export function fullPath(
  reduced: PrunedSystem,
  full: System,
  path: readonly number[],
  isAboutStep = false,
): readonly number[] {
  const states = path.map((ordinal, index) => {
    const found = successorWhere(reduced, index === 0, (_, at) => at === ordinal);
    enter(reduced, found);
    return found;
  });
  const taken = states.filter(
    ({ words }, index) => index === 0 || !reduced.isNeedless((states[index - 1] as Successor).words, words),
  );
  const ordinals: number[] = [];
  const take = (isWanted: (successor: Successor, at: number) => boolean): Successor => {
    const found = successorWhere(full, ordinals.length === 0, (successor, at) => {
      if (!isWanted(successor, at)) return false;
      ordinals.push(at);
      return true;
    });
    enter(full, found);
    return found;
  };
  for (const [index, { action, detail, words }] of taken.entries()) {
    // No action leads to an initial state. Both systems have the same ones.
    const found = take((successor, at) =>
      index === 0 ? at === path[0] : successor.action === action && successor.detail === detail,
    );
    if (isAboutStep && index === taken.length - 1) break;
    for (const node of reduced.downIn(found.words)) {
      if (!reduced.downIn(words).includes(node)) take((successor) => !reduced.downIn(successor.words).includes(node));
    }
  }
  return ordinals;
}
