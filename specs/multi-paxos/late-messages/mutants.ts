import { mutants } from "@quorate/checker";
import { guardMutants } from "./guards.ts";

export default mutants([
  {
    id: "chosen-of-last-part",
    about: "A candidate takes the chosen slots from the last part of a promise, and their values from the first.",
    source: "A bug of this implementation",
    file: "../../../packages/core/src/multi-paxos/leader.ts",
    find: `chosen: known?.chosen ?? chosen`,
    replace: `chosen`,
    parameters: {},
    property: "agreement",
  },
  ...guardMutants,
]);
