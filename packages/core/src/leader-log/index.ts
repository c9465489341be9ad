/** Parts of protocols in which a leader sends its log to the others. */

export { deliveriesIn, deliverUpTo, readablesUpTo } from "./deliver.ts";
export type { KnownRead, LogEntry } from "./deliver.ts";
export { epochAt, holds, lastWithEpochAtMost, logEnd } from "./epochs.ts";
export type { CompactedLog, EpochEntry, LogEnd, LogSnapshot } from "./epochs.ts";
export { assertPositive, batch, chunksEnd, flowLimits, hasRoom } from "./flow.ts";
export type { ChunkLimits, FlowLimits, FlowOptions } from "./flow.ts";
export { lagsInEntries, lagsInRounds } from "./lag.ts";
export { merged } from "./merge.ts";
export { askForRound, heartbeatFor, isPing, PONG } from "./pings.ts";
export type { PingOptions } from "./pings.ts";
export { areChunksPossible, areEntriesPossible, isLogEnd, isNumber, NUMBER_MAX } from "./possible.ts";
export { agreed, asProbe, lagsBehind, lastCommon, lastSent, nextProbe } from "./progress.ts";
export type { Behind, Progress, ProgressBase } from "./progress.ts";
export { answerReads, NO_READS, refuseReads } from "./reads.ts";
export type { LeaderReads, WaitingRead } from "./reads.ts";
export { lastWhere } from "./search.ts";
export { chunksFor, flow, flowOrAsk, probe } from "./sending.ts";
export type { Outbox, Sending, Wanted } from "./sending.ts";
export { afterHeartbeat, isLate, silenceLimits } from "./silence.ts";
export type { SilenceLimits } from "./silence.ts";
export { ownedAbove, ownerOf } from "./turns.ts";
