import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "refused-after-delivery",
    about: "A command is refused after its delivery.",
    source: "Hadzilacos and Toueg 1994, integrity",
    file: "total-order.ts",
    find: ` && !isIn(s.order, command) ? { broadcast`,
    replace: ` ? { broadcast`,
    parameters: {},
    property: "validity",
  },
  {
    id: "ordered-twice",
    about: "A command gets a second place in the order.",
    source: "Hadzilacos and Toueg 1994, integrity",
    file: "total-order.ts",
    find: `return s.broadcast.has(command) && !isIn(s.order, command)`,
    replace: `return s.broadcast.has(command)`,
    parameters: {},
    property: "integrity",
  },
  {
    id: "out-of-order",
    about: "A node delivers another command than the next.",
    source: "Hadzilacos and Toueg 1994, total order",
    file: "total-order.ts",
    find: `isEqual(next, command) ? { delivered } : undefined`,
    replace: `{ delivered }`,
    parameters: {},
    property: "totalOrder",
  },
]);
