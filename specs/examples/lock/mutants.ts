import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "no-look",
    about: "A process enters without looking whether bob is inside.",
    source: "Dijkstra 1965: mutual exclusion",
    file: "spec.ts",
    find: ` && at.bob !== "inside"`,
    replace: "",
    parameters: {},
    property: "mutualExclusion",
  },
]);
