import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "white-sender",
    about: "A node that wakes a higher one stays white.",
    source: "tlaplus/Examples, EWD840",
    file: "spec.ts",
    find: `return j > i ?`,
    replace: `return j < i ?`,
    parameters: {},
    property: "inv",
  },
  {
    id: "white-token",
    about: "A black node leaves the token white.",
    source: "tlaplus/Examples, EWD840",
    file: "spec.ts",
    find: `s.color[i] === "black" ? "black" : s.tcolor`,
    replace: `s.tcolor`,
    parameters: {},
    property: "terminationDetection",
  },
  {
    id: "active-passes",
    about: "An active node passes a white token on.",
    source: "tlaplus/Examples, EWD840",
    file: "spec.ts",
    find: `[!s.active[i], s.color`,
    replace: `[true, s.color`,
    parameters: {},
    property: "syncTerminationDetection",
  },
]);
