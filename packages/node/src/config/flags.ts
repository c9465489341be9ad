/** The flags of `quorate serve`. Names, meanings and defaults are those of etcd 3.4 unless the help text says otherwise. */

import { SESSION_BYTES_MAX, SESSIONS_MAX } from "../server/session-room.ts";
import type { FlagValues } from "./flag-values.ts";
import {
  certifiedHost,
  duration,
  flag,
  integer,
  members,
  metricsUrls,
  oneOf,
  optional,
  urls,
  word,
  words,
} from "./values.ts";
import type { Value } from "./values.ts";

export type FlagName = keyof FlagValues;
export type FlagGroup = "Member" | "Clustering" | "Security" | "Monitoring and logging" | "Checking" | "Unsafe";

export type Flag<T> = {
  readonly group: FlagGroup;
  /** The name of its value in help; null for a flag that needs none. */
  readonly takes: string | null;
  /** The default in its written form. Empty if it depends on other flags, which `help` then explains. */
  readonly fallback: string;
  readonly help: string;
  readonly schema: Value<T>;
};

const GIB = 1024 * 1024 * 1024;
const URLS = "<urls>";
const FILE = "<file>";

export const FLAGS: { readonly [N in FlagName]: Flag<FlagValues[N]> } = {
  name: {
    group: "Member",
    takes: "<name>",
    fallback: "default",
    help: "the member's name",
    schema: word("a name"),
  },
  "data-dir": {
    group: "Member",
    takes: "<folder>",
    fallback: "",
    help: "directory of the member's data (default: <name>.quorate)",
    schema: optional,
  },
  protocol: {
    group: "Member",
    takes: "<protocol>",
    fallback: "raft",
    help: "protocol that orders the writes; the same on all members",
    schema: word("a protocol"),
  },
  "listen-peer-urls": {
    group: "Member",
    takes: URLS,
    fallback: "http://localhost:2380",
    help: "URLs to listen on for other members",
    schema: urls(false),
  },
  "listen-client-urls": {
    group: "Member",
    takes: URLS,
    fallback: "http://localhost:2379",
    help: "URLs to listen on for clients",
    schema: urls(false),
  },
  "heartbeat-interval": {
    group: "Member",
    takes: "<ms>",
    fallback: "100",
    help: "time between a leader's heartbeats",
    schema: integer("milliseconds", 1, 10_000),
  },
  "election-timeout": {
    group: "Member",
    takes: "<ms>",
    fallback: "1000",
    help: "time without a heartbeat after which a member starts an election; the same on all members",
    schema: integer("milliseconds", 5, 50_000),
  },
  "snapshot-count": {
    group: "Member",
    takes: "<n>",
    fallback: "100000",
    help: "number of writes after which a snapshot replaces the log",
    schema: integer("writes", 1, 1_000_000_000),
  },
  "quota-backend-bytes": {
    group: "Member",
    takes: "<bytes>",
    fallback: "0",
    help: "size of the data at which writes are refused; 0 for 2 GiB",
    schema: integer("bytes", 0, 1024 * GIB),
  },
  "max-txn-ops": {
    group: "Member",
    takes: "<n>",
    fallback: "128",
    help: "maximum number of operations in a transaction",
    schema: integer("operations", 1, 1_000_000),
  },
  "max-request-bytes": {
    group: "Member",
    takes: "<bytes>",
    fallback: "1572864",
    help: "maximum size of a request",
    schema: integer("bytes", 1024, 16 * 1024 * 1024),
  },
  "max-concurrent-streams": {
    group: "Member",
    takes: "<n>",
    fallback: "10000",
    help: "maximum number of open calls of a client",
    schema: integer("streams", 1, 4_294_967_295),
  },
  "watch-progress-notify-interval": {
    group: "Member",
    takes: "<time>",
    fallback: "10m",
    help: "how often an idle watch is told the current revision, if its client asks for that",
    schema: duration(100),
  },
  "enable-grpc-gateway": {
    group: "Member",
    takes: "[boolean]",
    fallback: "true",
    help: "serve clients that send JSON over HTTP, such as curl",
    schema: flag,
  },
  "max-sessions": {
    group: "Member",
    takes: "<n>",
    fallback: `${SESSIONS_MAX}`,
    help: "maximum number of client sessions; the same on all members",
    schema: integer("sessions", 1, 1_000_000),
  },
  "max-session-bytes": {
    group: "Member",
    takes: "<bytes>",
    fallback: `${SESSION_BYTES_MAX}`,
    help: "maximum size of the answers kept for client sessions; the same on all members",
    schema: integer("bytes", 0, 1024 * GIB),
  },

  "initial-advertise-peer-urls": {
    group: "Clustering",
    takes: URLS,
    fallback: "",
    help: "URLs at which other members reach this one (default: --listen-peer-urls)",
    schema: urls(true),
  },
  "advertise-client-urls": {
    group: "Clustering",
    takes: URLS,
    fallback: "",
    help: "URLs at which clients reach this member (default: --listen-client-urls)",
    schema: urls(true),
  },
  "initial-cluster": {
    group: "Clustering",
    takes: "<members>",
    fallback: "",
    help: "all members, as name=URL,name=URL (default: only this one)",
    schema: members,
  },
  "initial-cluster-state": {
    group: "Clustering",
    takes: "<state>",
    fallback: "new",
    help: "new, or existing for a member that was added to a running cluster",
    schema: oneOf("new", "existing"),
  },
  "initial-cluster-quorum": {
    group: "Clustering",
    takes: "<who>",
    fallback: "majority",
    help: "how many members a new cluster waits for: majority, or all, which is safer",
    schema: oneOf("majority", "all"),
  },
  "initial-cluster-token": {
    group: "Clustering",
    takes: "<token>",
    fallback: "etcd-cluster",
    help: "distinguishes this cluster from others; not a secret",
    schema: word("a token"),
  },
  "strict-reconfig-check": {
    group: "Clustering",
    takes: "[boolean]",
    fallback: "true",
    help: "refuse membership changes that would lose the quorum",
    schema: flag,
  },
  "pre-vote": {
    group: "Clustering",
    takes: "[boolean]",
    fallback: "true",
    help: "before an election, ask the others whether it could be won",
    schema: flag,
  },
  "auto-compaction-mode": {
    group: "Clustering",
    takes: "<mode>",
    fallback: "periodic",
    help: "periodic or revision",
    schema: oneOf("periodic", "revision"),
  },
  "auto-compaction-retention": {
    group: "Clustering",
    takes: "<length>",
    fallback: "0",
    help: "history to keep: a time such as 30m or a number of hours, in the mode revision a number of revisions; 0 for all",
    schema: optional,
  },

  "cert-file": {
    group: "Security",
    takes: FILE,
    fallback: "",
    help: "certificate for clients",
    schema: optional,
  },
  "key-file": { group: "Security", takes: FILE, fallback: "", help: "its key", schema: optional },
  "client-cert-auth": {
    group: "Security",
    takes: "[boolean]",
    fallback: "false",
    help: "require a certificate from clients",
    schema: flag,
  },
  "trusted-ca-file": {
    group: "Security",
    takes: FILE,
    fallback: "",
    help: "CA of the clients' certificates, which are then required",
    schema: optional,
  },
  "auto-tls": {
    group: "Security",
    takes: "[boolean]",
    fallback: "false",
    help: "make a self-signed certificate for clients, valid for a year; a later start renews it",
    schema: flag,
  },
  "peer-cert-file": {
    group: "Security",
    takes: FILE,
    fallback: "",
    help: "certificate for other members",
    schema: optional,
  },
  "peer-key-file": { group: "Security", takes: FILE, fallback: "", help: "its key", schema: optional },
  "peer-client-cert-auth": {
    group: "Security",
    takes: "[boolean]",
    fallback: "false",
    help: "require a certificate from members",
    schema: flag,
  },
  "peer-trusted-ca-file": {
    group: "Security",
    takes: FILE,
    fallback: "",
    help: "CA of the members' certificates, which are then required",
    schema: optional,
  },
  "peer-cert-allowed-cn": {
    group: "Security",
    takes: "<name>",
    fallback: "",
    help: "common name that members' certificates must have besides the member's host",
    schema: optional,
  },
  "peer-cert-allowed-hostname": {
    group: "Security",
    takes: "<name>",
    fallback: "",
    help: "host name that members' certificates must be valid for besides the member's host",
    schema: certifiedHost,
  },
  "insecure-plaintext": {
    group: "Security",
    takes: "[boolean]",
    fallback: "false",
    help: "allow listening without TLS on addresses that other machines can reach",
    schema: flag,
  },
  cors: {
    group: "Security",
    takes: "<origins>",
    fallback: "",
    help: "web pages that may send requests, such as https://example.org, separated by commas; * for all (default: none)",
    schema: words,
  },

  "listen-metrics-urls": {
    group: "Monitoring and logging",
    takes: URLS,
    fallback: "",
    help: "URLs to listen on for /metrics and /health (default: the client port plus 2, on 127.0.0.1; none to turn it off)",
    schema: metricsUrls,
  },
  metrics: {
    group: "Monitoring and logging",
    takes: "<detail>",
    fallback: "basic",
    help: "basic, or extensive to include the durations of calls",
    schema: oneOf("basic", "extensive"),
  },
  "log-level": {
    group: "Monitoring and logging",
    takes: "<level>",
    fallback: "info",
    help: "debug, info, warn, error or fatal",
    schema: oneOf("debug", "info", "warn", "error", "panic", "fatal"),
  },
  "log-outputs": {
    group: "Monitoring and logging",
    takes: "<outputs>",
    fallback: "stderr",
    help: "stderr, stdout or files, separated by commas",
    schema: words,
  },

  record: {
    group: "Checking",
    takes: FILE,
    fallback: "",
    help: "write every input and answer of the protocol to this file, for `quorate-check recording`",
    schema: optional,
  },
  trace: {
    group: "Checking",
    takes: FILE,
    fallback: "",
    help: "the former name of --record",
    schema: optional,
  },
  "unsafe-no-fsync": {
    group: "Unsafe",
    takes: "[boolean]",
    fallback: "false",
    help: "do not wait for the disk; a crash of the machine may lose acknowledged writes",
    schema: flag,
  },
};

const NAMES: ReadonlySet<string> = new Set(Object.keys(FLAGS));

export function isFlagName(name: string): name is FlagName {
  return NAMES.has(name);
}

/** All flags, in the order of help. */
export const FLAG_NAMES: readonly FlagName[] = [...NAMES].filter(isFlagName);

/** The environment variable for a flag, as `ETCD_NAME` in etcd. */
export function variableOf(name: string): string {
  return `QUORATE_${name.replaceAll("-", "_").toUpperCase()}`;
}
