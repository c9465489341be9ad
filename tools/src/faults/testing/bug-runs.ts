import type { PlantName } from "../plants.ts";

/**
 * The bugs of each test run. None may set off the check of another in its run, or that one would count as found: `dividedTransactions`
 * does so for `cutValues`.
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
