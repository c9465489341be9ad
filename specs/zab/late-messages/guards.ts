/** Single guards that only a long run needs: `npx quorate-check mutants zab/late-messages --guards`. */

import { guards } from "@quorate/checker";
import type { Mutant } from "@quorate/checker";

const discovery = "../../../packages/core/src/zab/discovery.ts";

export const guardMutants: readonly Mutant[] = guards([
  {
    id: "promise-twice",
    about: "A repeated answer to a new epoch counts twice.",
    source: "Junqueira, Reed and Serafini 2011, phase 1",
    file: discovery,
    find: `  if (role.acknowledged.some(({ node }) => node === added.node)) return unchanged(state);\n`,
    replace: "",
    parameters: {},
    property: "leaderCompleteness",
  },
]);
