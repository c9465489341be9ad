import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

const newState = "../../../packages/core/src/viewstamped-replication/new-state.ts";
const recovery = "../../../packages/core/src/viewstamped-replication/recovery.ts";

export default mutants([
  {
    id: "mixed-logs",
    about: "A node continues operations from a later epoch with the log of a replaced view.",
    source: "A bug of this implementation",
    file: newState,
    find: `  if (!hasCommitted(state, message)) return unchanged(state);\n`,
    replace: "",
    parameters: { prefix: "replaced primary" },
    property: "stateMachineSafety",
  },
  {
    id: "answer-to-lost-disk",
    about: "A primary stays in its view after a lost disk, so a log that it sent before ends the recovery.",
    source: "A bug of this implementation",
    file: recovery,
    find: `needsView ? startViewChange(config, noted, view) : unchanged(noted)`,
    replace: `unchanged(noted)`,
    parameters: { prefix: "lost disk", silences: 1 },
    property: "leaderCompleteness",
  },
  ...guardMutants,
]);
