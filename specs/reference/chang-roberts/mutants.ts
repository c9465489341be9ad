import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "silent-loser",
    about: "A node that has lost forwards nothing.",
    source: "tlaplus/Examples, ChangRoberts",
    file: "spec.ts",
    find: `=== "lost") return forwarded`,
    replace: `=== "lost") return taken`,
    parameters: {},
    property: "liveness",
  },
  {
    id: "any-identity-wins",
    about: "A candidate takes a larger identity for its own.",
    source: "tlaplus/Examples, ChangRoberts",
    file: "spec.ts",
    find: `id === own`,
    replace: `id >= own`,
    parameters: {},
    property: "correctness",
  },
]);
