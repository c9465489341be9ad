/** The types of `Proposals`. */

import type { NodeId, Plain } from "@quorate/core";
import type { MemberError } from "./backend.ts";
import type { Addressed } from "./command-origin.ts";
import type { ForwardedLotsOptions } from "./forwarded-lots.ts";
import type { ForwardVerdict } from "./taken-lots.ts";

export type Pending<C extends Plain, R> = {
  readonly addressed: Addressed<C>;
  readonly resolve: (result: R) => void;
  readonly reject: (error: MemberError) => void;
  readonly bytes: number;
  /** The expected size of its result. */
  readonly resultBytes: number;
  /** The only leader that may get it. Null if any may. */
  readonly onlyTo: NodeId | null;
  /** Null unless it was handed over and not refused since. */
  handed: Handed | null;
};

/** One for each lot: when this member handed it over, and the number of leaders that it had known by then. */
export type Handed = { readonly at: number; readonly leaders: number };

export type ProposalsOptions<C extends Plain> = ForwardedLotsOptions<C> & {
  /** Identifies this life of this member; no other life of any member has the same origin. */
  readonly origin: string;
  readonly pendingMax: number;
  /** The approximate size of all commands in progress, with a new one of `bytes`, unless that is the only one. */
  readonly pendingBytesMax: (bytes: number) => number;
  /** Commands wait while the log has this many unapplied bytes, since each member needs memory for those. Default: no limit. */
  readonly unappliedBytesMax?: () => number;
  /** The approximate size of commands that a leader may have been sent without having answered. The others wait here. */
  readonly unansweredBytesMax: () => number;
  /** The time before refused commands are handed over again. */
  readonly retryMs: number;
  /** See `TakenLots`. */
  readonly verdictMs: number;
  /** Sends commands to the leader. Rejects if their result is unknown; "unsent" means that they were certainly not sent. */
  readonly forward: (
    leader: NodeId,
    commands: readonly Addressed<C>[],
  ) => Promise<ForwardVerdict | { readonly type: "unsent" }>;
  /** Called when there are commands to gather. */
  readonly wake: () => void;
  readonly leader: () => NodeId | null;
  /** Resolves when this member has applied everything that is committed now. */
  readonly linearize: () => Promise<void>;
  /** Whether this member accepts so many new commands, its own or forwarded ones. See `Overload`. */
  readonly admits: (count: number) => boolean;
  /** Whether a command is accepted without that question. */
  readonly isUpkeep: (command: C) => boolean;
};
