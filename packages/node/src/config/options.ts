/** A member's options with all defaults. Flags, environment and file are converted to these. */

import type { TlsFiles } from "../security/tls.ts";

/** A member in `--initial-cluster`. */
export type InitialMember = { readonly name: string; readonly peerUrls: readonly string[] };

/** Automatic compaction: removes revisions older than a time, or all except the newest ones. */
export type AutoCompaction =
  | { readonly mode: "periodic"; readonly everyMs: number }
  | { readonly mode: "revision"; readonly kept: number };

export type LogLevel = "debug" | "info" | "warn" | "error" | "fatal";

export type NodeOptions = {
  readonly name: string;
  readonly dataDir: string;
  readonly protocol: string;
  /** URLs to listen on. Either all or none are https. With port 0, the system chooses a port. */
  readonly listenPeerUrls: readonly string[];
  readonly listenClientUrls: readonly string[];
  /** Always plain http. Empty to turn metrics off. */
  readonly listenMetricsUrls: readonly string[];
  readonly advertisePeerUrls: readonly string[];
  /** Port 0 means the port that the system chose for listening. */
  readonly advertiseClientUrls: readonly string[];
  /** Includes this member. No two members share a URL. */
  readonly initialCluster: readonly InitialMember[];
  readonly initialClusterState: "new" | "existing";
  /** How many of its members a new cluster waits for; by default a majority. */
  readonly initialClusterQuorum?: "majority" | "all";
  readonly token: string;
  readonly heartbeatMs: number;
  /** At least five heartbeats. */
  readonly electionMs: number;
  /** Commands between two snapshots. */
  readonly snapshotCount: number;
  readonly maxRequestBytes: number;
  readonly maxTxnOps: number;
  readonly maxConcurrentStreams: number;
  /** How often an idle watch reports progress, if its client has asked for that; by default every ten minutes. */
  readonly progressNotifyMs?: number;
  /** By default as `--max-sessions` and `--max-session-bytes`. */
  readonly maxSessions?: number;
  readonly maxSessionBytes?: number;
  /** Whether clients may send JSON, by default yes; and the origins of web pages that may, by default none. */
  readonly gateway?: boolean;
  readonly cors?: readonly string[];
  readonly quotaBytes: number;
  /** Null to turn it off. */
  readonly autoCompaction: AutoCompaction | null;
  readonly preVote: boolean;
  readonly strictReconfiguration: boolean;
  /** Null for plain text. */
  readonly clientTls: TlsFiles | null;
  readonly peerTls: TlsFiles | null;
  /** Whether to create the files of `clientTls` before the start if they are missing. */
  readonly autoTls: boolean;
  /** The file for the recording of the protocol's inputs and results; without one, nothing is recorded. */
  readonly recordingFile?: string | null;
  /** The former name of `recordingFile`. */
  readonly traceFile?: string | null;
  /** Whether to wait for the disk. */
  readonly sync: boolean;
  readonly logLevel: LogLevel;
  /** `stderr`, `stdout`, or paths of files. */
  readonly logOutputs: readonly string[];
  /** Whether to include histograms of calls. */
  readonly metrics: "basic" | "extensive";
};
