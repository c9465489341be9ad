/** Single guards that only a long run needs: `npx quorate-check mutants multi-paxos/late-messages --guards`. */

import { guards } from "@quorate/checker";
import type { Mutant } from "@quorate/checker";

const learner = "../../../packages/core/src/multi-paxos/learner.ts";

export const guardMutants: readonly Mutant[] = guards([
  {
    id: "older-snapshot",
    about: "A late snapshot takes a node back to an earlier slot.",
    source: "Lamport 2001, section 3: commands are executed in their order",
    file: learner,
    find: `  if (index <= delivered) return wanted(state, count);\n`,
    replace: "",
    parameters: { prefix: "late proposals" },
    property: "commitIndexMonotonic",
  },
]);
