/** Flags of etcd without a counterpart here, with an alternative. */
export const ETCD_ONLY: ReadonlyMap<string, string> = new Map([
  ["wal-dir", "log and data are one store: leave it out"],
  ["max-snapshots", "there is one snapshot, the newest: leave it out"],
  ["max-wals", "the log is cut when a snapshot is taken: leave it out"],
  ["enable-v2", "there is the v3 API alone: leave it out"],
  ["discovery", "name the members with --initial-cluster"],
  ["discovery-srv", "name the members with --initial-cluster"],
  ["force-new-cluster", "make a new cluster of a snapshot: quorate snapshot restore"],
  [
    "peer-auto-tls",
    "members that trust any certificate are open to everyone: give --peer-cert-file, --peer-key-file and --peer-trusted-ca-file",
  ],
  ["logger", "there is one kind of log: leave it out"],
  ["debug", "give --log-level debug"],
  ["experimental-watch-progress-notify-interval", "give --watch-progress-notify-interval"],
  ["enable-pprof", "Node has a profiler of its own: node --cpu-prof"],
  ["host-whitelist", "requests from web pages are refused, unless --cors allows them"],
  ["auth-token", "there are no users: ask for client certificates with --client-cert-auth"],
]);
