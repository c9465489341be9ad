import { mutants } from "@quorate/checker";

const firstDelivery = "../../../packages/core/src/equivalence/first-delivery.ts";

export default mutants([
  {
    id: "own-proposal",
    about: "A node decides on its own proposal when anything is delivered.",
    source: "Chandra and Toueg 1996: decide on the first message that is delivered",
    file: firstDelivery,
    find: `decide(now, first.command)`,
    replace: `decide(now, now.volatile.proposal?.value ?? first.command)`,
    parameters: { nodes: 2 },
    property: "agreement",
  },
  {
    id: "no-value",
    about: "The first delivery is a decision, but its content is lost.",
    source: "Chandra and Toueg 1996, validity of consensus",
    file: firstDelivery,
    find: `decide(now, first.command)`,
    replace: `decide(now, null)`,
    parameters: {},
    property: "validity",
  },
  {
    id: "second-delivery",
    about: "A node decides again with each further delivery.",
    source: "Chandra and Toueg 1996, integrity of consensus",
    file: firstDelivery,
    find: `  if (decision !== null) return unchanged(state);
  const clear`,
    replace: `  const clear`,
    parameters: { nodes: 1, proposers: 1, retries: 1, persistence: "asynchronous" },
    property: "integrity",
  },
  {
    id: "deliveries-forgotten",
    about: "A restarted node ignores what it delivers again, and decides on the next value.",
    source: "packages/core/src/equivalence/README.md",
    file: firstDelivery,
    find: `return afterOrder({ state: { durable, volatile }, effects: [] }, begun);`,
    replace: `return {
        state: { durable: begun.state.durable, volatile },
        effects: begun.effects.flatMap((effect) => effectOf<T>(effect)),
      };`,
    parameters: { order: "paxos-rounds", nodes: 1, proposers: 1, reproposals: 1, heartbeats: 1, crashes: 1 },
    property: "decisionsStable",
  },
  {
    id: "only-proposers-decide",
    about: "A node without a proposal of its own never decides.",
    source: "Chandra and Toueg 1996, termination of consensus",
    file: firstDelivery,
    find: `return first === undefined ?`,
    replace: `return first === undefined || state.volatile.proposal === null ?`,
    parameters: { nodes: 2, proposers: 1, claim: "progress" },
    property: "termination",
  },
]);
