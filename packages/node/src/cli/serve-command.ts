/** `quorate serve` runs a member with its flags until it is stopped. */

import { existsSync } from "node:fs";
import { errorText } from "@quorate/core/words";
import type { NodeOptions } from "../config/options.ts";
import { addressOf, urlOf } from "../config/urls.ts";
import type { Address } from "../config/urls.ts";
import { letHeapGrow, letNewSpaceGrow } from "../memory.ts";
import { startNode } from "../node.ts";
import type { RunningNode, Telemetry } from "../node.ts";
import { dataFile } from "../storage/database.ts";
import { alarmsOf, compactedOf, keyCountOf, revisionOf } from "../store/index.ts";
import { memberEvents } from "../telemetry/events.ts";
import { healthSourceOf } from "../telemetry/health.ts";
import { createLogger } from "../telemetry/log.ts";
import type { NodeLog } from "../telemetry/log.ts";
import { createMetrics } from "../telemetry/metrics.ts";
import type { Metrics } from "../telemetry/metrics.ts";
import { openMonitor } from "../telemetry/monitor.ts";
import type { Monitor } from "../telemetry/monitor.ts";
import { apiVersion, version } from "../version.ts";
import { makeCertificate, otherHostWarning } from "./auto-tls.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { endOf } from "../failures.ts";
import type { ServeWords } from "./serve-flags.ts";
import { serveOptions } from "./serve-options.ts";
import { exitAtOnce, stopRequests } from "./signals.ts";

/** `isRestart` if the member has found a database. */
export type Start = { readonly isRestart: boolean };

/** Runs a member to its end. Calls `onServing` when it serves clients. */
export async function serveCommand(words: ServeWords, onServing: (start: Start) => void): Promise<ExitCode> {
  const { options, warnings } = serveOptions(words, process.env);
  const log = logOf(options);
  for (const warning of warnings) log.warn({}, warning);
  if (!options.sync) log.warn({}, "--unsafe-no-fsync: a crash of the machine may lose acknowledged writes");
  process.once("uncaughtException", (error) => {
    const { exitCode, message } = endOf(error);
    log.fatal({ exitCode }, message);
    process.exit(exitCode);
  });
  // From here on the first signal stops the member normally, even while it is starting.
  let node: RunningNode | null = null;
  const stop = stopRequests(log, () => node?.isDiskHung() ?? false);
  log.info({ version, node: process.versions.node, pid: process.pid, dataDir: options.dataDir }, "starting");
  if (options.autoTls && (await makeCertificate(options)))
    log.info({ file: options.clientTls?.certFile }, "made a certificate");
  const metrics = createMetrics({ version, quotaBytes: options.quotaBytes, detail: options.metrics });
  const telemetry = { log, member: memberEvents(metrics.member, log), api: metrics.api };
  const isRestart = existsSync(dataFile(options.dataDir));
  node = await startUnlessStopped(options, telemetry, stop);
  if (node === null) return EXIT.ok;
  const otherHost = options.autoTls ? otherHostWarning(options) : null;
  if (otherHost !== null) log.warn({}, otherHost);
  letHeapGrow();
  const { member } = node;
  letNewSpaceGrow(() => member.pending);
  let monitor: Monitor | null = null;
  try {
    monitor = await monitorOf(options, node, metrics);
    const urls = announce(options, node, monitor, log);
    onServing({ isRestart });
    // A parent such as `quorate cluster` waits for these. If it is gone, the closed channel stops the member.
    for (const message of ["listening", urls]) process.send?.(message, () => undefined);
    return await untilEnd(node, stop, log);
  } finally {
    await monitor?.close();
    if ((await node.stop()) === "hung") {
      log.fatal(
        { dataDir: options.dataDir },
        "the disk does not answer; exiting without waiting for it, since all acknowledged data are on it",
      );
      exitAtOnce(EXIT.storage, true);
    }
  }
}

/** Null if the member has to stop while its start waits for a pipe. */
async function startUnlessStopped(
  options: NodeOptions,
  telemetry: Telemetry,
  stop: Promise<string>,
): Promise<RunningNode | null> {
  const starting = new AbortController();
  void stop.then(() => starting.abort());
  try {
    return await startNode(options, telemetry, starting.signal);
  } catch (error) {
    if (!starting.signal.aborted || error !== starting.signal.reason) throw error;
    telemetry.log.info({ reason: await stop }, "stopped");
    return null;
  }
}

function logOf({ logLevel, logOutputs, name }: NodeOptions): NodeLog {
  // Usually from a shell's variable that is not set.
  if (logOutputs.length === 0) {
    const warning =
      "--log-outputs is empty, so nothing more is logged, not even errors. Give stderr, stdout or a file.";
    createLogger({ level: "warn", outputs: ["stderr"], member: name }).warn({}, warning);
  }
  try {
    return createLogger({ level: logLevel, outputs: logOutputs, member: name });
  } catch (error) {
    throw new UserError(
      EXIT.configuration,
      `--log-outputs is ${logOutputs.join(",")}, which can't be written to: ${errorText(error)}.`,
    );
  }
}

async function monitorOf(
  options: NodeOptions,
  {
    member,
    peers,
    watches,
    limitsRatio = () => 1,
    certificateEnds = () => [],
    isRestartAtRisk = () => false,
  }: RunningNode,
  metrics: Metrics,
): Promise<Monitor> {
  metrics.watch({
    memberId: member.memberId,
    status: () => member.status(),
    pending: () => member.pending,
    lastIndex: () => member.view.lastIndex,
    store: () => {
      const store = member.store();
      return { keys: keyCountOf(store), revision: revisionOf(store), compacted: compactedOf(store) };
    },
    peers,
    watches,
    limitsRatio,
    certificateEnds,
    isRestartAtRisk,
    alarms: () => alarmsOf(member.store()).map(({ alarm }) => alarm),
    limitUse: () => member.limitUse,
  });
  return await openMonitor({
    listen: options.listenMetricsUrls.map(addressOf),
    registry: metrics.registry,
    health: healthSourceOf(member),
    apiVersion,
  });
}

/** Logs the URLs on which the member listens, and returns them. */
function announce(
  options: NodeOptions,
  node: RunningNode,
  monitor: Monitor,
  log: NodeLog,
): Record<"clients" | "peers" | "metrics", readonly string[]> {
  const urls = (addresses: readonly Address[], isTls: boolean): readonly string[] =>
    addresses.map((address) => urlOf(isTls ? "https" : "http", address));
  const listening = {
    clients: urls(node.clientAddresses, options.clientTls !== null),
    peers: urls(node.peerAddresses, options.peerTls !== null),
    metrics: urls(monitor.addresses, false),
  };
  const { memberId, clusterId } = node.member;
  log.info({ ...listening, memberId, clusterId, protocol: options.protocol }, "serving");
  return listening;
}

/** Waits until the member fails or has to stop. Then stops it, after it has transferred its leadership. */
async function untilEnd(node: RunningNode, stop: Promise<string>, log: NodeLog): Promise<ExitCode> {
  const first = await Promise.race([node.failed, stop]);
  // A signal may come while a failed member ends.
  const end = node.failure?.() ?? first;
  if (typeof end === "string") {
    log.info({ reason: end }, "stopping");
    if ((await node.stop()) === "stopped") log.info({}, "stopped");
    return EXIT.ok;
  }
  const { exitCode, message } = endOf(end);
  log.fatal({ exitCode }, message);
  return exitCode;
}
