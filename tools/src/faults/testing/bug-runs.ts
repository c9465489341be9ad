import type { PlantName } from "../plants.ts";

/**
 * The bugs of each test run. A bug must not trigger the check of another one in its run, which would then count as found. For example,
 * `dividedTransactions` triggers that of `cutValues`.
 */
export const BUG_RUNS: readonly (readonly PlantName[])[] = [
  ["noSync", "lostEvents", "shortLeases", "hastySends"],
  ["staleReads", "unequalStores", "noDatabaseSync", "wallLeases", "earlyProgress", "skippedKeys"],
  ["staleVersions", "skippedHistory", "cutValues", "ignoredSessions"],
  ["unflushedFiles", "repeatedSends", "forgivenLoss", "dividedTransactions"],
];

/** These runs mostly wait, for a slow disk or for what never happens, so they can take place beside others. */
export const WAITING_RUNS: readonly (readonly PlantName[])[] = [
  ["wallTimers"],
  ["endlessLeases", "noReason"],
  ["forgottenLeases", "unfinishedLeases"],
  ["lastingLearners"],
  ["lastingVoters"],
  ["hastyJournal"],
];
