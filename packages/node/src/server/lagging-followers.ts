/** Followers that lack much of the log and are catching up. */

import type { NodeId } from "@quorate/core";
import type { Follower } from "../protocols/index.ts";

export class LaggingFollowers {
  /** When each follower last answered. */
  readonly #heard = new Map<NodeId, number>();

  /**
   * The lowest index after which a follower still needs the log, or Infinity. `followers` is null if another member leads. One that has
   * not answered for `forgottenAfterMs` is ignored.
   */
  neededAfter(followers: readonly Follower[] | null, now: number, forgottenAfterMs: number): number {
    let needed = Infinity;
    for (const { node, match, isActive } of followers ?? []) {
      if (isActive) this.#heard.set(node, now);
      const heard = this.#heard.get(node);
      if (heard !== undefined && now - heard < forgottenAfterMs) needed = Math.min(needed, match);
    }
    return needed;
  }
}
