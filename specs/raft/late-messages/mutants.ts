import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "learner-waits",
    about: "A learner never campaigns, so a majority stays without a leader.",
    source: "A bug of this implementation",
    file: "../../../packages/core/src/raft/learner-campaign.ts",
    find: `!blocksCandidate(config, state, request)`,
    replace: "true",
    parameters: { elections: 2 },
    property: "commitsAgain",
  },
]);
