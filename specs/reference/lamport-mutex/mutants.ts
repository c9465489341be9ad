import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "no-tie-break",
    about: "Of two requests with the same clock, each comes first.",
    source: "tlaplus/Examples, LamportMutex",
    file: "spec.ts",
    find: `(own === theirs && p < q)`,
    replace: `own === theirs`,
    parameters: { processes: 2 },
    property: "mutex",
  },
  {
    id: "repeated-request",
    about: "A process requests again while it waits.",
    source: "tlaplus/Examples, LamportMutex",
    file: "spec.ts",
    find: `if (reqOf(s, p, p) !== 0) return undefined;`,
    replace: "",
    parameters: { processes: 2 },
    property: "boundedNetwork",
  },
]);
