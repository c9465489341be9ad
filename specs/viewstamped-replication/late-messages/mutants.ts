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
  {
    id: "recovers-too-early",
    about: "A recovery ends in an epoch that is over, without what the lost disk has acknowledged in the next.",
    source: "A bug of this implementation",
    file: newState,
    find: `  if (role.type === "recovering" && isLastOfEpoch(done, opNumber)) return unchanged(done);\n`,
    replace: "",
    parameters: { prefix: "ended epoch", silences: 1 },
    property: "normalLogsAgree",
  },
  {
    id: "answer-of-lost-disk",
    about: "A late answer counts in a recovery, though its sender is known to have lost its disk since.",
    source: "A bug of this implementation",
    file: recovery,
    find: `  if (named(from) < diskOf(config, durable, from)) return unchanged(state);\n`,
    replace: "",
    parameters: { prefix: "two recoveries" },
    property: "leaderCompleteness",
  },
  {
    id: "answer-kept",
    about: "An answer still counts in a recovery after another has shown that its sender has lost its disk.",
    source: "A bug of this implementation",
    file: recovery,
    find: ` && named(node) <= diskOf(config, durable, node)`,
    replace: "",
    parameters: { prefix: "two recoveries" },
    property: "leaderCompleteness",
  },
  {
    id: "committed-part-as-log",
    about:
      "The committed operations for a node of an earlier epoch look like a whole log, and it begins a view with them.",
    source: "A bug of this implementation",
    file: "../../../packages/core/src/viewstamped-replication/behind.ts",
    find: `.map(asPartOfLog)`,
    replace: "",
    parameters: { prefix: "asked twice", heartbeats: 1 },
    property: "leaderCompleteness",
  },
  ...guardMutants,
]);
