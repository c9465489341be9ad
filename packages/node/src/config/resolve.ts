/** Fills in defaults that depend on other flags, and builds a member's options. */

import { join, normalize } from "node:path";
import type { FlagValues } from "./flag-values.ts";
import type { FlagName } from "./flags.ts";
import type { TlsFiles } from "../security/tls.ts";
import type { AutoCompaction, NodeOptions } from "./options.ts";
import { addressOf, isUnspecified, urlOf } from "./urls.ts";
import { readDuration } from "./values.ts";

/** The name of a flag in its source. */
export type Label = (name: FlagName) => string;

const QUOTA_BYTES = 2 * 1024 * 1024 * 1024;

/** The options for `values`. Returns null and adds to `problems` if a default can't be determined. */
export function optionsOf(values: FlagValues, label: Label, problems: string[]): NodeOptions | null {
  const before = problems.length;
  const dataDir = withoutDetours(values["data-dir"] ?? `${values.name}.quorate`);
  const advertisePeerUrls = advertised("initial-advertise-peer-urls", "listen-peer-urls", values, label, problems);
  const advertiseClientUrls = advertised("advertise-client-urls", "listen-client-urls", values, label, problems);
  const autoCompaction = autoCompactionOf(values, label, problems);
  const level = values["log-level"];
  if (problems.length > before) return null;
  return {
    name: values.name,
    dataDir,
    protocol: values.protocol,
    listenPeerUrls: values["listen-peer-urls"],
    listenClientUrls: values["listen-client-urls"],
    listenMetricsUrls: values["listen-metrics-urls"] ?? metricsUrls(values["listen-client-urls"]),
    advertisePeerUrls,
    advertiseClientUrls,
    initialCluster:
      values["initial-cluster"].length === 0
        ? [{ name: values.name, peerUrls: advertisePeerUrls }]
        : values["initial-cluster"],
    initialClusterState: values["initial-cluster-state"],
    initialClusterQuorum: values["initial-cluster-quorum"],
    token: values["initial-cluster-token"],
    heartbeatMs: values["heartbeat-interval"],
    electionMs: values["election-timeout"],
    snapshotCount: values["snapshot-count"],
    maxRequestBytes: values["max-request-bytes"],
    maxTxnOps: values["max-txn-ops"],
    maxConcurrentStreams: values["max-concurrent-streams"],
    progressNotifyMs: values["watch-progress-notify-interval"],
    maxSessions: values["max-sessions"],
    maxSessionBytes: values["max-session-bytes"],
    gateway: values["enable-grpc-gateway"],
    cors: values.cors,
    quotaBytes: values["quota-backend-bytes"] === 0 ? QUOTA_BYTES : values["quota-backend-bytes"],
    autoCompaction,
    preVote: values["pre-vote"],
    strictReconfiguration: values["strict-reconfig-check"],
    clientTls: clientTlsOf(values, dataDir),
    peerTls: peerTlsOf(values),
    autoTls: values["auto-tls"],
    recordingFile: values.record ?? values.trace,
    sync: !values["unsafe-no-fsync"],
    logLevel: level === "panic" ? "fatal" : level,
    logOutputs: values["log-outputs"].map((output) => (output === "default" ? "stderr" : output)),
    metrics: values.metrics,
  };
}

/** Advertised URLs are by default those on which the member listens, if others can use them. */
function advertised(
  flag: "initial-advertise-peer-urls" | "advertise-client-urls",
  listen: "listen-peer-urls" | "listen-client-urls",
  values: FlagValues,
  label: Label,
  problems: string[],
): readonly string[] {
  if (values[flag].length > 0) return values[flag];
  const vague = values[listen].find((url) => isUnspecified(addressOf(url).host));
  if (vague !== undefined) {
    problems.push(
      `--${flag} is missing: ${label(listen)} has ${vague}, which means every address of this machine, but others can't ` +
        `connect to that. Give the URLs at which they reach it.`,
    );
  }
  return values[listen];
}

/** Next to the first client URL's port, for this machine only. Port 0 stays 0: the system chooses both. */
function metricsUrls(clientUrls: readonly string[]): readonly string[] {
  const [first] = clientUrls;
  if (first === undefined) return [];
  const { port } = addressOf(first);
  const beside = port === 0 || port > 65_533 ? 0 : port + 2;
  return [urlOf("http", { host: "127.0.0.1", port: beside })];
}

function autoCompactionOf(values: FlagValues, label: Label, problems: string[]): AutoCompaction | null {
  const text = values["auto-compaction-retention"] ?? "0";
  const isNumber = /^\d{1,15}$/.test(text);
  if (isNumber && Number(text) === 0) return null;
  const mode = values["auto-compaction-mode"];
  if (mode === "revision" && isNumber) return { mode, kept: Number(text) };
  const everyMs = isNumber ? Number(text) * 3_600_000 : readDuration(text);
  if (mode === "periodic" && everyMs === 0) return null;
  if (mode === "periodic" && everyMs !== null && Number.isSafeInteger(everyMs)) return { mode, everyMs };
  const expected = mode === "revision" ? "a number of revisions" : "a time such as 30m or 1h30m, or a number of hours";
  problems.push(`${label("auto-compaction-retention")} is "${text}": in the mode ${mode} it has to be ${expected}.`);
  return null;
}

/** With `--auto-tls`, the files are in the same place as etcd's. */
function clientTlsOf(values: FlagValues, dataDir: string): TlsFiles | null {
  const folder = join(dataDir, "fixtures", "client");
  const made = values["auto-tls"] ? { cert: join(folder, "cert.pem"), key: join(folder, "key.pem") } : null;
  const certFile = values["cert-file"] ?? made?.cert;
  const keyFile = values["key-file"] ?? made?.key;
  if (certFile === undefined || keyFile === undefined) return null;
  return {
    certFile,
    keyFile,
    trustedCaFile: values["trusted-ca-file"],
    clientCertAuth: values["client-cert-auth"],
    allowedCommonName: null,
    allowedHostname: null,
  };
}

function peerTlsOf(values: FlagValues): TlsFiles | null {
  const certFile = values["peer-cert-file"];
  const keyFile = values["peer-key-file"];
  if (certFile === null || keyFile === null) return null;
  return {
    certFile,
    keyFile,
    trustedCaFile: values["peer-trusted-ca-file"],
    clientCertAuth: values["peer-client-cert-auth"],
    allowedCommonName: values["peer-cert-allowed-cn"],
    allowedHostname: values["peer-cert-allowed-hostname"],
  };
}

/** After a symbolic link, `..` means another folder to the system than to `join`, so a member's files would be in two. */
function withoutDetours(path: string): string {
  return path.includes("..") ? normalize(path) : path;
}
