/** Each group of flags, with what to do instead. */
const GROUPS: readonly (readonly [flags: readonly string[], advice: string])[] = [
  [["wal-dir"], "log and data are one store: leave it out"],
  [["max-snapshots"], "there is one snapshot, the newest: leave it out"],
  [["max-wals"], "the log is cut when a snapshot is taken: leave it out"],
  [
    [
      "backend-batch-interval",
      "backend-batch-limit",
      "experimental-backend-bbolt-freelist-type",
      "experimental-compaction-batch-limit",
    ],
    "it tunes etcd's database: leave it out",
  ],
  [
    ["experimental-initial-corrupt-check", "experimental-corrupt-check-time"],
    "compare the members' data with etcdctl endpoint hashkv --cluster",
  ],
  [["experimental-enable-lease-checkpoint"], "a new leader gives each lease its whole time again: leave it out"],
  [["enable-v2", "experimental-enable-v2v3"], "there is the v3 API alone: leave it out"],
  [
    [
      "proxy",
      "proxy-dial-timeout",
      "proxy-failure-wait",
      "proxy-read-timeout",
      "proxy-refresh-interval",
      "proxy-write-timeout",
    ],
    "that proxy is for the v2 API: leave it out, and use etcd grpc-proxy or etcd gateway if you need one",
  ],
  [
    ["discovery", "discovery-fallback", "discovery-proxy", "discovery-srv", "discovery-srv-name"],
    "name the members with --initial-cluster",
  ],
  [["force-new-cluster"], "make a new cluster of a snapshot: quorate snapshot restore"],
  [["initial-election-tick-advance"], "with --pre-vote, the first election comes early anyway: leave it out"],
  [
    ["grpc-keepalive-min-time", "grpc-keepalive-interval", "grpc-keepalive-timeout"],
    "these times are always etcd's defaults: leave it out",
  ],
  [["experimental-watch-progress-notify-interval"], "give --watch-progress-notify-interval"],
  [
    ["peer-auto-tls"],
    "members that trust any certificate are open to everyone: give --peer-cert-file, --peer-key-file and --peer-trusted-ca-file",
  ],
  [
    ["experimental-peer-skip-client-san-verification"],
    "give --peer-cert-allowed-cn, and a member that listens checks that name in place of the host",
  ],
  [
    ["cipher-suites"],
    "Node chooses them: set NODE_OPTIONS=--tls-cipher-list=NAME:NAME, with OpenSSL's names such as ECDHE-RSA-AES256-GCM-SHA384",
  ],
  [["tls-min-version", "tls-max-version"], "set NODE_OPTIONS=--tls-min-v1.3 or --tls-max-v1.2"],
  [
    ["client-crl-file", "peer-crl-file"],
    "to shut out a certificate, change the CA, and restart the members one at a time",
  ],
  [["client-cert-allowed-hostname"], "give the allowed clients a CA of their own, and name it with --trusted-ca-file"],
  [["host-whitelist"], "requests from web pages are refused, unless --cors allows them"],
  [
    ["auth-token", "auth-token-ttl", "bcrypt-cost"],
    "there are no users: ask for client certificates with --client-cert-auth",
  ],
  [["logger"], "there is one kind of log: leave it out"],
  [["debug"], "give --log-level debug"],
  [["log-package-levels"], "give --log-level"],
  [["experimental-warning-apply-duration"], "the metric quorate_longest_turn_seconds shows slow work: leave it out"],
  [["enable-pprof"], "Node has a profiler of its own: node --cpu-prof"],
];

/** The flags of etcd without a counterpart here, with an alternative. */
export const ETCD_ONLY: ReadonlyMap<string, string> = new Map(
  GROUPS.flatMap(([flags, advice]) => flags.map((flag) => [flag, advice] as const)),
);
