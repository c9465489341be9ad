import type { ReplicationListener } from "../replication-listener.ts";

const nothing = (): void => undefined;

/** A listener for tests. It ignores everything except a failure, which it throws. */
export const QUIET_LISTENER: ReplicationListener = {
  onApplied: nothing,
  onRestored: nothing,
  onCompacted: nothing,
  onFounded: nothing,
  onRefused: nothing,
  onTurn: nothing,
  onSlowApply: nothing,
  onApplyFailed: nothing,
  onMessageHeld: nothing,
  onDropped: nothing,
  onSlowBallot: nothing,
  onFlush: nothing,
  onStretch: nothing,
  onPause: nothing,
  onHung: nothing,
  onUnknown: nothing,
  onFailure: (error) => {
    throw error;
  },
};
