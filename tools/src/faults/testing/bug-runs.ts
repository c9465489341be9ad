import type { PlantName } from "../plants.ts";

/** The bugs of each test run. Those in one run have different checks, and do not hide each other. */
export const BUG_RUNS: readonly (readonly PlantName[])[] = [
  ["noSync", "lostEvents", "shortLeases", "hastySends"],
  ["staleReads", "unequalStores", "noDatabaseSync", "wallLeases", "earlyProgress", "skippedKeys"],
  ["dividedTransactions", "staleVersions", "skippedHistory", "cutValues", "ignoredSessions"],
  ["unflushedFiles", "repeatedSends", "forgivenLoss"],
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
