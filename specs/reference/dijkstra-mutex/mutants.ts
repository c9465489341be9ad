import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "unannounced",
    about: "A process looks at the others without showing that it wants to enter.",
    source: "tlaplus/Examples, DijkstraMutex",
    file: "spec.ts",
    find: `c: false, temp`,
    replace: `temp`,
    parameters: { processes: 2 },
    property: "mutualExclusion",
  },
  {
    id: "never-retreats",
    about: "A process without the turn still shows that it wants to enter.",
    source: "tlaplus/Examples, DijkstraMutex",
    file: "spec.ts",
    find: `{ to: "Li3a", c: true }`,
    replace: `{ to: "Li3a" }`,
    parameters: { processes: 2 },
    property: "deadlockFreedom",
  },
]);
