import { mutants } from "@quorate/checker";

export default mutants([
  {
    id: "unsafe-vote",
    about: "An acceptor votes for any value that its ballot has, whatever was voted for in earlier ballots.",
    source: "Lamport 2001, section 2.2, P2c: without it, a second value can be chosen",
    file: "model.ts",
    find: `inWays(ways,`,
    replace: `inWays(1 + ways,`,
    parameters: {},
    property: "consensus",
  },
  {
    id: "vote-below-ballot",
    about: "An acceptor votes in a ballot that it has left.",
    source: "tlaplus/Examples, Voting",
    file: "model.ts",
    find: `if (lowestOf(s.maxBal, a) > b) return undefined;`,
    replace: "",
    parameters: {},
    property: "votesSafe",
  },
  {
    id: "two-values",
    about: "An acceptor ignores the other votes of its ballot.",
    source: "tlaplus/Examples, Voting",
    file: "model.ts",
    find: `if (conflictsWith(s.votes, vote)) return undefined;`,
    replace: "",
    parameters: {},
    property: "oneValuePerBallot",
  },
  {
    id: "earlier-votes-ignored",
    about: "An acceptor ignores the votes of earlier ballots.",
    source: "tlaplus/Examples, Voting",
    file: "model.ts",
    find: `s.votes.filter(({ bal }) => bal < b)`,
    replace: `[]`,
    parameters: {},
    property: "agreement",
  },
]);
