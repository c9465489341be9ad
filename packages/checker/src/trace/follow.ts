/** Follows the texts of actions, as a test names them, instead of a saved trace with its states. */

import type { System } from "../engine/system.ts";
import { encode } from "../values/encode.ts";
import { actionText } from "./text.ts";
import { enter, successorsOf } from "./trace.ts";
import type { Successor, Trace, TraceStep } from "./trace.ts";

interface Path {
  readonly end: Successor;
  readonly steps: Trace;
}

/**
 * All paths from an initial state on which the actions have these texts; empty if there is none. Several actions may have the
 * same text and lead to different states.
 *
 * @param onJoined gets the beginning of each path that is left out, since another one has reached the same two states
 */
export function pathsAlong(
  system: System,
  texts: readonly string[],
  onJoined: (beginning: Trace) => void = () => {},
): readonly Trace[] {
  let paths: readonly Path[] = successorsOf(system, true).map((end) => pathTo(system, end, null, []));
  for (const text of texts) {
    const next = new Map<string, Path>();
    for (const { end, steps } of paths) {
      enter(system, end);
      for (const successor of successorsOf(system, false)) {
        const action = system.describeAction(successor.action, successor.detail);
        if (actionText(action) !== text) continue;
        const path = pathTo(system, successor, action, steps);
        // Some properties are about the last step.
        const key = encode(path.steps.slice(-2).map(({ state }) => state));
        const other = next.get(key);
        // Two ways of one action that lead to the same state are the same path.
        if (other !== undefined && other.steps.at(-2) !== steps.at(-1)) onJoined(other.steps);
        next.set(key, path);
      }
    }
    paths = [...next.values()];
  }
  return paths.map(({ steps }) => steps);
}

function pathTo(system: System, end: Successor, action: TraceStep["action"], before: Trace): Path {
  return { end, steps: [...before, { action, state: system.describeState(end) }] };
}
