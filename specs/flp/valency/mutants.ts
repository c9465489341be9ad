import { mutants } from "@quorate/checker";

const proposer = "../../../packages/core/src/paxos/proposer.ts";

export default mutants([
  {
    id: "valency-no-retry",
    about: "A rejected proposer gives up, so there is a last step that settles the decision: Lemma 3 fails.",
    source: "Fischer, Lynch and Paterson 1985, Lemma 3",
    file: proposer,
    find: `return startBallot(config, state, proposer.value, proposer.highestSeen);`,
    replace: `return unchanged(state);`,
    parameters: { protocol: "paxos" },
    property: "bivalence",
  },
  {
    id: "one-too-many",
    about: "A node waits for one more value than there are nodes.",
    source: "Fischer, Lynch and Paterson 1985: some process decides",
    file: "spec.ts",
    find: `nodes: names, needed }`,
    replace: `nodes: names, needed: needed + 1 }`,
    parameters: { protocol: "wait-for-all" },
    property: "termination",
  },
]);
