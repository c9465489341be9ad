/** The parts and the event handlers of a member. */

import type { NodeId, Plain } from "@quorate/core";
import type { AutoCompaction } from "../config/options.ts";
import type { MemoryShares } from "../memory.ts";
import type { Peers } from "../peers/index.ts";
import type { Clock } from "../shell/clock.ts";
import type { Member, MemberId, StoreCommand, ClientCommand } from "../store/types.ts";
import type { Spans } from "../telemetry/spans.ts";
import type { Identity } from "./identity.ts";
import type { ForwardVerdict } from "./taken-lots.ts";
import type { ReplicationListener } from "./replication-listener.ts";
import type { AddressedCommand, Replication } from "./replication-types.ts";

/** Why a member has no space for more data. */
export type Shortage = "quota" | "memory" | "index";

/** A lack of space that may end by itself. */
export type PassingShortage = "memory" | "compaction";

/** A member's events, for logs and metrics. */
export type MemberEvents = {
  onLeader(leader: MemberId | null, term: number): void;
  onApplied(index: number, command: StoreCommand): void;
  onProposal(outcome: "ok" | "failed", command: ClientCommand): void;
  /** A command has taken long to apply. */
  onSlowApply(command: ClientCommand, ms: number): void;
  /** A command could not be applied: see `withApplyFailures`. Optional, since the first release did not have it. */
  onApplyFailed?(index: number, command: ClientCommand, error: Error): void;
  /** A linearizable read has failed. */
  onReadFailed(): void;
  onFlush(ms: number): void;
  onPause(ms: number): void;
  onHung(isHung: boolean): void;
  /** This member raises the alarm NOSPACE, after which all members refuse writes. Optional, as above. */
  onSpaceAlarm?(shortage: Shortage): void;
  /** This member has refused a write for lack of space, without an alarm; `limit` if only leases are refused. Optional, as above. */
  onWriteRefused?(shortage: PassingShortage, limit?: "leases"): void;
  /** A message had to wait: see `HeldMessages`. Optional, as above. */
  onMessageHeld?(): void;
  /** The timers are now this many times as long as usual: see `FailedElections`. Optional, as above. */
  onStretch?(stretch: number): void;
  /** An input that no correct member of this version sends. */
  onStrange(what: string, details: { readonly [name: string]: Plain }): void;
  /** An error after which the member tries again by itself. */
  onSetback(what: string, error: unknown): void;
};

export type MemberOptions = {
  readonly identity: Identity;
  /** The member's name. */
  readonly name: string;
  /** Null while the client URLs are unknown. */
  readonly clientUrls: () => readonly string[] | null;
  readonly token: string;
  readonly version: string;
  readonly peers: Pick<Peers, "ask" | "hadFeature" | "setPeer" | "removePeer" | "status">;
  /** The addresses of the other members in `--initial-cluster`. */
  readonly namedUrls?: readonly (readonly string[])[];
  /** Called with the list of another member, which this one asks for while it has no leader or is not admitted. */
  readonly onListed?: (members: readonly Member[], by: MemberId) => void;
  readonly replicate: (
    listener: ReplicationListener,
    forward: (
      leader: NodeId,
      commands: readonly AddressedCommand[],
    ) => Promise<ForwardVerdict | { readonly type: "unsent" }>,
  ) => Replication;
  readonly requestTimeoutMs: number;
  readonly electionMs: number;
  /** The size of the data from which on the store refuses writes. */
  readonly quotaBytes: number;
  /** For how long this process has been short of memory: see `heapFullMs`. */
  readonly memoryFullMs: () => number;
  /** The shares of the smallest heap among the members, by default those of this process. */
  readonly commonShares?: () => MemoryShares;
  /** Whether to refuse changes that would leave the cluster without a quorum. */
  readonly strictReconfiguration: boolean;
  /** The settings of automatic compaction. Null for none. */
  readonly autoCompaction: AutoCompaction | null;
  /** Bytes on disk. */
  readonly diskSize: () => number;
  /** Whether the members still have to be written into the log, although the cluster began with a list of them. */
  readonly isUnmarked: () => boolean;
  /** Whether the data directory takes part in the cluster. */
  readonly isAdmitted: () => boolean;
  /** See `ReplicationListener`. */
  readonly onFounded: (origin: string, isFirst: boolean) => void;
  readonly clock: Clock;
  readonly events: MemberEvents;
  readonly spans: Spans | null;
  /** Called when the member can't continue, with the reason: an error, or its removal from the cluster. */
  readonly onFailure: (error: unknown) => void;
};
