import type { InitialMember, LogLevel } from "./options.ts";

/** The value of each flag of `quorate serve`, once it has been parsed. */
export type FlagValues = {
  readonly name: string;
  readonly "data-dir": string | null;
  readonly protocol: string;
  readonly "listen-peer-urls": readonly string[];
  readonly "listen-client-urls": readonly string[];
  readonly "heartbeat-interval": number;
  readonly "election-timeout": number;
  readonly "snapshot-count": number;
  readonly "quota-backend-bytes": number;
  readonly "max-txn-ops": number;
  readonly "max-request-bytes": number;
  readonly "max-concurrent-streams": number;
  readonly "watch-progress-notify-interval": number;
  readonly "enable-grpc-gateway": boolean;
  readonly "max-sessions": number;
  readonly "max-session-bytes": number;
  readonly "initial-advertise-peer-urls": readonly string[];
  readonly "advertise-client-urls": readonly string[];
  readonly "initial-cluster": readonly InitialMember[];
  readonly "initial-cluster-state": "new" | "existing";
  readonly "initial-cluster-quorum": "majority" | "all";
  readonly "initial-cluster-token": string;
  readonly "strict-reconfig-check": boolean;
  readonly "pre-vote": boolean;
  readonly "auto-compaction-mode": "periodic" | "revision";
  readonly "auto-compaction-retention": string | null;
  readonly "cert-file": string | null;
  readonly "key-file": string | null;
  readonly "client-cert-auth": boolean;
  readonly "trusted-ca-file": string | null;
  readonly "auto-tls": boolean;
  readonly "peer-cert-file": string | null;
  readonly "peer-key-file": string | null;
  readonly "peer-client-cert-auth": boolean;
  readonly "peer-trusted-ca-file": string | null;
  readonly "peer-cert-allowed-cn": string | null;
  readonly "peer-cert-allowed-hostname": string | null;
  readonly "insecure-plaintext": boolean;
  readonly cors: readonly string[];
  /** Null for the default. */
  readonly "listen-metrics-urls": readonly string[] | null;
  readonly metrics: "basic" | "extensive";
  readonly "log-level": LogLevel | "panic";
  readonly "log-outputs": readonly string[];
  readonly record: string | null;
  /** The former name of `record`. */
  readonly trace: string | null;
  readonly "unsafe-no-fsync": boolean;
};
