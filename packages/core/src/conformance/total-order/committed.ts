/** The property `committedStays`: an entry at or below a node's commit index does not change, and only compaction removes it. */

import { entryAt, firstIndex, lastIndex } from "../../log/index.ts";
import { isSame } from "../../plain/same.ts";
import type { Signature, State } from "../../protocol.ts";
import type { LogView } from "./subject.ts";

/** Whether a step keeps the property. */
export function keepsCommitted<S extends Signature>(view: LogView<S>, before: State<S>, after: State<S>): boolean {
  const [earlier, later] = [view.log(before.durable), view.log(after.durable)];
  if (earlier === later) return true;
  const committed = Math.min(view.commitIndex(before), lastIndex(earlier));
  if (lastIndex(later) < committed) return false;
  for (let index = Math.max(firstIndex(earlier), firstIndex(later)); index <= committed; index++) {
    if (!isSame(entryAt(earlier, index), entryAt(later, index))) return false;
  }
  return true;
}
