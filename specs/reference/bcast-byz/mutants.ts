import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "echo-of-liars",
    about: "A process joins in after echoes that may all come from faulty ones.",
    source: "tlaplus/Examples, bcastByz",
    file: "spec.ts",
    find: `echoes >= n - 2 * t`,
    replace: `echoes >= t`,
    parameters: { told: "nobody" },
    property: "unforg",
  },
  {
    id: "no-relay",
    about: "A process that was not told sends its echo only when it accepts.",
    source: "tlaplus/Examples, bcastByz",
    file: "spec.ts",
    find: `echoes >= n - 2 * t`,
    replace: `echoes >= n - t`,
    parameters: {},
    property: "relay",
  },
]);
