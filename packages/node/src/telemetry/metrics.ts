/**
 * A member's metrics for Prometheus. They have etcd's names if they mean the same (etcd.io/docs/v3.4/op-guide/monitoring and
 * metrics.go of its packages, github etcd-io/etcd); the others are `quorate_...`.
 */

import { collectDefaultMetrics, Counter, exponentialBuckets, Gauge, Histogram, Registry } from "prom-client";
import type { MemberStatus } from "../server/backend.ts";
import type { PassingShortage } from "../server/member-options.ts";
import type { LimitUse } from "../server/quota.ts";
import type { AlarmType, ClientCommand, MemberId, StoreCommand } from "../store/types.ts";
import { callMetrics } from "./call-metrics.ts";
import type { CallMetrics } from "./call-metrics.ts";
import { watchPeers } from "./peer-metrics.ts";
import type { PeerFigures } from "./peer-metrics.ts";
import { tallies } from "./tallies.ts";
import type { Tally } from "./tallies.ts";

/** Why a write is refused without an alarm. */
export type RefusalReason = PassingShortage | "leases";

/** `compacted` is the oldest revision that can be read. */
type WatchFigures = { readonly streams: number; readonly watchers: number; readonly slow: number };
type StoreFigures = { readonly keys: number; readonly revision: number; readonly compacted: number };

/** The values that are read at each scrape. */
type MetricsSource = {
  readonly memberId: MemberId;
  readonly status: () => MemberStatus;
  /** The number of this member's unfinished client commands. */
  readonly pending: () => number;
  /** The index of the log's last entry, committed or not. */
  readonly lastIndex: () => number;
  readonly store: () => StoreFigures;
  readonly peers: () => readonly PeerFigures[];
  readonly watches: () => WatchFigures;
  readonly alarms: () => readonly AlarmType[];
  readonly limitUse: () => LimitUse;
  /** For these, see `RunningNode`. */
  readonly isRestartAtRisk: () => boolean;
  readonly limitsRatio: () => number;
  readonly certificateEnds: () => readonly { readonly use: string; readonly end: Date }[];
};

/** The events of a running member. */
export type MemberMetrics = {
  onLeader(leader: MemberId | null, term: number): void;
  onApplied(index: number, command: StoreCommand): void;
  onProposal(outcome: "ok" | "failed", command: ClientCommand): void;
  onSlowApply(): void;
  onApplyFailed(): void;
  onReadFailed(): void;
  onFlush(ms: number): void;
  onPause(ms: number): void;
  onHung(isHung: boolean): void;
  onStretch(stretch: number): void;
  onWriteRefused(reason: RefusalReason): void;
  onMessageHeld(): void;
  onStrange(): void;
  onSetback(): void;
};

export type Metrics = {
  readonly registry: Registry;
  readonly member: MemberMetrics;
  readonly api: CallMetrics;
  /** Reads the values of `source` from now on. Before, they are missing. */
  watch(source: MetricsSource): void;
};

export type MetricsOptions = {
  readonly version: string;
  readonly quotaBytes: number;
  readonly detail: "basic" | "extensive";
};

export function createMetrics({ version, quotaBytes, detail }: MetricsOptions): Metrics {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry });
  new Gauge({
    name: "quorate_build_info",
    help: "Always 1: the version is in the labels.",
    labelNames: ["version", "node_version"],
    registers: [registry],
  }).set({ version, node_version: process.versions.node }, 1);
  gauge(registry, "etcd_server_quota_backend_bytes", "Size of the data at which writes are refused, in bytes.").set(
    quotaBytes,
  );
  return {
    registry,
    member: memberMetrics(registry),
    api: callMetrics(registry, detail === "extensive"),
    watch: (source) => {
      watchTurns(registry);
      watchStatus(registry, source);
      watchPeers(registry, source.memberId, source.peers);
      watchDangers(registry, source);
    },
  };
}

function memberMetrics(registry: Registry): MemberMetrics {
  const leaderChanges = counter(
    registry,
    "etcd_server_leader_changes_seen_total",
    "Changes of the leader that this member has seen.",
  );
  const applied = tallies(registry, "quorate_commands_applied_total", "Commands applied to the store.", ["type"]);
  const failed = counter(registry, "etcd_server_proposals_failed_total", "Proposals of this member that failed.");
  const slowApplies = counter(
    registry,
    "etcd_server_slow_apply_total",
    "Commands that took longer than 100 ms to apply.",
  );
  const failedApplies = counter(
    registry,
    "quorate_failed_applies_total",
    "Commands that could not be applied, by a fault of this software. They have changed nothing.",
  );
  const failedReads = counter(registry, "etcd_server_read_indexes_failed_total", "Linearizable reads that failed.");
  const flushes = new Histogram({
    name: "etcd_disk_wal_fsync_duration_seconds",
    help: "How long the disk took to make a batch of steps durable.",
    buckets: exponentialBuckets(0.001, 2, 14),
    registers: [registry],
  });
  const pauses = counter(registry, "quorate_pauses_total", "Times that this process was paused.");
  const paused = counter(registry, "quorate_pause_seconds_total", "Total time that this process was paused.");
  const hung = gauge(registry, "quorate_disk_hung", "Whether the disk does not answer.");
  const stretched = gauge(registry, "quorate_timer_length_ratio", "Above 1 while this member slows its timers down.");
  stretched.set(1);
  const refused = new Counter({
    name: "quorate_refused_writes_total",
    help: "Writes that were refused for lack of space, without an alarm.",
    labelNames: ["reason"],
    registers: [registry],
  });
  // Prometheus sees no increase in a series that begins above 0.
  for (const reason of ["memory", "leases", "compaction"] satisfies RefusalReason[]) refused.inc({ reason }, 0);
  const held = counter(
    registry,
    "quorate_held_messages_total",
    "Messages that came while this member was far behind with applying commands or storing a snapshot.",
  );
  const invalid = counter(registry, "quorate_invalid_messages_total", "Messages that no correct member sends.");
  const retried = counter(registry, "quorate_retried_errors_total", "Errors after which this member tries again.");
  const formerInvalid = counter(registry, "quorate_strange_messages_total", "As quorate_invalid_messages_total.");
  const formerRetried = counter(registry, "quorate_setbacks_total", "As quorate_retried_errors_total.");
  let lastLeader: MemberId | null = null;
  const appliedOf = new Map<StoreCommand["type"], Tally>();
  return {
    onLeader(leader) {
      if (leader === null || leader === lastLeader) return;
      lastLeader = leader;
      leaderChanges.inc();
    },
    onApplied: (_, { type }) => {
      let tally = appliedOf.get(type);
      if (tally === undefined) appliedOf.set(type, (tally = applied({ type })));
      tally.count += 1;
    },
    onProposal: (outcome) => {
      if (outcome === "failed") failed.inc();
    },
    onApplyFailed: () => {
      failedApplies.inc();
    },
    onSlowApply: () => {
      slowApplies.inc();
    },
    onReadFailed: () => {
      failedReads.inc();
    },
    onFlush: (ms) => {
      flushes.observe(ms / 1000);
    },
    onPause: (ms) => {
      pauses.inc();
      paused.inc(ms / 1000);
    },
    onHung: (isHung) => {
      hung.set(isHung ? 1 : 0);
    },
    onStretch: (stretch) => {
      stretched.set(stretch);
    },
    onWriteRefused: (reason) => {
      refused.inc({ reason });
    },
    onMessageHeld: () => {
      held.inc();
    },
    onStrange: () => {
      invalid.inc();
      formerInvalid.inc();
    },
    onSetback: () => {
      retried.inc();
      formerRetried.inc();
    },
  };
}

function watchStatus(
  registry: Registry,
  { memberId, status, store, pending, lastIndex, watches, limitsRatio }: MetricsSource,
): void {
  const figures: readonly (readonly [string, string, (status: MemberStatus) => number])[] = [
    ["etcd_server_has_leader", "Whether this member knows a leader.", ({ leader }) => Number(leader !== null)],
    ["etcd_server_is_leader", "Whether this member leads.", ({ leader }) => Number(leader === memberId)],
    ["etcd_server_is_learner", "Whether this member has no vote.", ({ isLearner }) => Number(isLearner)],
    ["etcd_server_proposals_applied_total", "Entries that this member has applied.", (of) => of.appliedIndex],
    ["etcd_server_proposals_committed_total", "Entries that this member knows to be committed.", ({ index }) => index],
    ["etcd_mvcc_db_total_size_in_bytes", "Size of the data on the disk.", ({ dbSize }) => dbSize],
    ["etcd_mvcc_db_total_size_in_use_in_bytes", "Size of the part in use.", ({ dbSizeInUse }) => dbSizeInUse],
    ["quorate_term", "The term, view, ballot or epoch.", ({ term }) => term],
  ];
  for (const [name, help, figure] of figures) looked(registry, name, help, () => figure(status()));
  looked(
    registry,
    "etcd_server_proposals_pending",
    "Commands of this member's clients that are not committed yet.",
    pending,
  );
  looked(registry, "quorate_last_index", "The last entry of this member's log.", lastIndex);
  looked(registry, "quorate_memory_limits_ratio", "Below 1 while clients or the index take much memory.", limitsRatio);
  const watchFigures: readonly (readonly [string, string, (of: WatchFigures) => number])[] = [
    ["etcd_debugging_mvcc_watch_stream_total", "Streams of watches.", ({ streams }) => streams],
    ["etcd_debugging_mvcc_watcher_total", "Watchers.", ({ watchers }) => watchers],
    ["etcd_debugging_mvcc_slow_watcher_total", "Watchers that are not up to date.", ({ slow }) => slow],
  ];
  for (const [name, help, figure] of watchFigures) looked(registry, name, help, () => figure(watches()));
  looked(registry, "etcd_debugging_mvcc_keys_total", "Keys in the store.", () => store().keys);
  looked(registry, "etcd_debugging_mvcc_current_revision", "The store's revision.", () => store().revision);
  looked(registry, "etcd_debugging_mvcc_compact_revision", "The compacted revision.", () => store().compacted);
  const id = new Gauge({ name: "etcd_server_id", help: "Always 1.", labelNames: ["server_id"], registers: [registry] });
  id.set({ server_id: memberId }, 1);
}

/**
 * No other work is done during a turn of the event loop, so a long one delays heartbeats and clients. Node's `monitorEventLoopDelay`
 * leaves out the turn in which it is reset, and so would miss each one with a scrape.
 */
function watchTurns(registry: Registry): void {
  let last = performance.now();
  let longestMs = 0;
  setInterval(() => {
    const now = performance.now();
    // The delay of a timer is the length of the turn before it, plus the timer's resolution.
    longestMs = Math.max(longestMs, now - last - TURN_RESOLUTION_MS);
    last = now;
  }, TURN_RESOLUTION_MS).unref();
  const help = "The longest turn of the event loop since these metrics were last read.";
  looked(registry, "quorate_longest_turn_seconds", help, () => {
    const seconds = longestMs / 1000;
    longestMs = 0;
    return seconds;
  });
}

const TURN_RESOLUTION_MS = 5;

/** A gauge whose value is read at each scrape. */
function looked(registry: Registry, name: string, help: string, figure: () => number): void {
  new Gauge({
    name,
    help,
    registers: [registry],
    collect() {
      this.set(figure());
    },
  });
}

/** What stops writes or the next start, while all else looks well. */
function watchDangers(registry: Registry, { alarms, limitUse, certificateEnds, isRestartAtRisk }: MetricsSource): void {
  lookedBy(registry, "quorate_alarm", "type", "Whether any member has this alarm.", () => ({
    NOSPACE: Number(alarms().includes("noSpace")),
    CORRUPT: Number(alarms().includes("corrupt")),
  }));
  lookedBy(registry, "quorate_limit_use_ratio", "limit", "At 1, writes or new leases are refused.", limitUse);
  lookedBy(
    registry,
    "quorate_certificate_expiry_timestamp_seconds",
    "use",
    "When the first certificate or CA expires that new connections need, in seconds since 1970.",
    () => Object.fromEntries(certificateEnds().map(({ use, end }) => [use, end.getTime() / 1000])),
  );
  looked(registry, "quorate_restart_at_risk", "Whether the next start could not open the data.", () =>
    Number(isRestartAtRisk()),
  );
}

/** As `looked`, with a figure for each value of a label. */
function lookedBy(
  registry: Registry,
  name: string,
  label: string,
  help: string,
  figures: () => Readonly<Record<string, number>>,
): void {
  new Gauge({
    name,
    help,
    labelNames: [label],
    registers: [registry],
    collect() {
      for (const [value, figure] of Object.entries(figures())) this.set({ [label]: value }, figure);
    },
  });
}

function counter(registry: Registry, name: string, help: string): Counter {
  return new Counter({ name, help, registers: [registry] });
}

function gauge(registry: Registry, name: string, help: string): Gauge {
  return new Gauge({ name, help, registers: [registry] });
}
