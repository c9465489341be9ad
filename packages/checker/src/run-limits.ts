import type { CheckpointPlace } from "./checkpoint/checkpoints.ts";
import type { DiskPlace } from "./disk/disk-search.ts";
import type { Limits } from "./engine/limits.ts";
import type { LimitKinds } from "./given-limits.ts";

export interface RunLimits extends Limits {
  readonly millisecondsMax?: number;
  /** Not a limit: where the search is saved from time to time, and when a limit ends it. If the file exists, it goes on from there. */
  readonly checkpoint?: CheckpointPlace;
  /** Not a limit: where the search goes on when its memory is full. */
  readonly disk?: DiskPlace;
  /**
   * Not a limit: the seed of the states' fingerprints, by default 0. Two states with equal fingerprints under one seed almost
   * certainly differ under another, so if runs with several seeds find the same counts, none has lost a state.
   */
  readonly seed?: number;
  /**
   * Not a limit: whether to explore a smaller state space with the same verdicts, see src/reductions. Counts are then its own.
   * `"symmetry"`: only by the symmetry that is declared, with the counts of the full space. `"all"`: by symmetry too.
   */
  readonly reduce?: boolean | "symmetry" | "all";
  /** Not a limit: whether to notice fields that functions read and no state has, and faults within a prefix. By default true. It takes time. */
  readonly noticesMissingFields?: boolean;
  /**
   * Not a limit: whether to leave out the parts of the result that only a long report shows. It then has no `variety` and no traces of
   * `sometimes` properties, and its `collisionProbability.actual` is NaN.
   */
  readonly isBrief?: boolean;
  /**
   * Not a limit: whether each call of a protocol or an observer has to be made twice, to see that it is pure. By default true, and
   * always with a checkpoint, since a later run would trust what this one has saved.
   */
  readonly checksPurity?: boolean;
}

export const RUN_LIMITS: LimitKinds<RunLimits> = {
  statesMax: "number",
  depthMax: "number",
  millisecondsMax: "number",
  statesExpected: "number",
  seed: "number",
  countsBeyondDepth: "other",
  checkpoint: "other",
  disk: "other",
  reduce: "other",
  noticesMissingFields: "other",
  isBrief: "other",
  checksPurity: "other",
};
