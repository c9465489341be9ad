/**
 * The equivalence of consensus and total order broadcast, as two functions: each makes a protocol for one problem from any
 * protocol for the other.
 */

export { roundsConfig } from "./config.ts";
export type { RoundsOptions } from "./config.ts";
export { coordinates, knownCoordinator } from "./coordinator.ts";
export { firstPosition } from "./position.ts";
export { totalOrderFromConsensus, totalOrderWithLossReports } from "./rounds.ts";
export type * from "./types.ts";
export { latestDurable } from "./writes.ts";
export { consensusFromTotalOrder } from "./first-delivery.ts";
export type * from "./first-delivery.ts";
