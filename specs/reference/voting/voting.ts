/**
 * The definitions of the Voting algorithm, for the model beside this file and for Paxos, which implements it. Votes are passed
 * in after they were read from a state; ballot numbers are read from it one by one.
 */

const acceptorNames = ["a1", "a2", "a3", "a4", "a5"] as const;
const valueNames = ["v1", "v2", "v3"] as const;

/** A process that casts votes. */
export type Acceptor = (typeof acceptorNames)[number];
export type Value = (typeof valueNames)[number];

/** `acc` voted for `val` in ballot `bal`. */
export type Vote = { readonly acc: string; readonly bal: number; readonly val: string };

/** For each acceptor, the lowest ballot in which it may still vote, or -1 before its first. */
type MaxBal = { readonly [acceptor: string]: number };

export type Quorum = readonly string[];

/** The first `count` acceptors. */
export function acceptorsOf(count: number): readonly Acceptor[] {
  return acceptorNames.slice(0, count);
}

/** The first `count` values. */
export function valuesOf(count: number): readonly Value[] {
  return valueNames.slice(0, count);
}

/** The ballots from 0 to `maxBallot`. */
export function ballotsUpTo(maxBallot: number): readonly number[] {
  const ballots: number[] = [];
  // Actions call this often, and `Array.from` takes ten times as long.
  for (let ballot = 0; ballot <= maxBallot; ballot++) ballots.push(ballot);
  return ballots;
}

/** The smallest majorities of `acceptors`. TLC tries each of them. */
export function majoritiesOf(acceptors: readonly string[]): readonly Quorum[] {
  return subsetsOf(acceptors, Math.floor(acceptors.length / 2) + 1);
}

/** All sets of so many acceptors. */
export function subsetsOf(acceptors: readonly string[], size: number): readonly Quorum[] {
  const subsets = acceptors.reduce<readonly Quorum[]>(
    (smaller, acceptor) => [...smaller, ...smaller.map((set) => [...set, acceptor])],
    [[]],
  );
  return subsets.filter((set) => set.length === size);
}

/** The lowest ballot in which an acceptor may still vote. */
export function lowestOf(maxBal: MaxBal, a: string): number {
  return maxBal[a] ?? -1;
}

function votedFor(votes: readonly Vote[], a: string, b: number, v: string): boolean {
  return votes.some(({ acc, bal, val }) => acc === a && bal === b && val === v);
}

function didNotVoteAt(votes: readonly Vote[], a: string, b: number): boolean {
  return !votes.some(({ acc, bal }) => acc === a && bal === b);
}

/** Whether a quorum has voted for `v` in ballot `b`, and thus chosen it. */
function chosenAt(quorums: readonly Quorum[], votes: readonly Vote[], b: number, v: string): boolean {
  return quorums.some((quorum) => quorum.every((a) => votedFor(votes, a, b, v)));
}

/** The values that were chosen. */
export function chosen(quorums: readonly Quorum[], votes: readonly Vote[]): readonly string[] {
  const decisive = votes.filter(({ bal, val }) => chosenAt(quorums, votes, bal, val));
  return [...new Set(decisive.map(({ val }) => val))];
}

/** The ballots in which a value was chosen. */
export function decidedBallots(quorums: readonly Quorum[], votes: readonly Vote[]): readonly number[] {
  const decisive = votes.filter(({ bal, val }) => chosenAt(quorums, votes, bal, val));
  return [...new Set(decisive.map(({ bal }) => bal))];
}

/** Whether no value except `v` was or ever will be chosen in a ballot below `b`. */
export function safeAt(
  quorums: readonly Quorum[],
  votes: readonly Vote[],
  maxBal: MaxBal,
  b: number,
  v: string,
): boolean {
  const cannotVoteAt = (a: string, c: number): boolean => lowestOf(maxBal, a) > c && didNotVoteAt(votes, a, c);
  const noneOtherChoosableAt = (c: number): boolean =>
    quorums.some((quorum) => quorum.every((a) => votedFor(votes, a, c, v) || cannotVoteAt(a, c)));
  return ballotsUpTo(b - 1).every(noneOtherChoosableAt);
}

/** Whether none of these acceptors can still vote below ballot `b`. */
export function hasReached(quorum: Quorum, maxBal: MaxBal, b: number): boolean {
  return quorum.every((a) => lowestOf(maxBal, a) >= b);
}

/**
 * The number of ways in which the votes of `quorum` below ballot `b` show that `v` is safe there: none of its acceptors can
 * still vote below `b`, and one has voted for `v` in the last ballot in which any of them voted, if there is one. TLC finds one
 * way for each such voter, or a single one if none has voted.
 */
export function waysToShowSafeAt(quorum: Quorum, votes: readonly Vote[], maxBal: MaxBal, b: number, v: string): number {
  if (!hasReached(quorum, maxBal, b)) return 0;
  const noVotesAfter = (c: number): boolean =>
    !votes.some(({ acc, bal }) => quorum.includes(acc) && bal > c && bal < b);
  const votersAt = (c: number): number => quorum.filter((a) => votedFor(votes, a, c, v)).length;
  return ballotsUpTo(b - 1)
    .filter(noVotesAfter)
    .reduce((ways, c) => ways + votersAt(c), noVotesAfter(-1) ? 1 : 0);
}

/** Whether the votes of some quorum show that `v` is safe at ballot `b`. */
export function showsSafeAt(
  quorums: readonly Quorum[],
  votes: readonly Vote[],
  maxBal: MaxBal,
  b: number,
  v: string,
): boolean {
  return quorums.some((quorum) => waysToShowSafeAt(quorum, votes, maxBal, b, v) > 0);
}

/** Whether `votes` exclude `vote`: an acceptor votes once in a ballot, and a ballot has only one value. */
export function conflictsWith(votes: readonly Vote[], { acc, bal, val }: Vote): boolean {
  return votes.some((other) => other.bal === bal && (other.acc === acc || other.val !== val));
}
