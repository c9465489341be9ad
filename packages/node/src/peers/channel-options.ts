import type { TlsIdentity } from "../security/tls.ts";
import type { FullLine } from "./full-line.ts";
import type { Hello } from "./handshake.ts";
import type { PeerIntroduction, PeerLimits, PeerLog, Removal } from "./types.ts";

export type ChannelOptions = {
  readonly hello: Hello;
  readonly urls: readonly string[];
  /** Called for each connection, since certificates are renewed. */
  readonly tls: () => TlsIdentity | null;
  readonly limits: PeerLimits;
  /** Shared by all connections with the same member. */
  readonly line?: FullLine;
  readonly log: PeerLog;
  readonly introduction: PeerIntroduction | null;
  /** Whether another connection to the same peer is open. Then this one will be soon, and as much may wait for it as afterwards. */
  isPeerReached?(): boolean;
  onChange(isConnected: boolean): void;
  /** Called when messages may have been lost, and new ones can be sent again. */
  onLoss?(): void;
  /** Called when the other side reports that this member was removed. */
  onRemoved(removal: Removal): void;
};
