import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "second-choice",
    about: "A second value is chosen.",
    source: "tlaplus/Examples, Consensus",
    file: "consensus.ts",
    find: `s.chosen.size === 0 ?`,
    replace: `!s.chosen.has(v) ?`,
    parameters: {},
    property: "agreement",
  },
  {
    id: "choice-withdrawn",
    about: "A chosen value is withdrawn.",
    source: "tlaplus/Examples, Consensus",
    file: "consensus.ts",
    find: `{ add: [v] } } : undefined`,
    replace: `{ add: [v] } } : { chosen: { remove: [v] } }`,
    parameters: {},
    property: "stability",
  },
]);
