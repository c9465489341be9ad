import type { NodeId } from "@quorate/core";
import type { ProtocolView, Refusal } from "../protocols/index.ts";
import type { StoreState } from "../store/state.ts";
import type { ClientCommand, StoreCommand } from "../store/types.ts";

/** The events of a replicated store, in this order within one turn. */
export type ReplicationListener = {
  /** A command is about to go to the protocol here. False keeps it out of the order. */
  mayLog?(command: ClientCommand): boolean;
  /** A command was applied; `isOk` tells whether it succeeded. */
  onApplied(index: number, command: StoreCommand, isOk: boolean): void;
  /** Another member's snapshot has replaced the store. Its commands are not reported. */
  onRestored?(): void;
  /** Called for each applied compaction, before its output. `before` is the store without it. */
  onCompacted(before: StoreState): void;
  /** The process `origin` has written the members of a new cluster into the log. `isFirst` if the store had none before. */
  onFounded(origin: string, isFirst: boolean): void;
  /** The protocol has refused a request of an operator, or of this member itself. */
  onRefused(refusal: Refusal): void;
  /** Called after each turn; `hasNews` if the store may have changed. */
  onTurn(view: ProtocolView, hasNews: boolean): void;
  /** A command has taken long to apply. */
  onSlowApply(command: ClientCommand, ms: number): void;
  /** A command could not be applied because of an internal error. No member has changed its store. */
  onApplyFailed(index: number, command: ClientCommand, error: Error): void;
  /** A message had to wait, since this member is far behind with applying commands or storing a snapshot. */
  onMessageHeld(): void;
  /** Messages of that member were dropped for the same reason, and it should send them again now. */
  onDropped(from: NodeId): void;
  /** A ballot waits for a long message here, and that voter should be told. */
  onSlowBallot(voter: NodeId): void;
  /** The timers are now this many times as long as usual: see `FailedElections`. */
  onStretch(stretch: number): void;
  onFlush(ms: number): void;
  onPause(ms: number): void;
  onHung(isHung: boolean): void;
  /** The order contains an entry that is not a command of this version. */
  onUnknown(index: number): void;
  onFailure(error: unknown): void;
};
