/** Total order broadcast from consensus without single guards: `npx quorate-check mutants equivalence --guards`. */

import { guards } from "@quorate/checker";
import type { Mutant } from "@quorate/checker";

export const guardMutants: readonly Mutant[] = guards([
  {
    id: "late-decisions",
    about: "Decisions that arrive late are delivered again.",
    source: "packages/core/src/equivalence/README.md",
    file: "../../../packages/core/src/equivalence/catch-up.ts",
    find: `  if (round !== state.durable.instance.round) return unchanged(state);\n`,
    replace: "",
    parameters: { heartbeats: 1, duplications: 1, others: 0 },
    property: "integrity",
  },
  {
    id: "first-chunk-only",
    about: "The first chunk of a snapshot counts as all of it.",
    source: "packages/core/src/equivalence/README.md",
    file: "../../../packages/core/src/equivalence/catch-up.ts",
    find: `  if (chunkCount(received) < count) {\n    return andThen(ask(state, from, { index, ...received }), (asked) => stayWithNode(context, asked));\n  }\n`,
    replace: "",
    parameters: { others: 0, compactions: 1, heartbeats: 1, underWay: 2 },
    property: "snapshotsAreWhole",
  },
]);
