import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "one-prepared",
    about: "One prepared resource manager is enough for a commit.",
    source: "tlaplus/Examples, TwoPhase",
    file: "spec.ts",
    find: `rms.every((rm) => s.tmPrepared`,
    replace: `rms.some((rm) => s.tmPrepared`,
    parameters: {},
    property: "consistency",
  },
  {
    id: "commit-not-kept",
    about: "The transaction manager forgets its commit, and may still abort.",
    source: "tlaplus/Examples, TwoPhase",
    file: "spec.ts",
    find: `tmState: "committed", `,
    replace: "",
    parameters: {},
    property: "stability",
  },
  {
    id: "unheard-prepared",
    about: "A resource manager counts as prepared without its message.",
    source: "tlaplus/Examples, TwoPhase",
    file: "spec.ts",
    find: `if (!s.msgs.has({ type: "prepared", rm })) return undefined;`,
    replace: "",
    parameters: {},
    property: "transactionCommit",
  },
  {
    id: "silent-abort",
    about: "The transaction manager does not tell of its abort.",
    source: "tlaplus/Examples, TwoPhase",
    file: "spec.ts",
    find: `, msgs: { add: [{ type: "abort" }] }`,
    replace: "",
    parameters: {},
    property: "termination",
  },
]);
