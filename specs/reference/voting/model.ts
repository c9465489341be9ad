import { functionOf, model, setOf } from "@quorate/checker";
import type { Model } from "@quorate/checker";
import { inWays } from "../../shared/in-ways.ts";
import { consensus } from "../consensus/consensus.ts";
import { chosen, conflictsWith, decidedBallots, hasReached, lowestOf, safeAt, waysToShowSafeAt } from "./voting.ts";
import type { Quorum, Vote } from "./voting.ts";

/** Voting among `acceptors`, by the numbered `ballots`. */
export function voting({
  acceptors,
  values,
  ballots,
  quorums,
  deciding = quorums,
  lowest = -1,
}: {
  readonly acceptors: readonly string[];
  readonly values: readonly string[];
  readonly ballots: readonly number[];
  /** The quorums that show that a value is safe. */
  readonly quorums: readonly Quorum[];
  /** The quorums that choose a value, by default the same ones. Each has an acceptor in common with each of the others. */
  readonly deciding?: readonly Quorum[];
  /** The ballot that all acceptors have taken part in at the start, by default none. */
  readonly lowest?: number;
}): Model {
  return model(
    {
      // In the source, each acceptor has a set of pairs.
      votes: setOf<Vote>(),
      maxBal: functionOf<string, number>(acceptors, lowest),
    },
    {
      actions: (action) => ({
        increaseMaxBal: action({ a: acceptors, b: ballots }, (s, { a, b }) =>
          b > lowestOf(s.maxBal, a) ? { maxBal: { [a]: b } } : undefined,
        ),
        voteFor: action({ a: acceptors, b: ballots, v: values }, (s, { a, b, v }) => {
          const vote: Vote = { acc: a, bal: b, val: v };
          if (lowestOf(s.maxBal, a) > b) return undefined;
          // Without such a quorum nothing shows that the value is safe. To see that, no votes have to be read.
          const ready = quorums.filter((quorum) => hasReached(quorum, s.maxBal, b));
          if (ready.length === 0) return undefined;
          if (conflictsWith(s.votes, vote)) return undefined;
          const earlier = s.votes.filter(({ bal }) => bal < b);
          const ways = ready.reduce((sum, quorum) => sum + waysToShowSafeAt(quorum, earlier, s.maxBal, b, v), 0);
          return inWays(ways, { votes: { add: [vote] }, maxBal: { [a]: b } });
        }),
      }),
      always: {
        votesSafe: (s) => {
          const votes = [...s.votes];
          return votes.every(({ bal, val }) => safeAt(quorums, votes, s.maxBal, bal, val));
        },
        oneValuePerBallot: (s) =>
          ballots.every((b) => {
            const votes = s.votes.filter(({ bal }) => bal === b);
            return votes.every(({ val }) => val === votes[0]?.val);
          }),
        agreement: (s) => chosen(deciding, [...s.votes]).length <= 1,
      },
      refines: {
        consensus: { model: consensus(values), as: (s) => ({ chosen: chosen(deciding, [...s.votes]) }) },
      },
      sometimes: {
        chosen: (s) => chosen(deciding, [...s.votes]).length === 1,
        // A quorum votes again for the value that was already chosen.
        chosenAgain: (s) => decidedBallots(deciding, [...s.votes]).length > 1,
      },
      // Eventually the acceptors have taken part in all ballots.
      deadlock: "allowed",
      symmetry: { interchangeable: [acceptors, values] },
    },
  );
}
