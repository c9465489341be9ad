/** Decides when a member's store begins to keep replaced versions in segments, and how large these are. */

import type { Signature } from "@quorate/core";
import type { ProtocolView } from "../protocols/index.ts";
import { Segmenter } from "../store/index.ts";
import type { ReplicationOptions } from "./replication-types.ts";

/** Each save may write the whole open segment again, so it gets only this share of the limit for changed pages. */
const CHANGED_SHARE = 1 / 8;

export function segmenterOf(
  {
    setup: { self },
    compaction,
    readsSegments,
  }: Pick<ReplicationOptions<Signature>, "setup" | "compaction" | "readsSegments">,
  view: () => Pick<ProtocolView, "voters" | "learners">,
): Segmenter {
  // Any member may need this one's snapshot. One that is not listed yet is still joining, and may not know all others.
  const mayBegin = (): boolean => {
    const members = [...view().voters, ...view().learners];
    return members.includes(self) && members.every((of) => of === self || readsSegments(of));
  };
  return new Segmenter({ count: compaction.commands, bytes: compaction.changedBytes * CHANGED_SHARE, mayBegin });
}
