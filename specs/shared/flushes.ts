import { flag } from "@quorate/checker";
import type { FlagParameter } from "@quorate/checker";

/** The parameter for `faults.duringFlush`. */
export const duringFlush: FlagParameter = flag(
  "whether a node with a slow disk may also crash after a write, before the effects that waited for it",
);
