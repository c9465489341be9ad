/**
 * etcd's client API over gRPC: `services/` implements the services, `transport/` sends and receives bytes, and `watch/`
 * delivers events to watchers.
 */

import { memoryShares } from "../memory.ts";
import type { PeerAddress } from "../peers/index.ts";
import type { TlsIdentity } from "../security/tls.ts";
import type { Backend } from "../server/backend.ts";
import { healthSourceOf } from "../telemetry/health.ts";
import { answerToProbe } from "../telemetry/probes.ts";
import type { Spans } from "../telemetry/spans.ts";
import { apiVersion } from "../version.ts";
import { spanned } from "./call-spans.ts";
import { Lines } from "./contenders/lines.ts";
import { LeaderWatch } from "./leader-watch.ts";
import { ApiMember, UNREAD_MS } from "./member.ts";
import type { ApiLimits } from "./member.ts";
import type { NamedMethod } from "./methods.ts";
import { authMethods } from "./services/auth.ts";
import { clusterMethods } from "./services/cluster.ts";
import { electionMethods } from "./services/election.ts";
import { healthMethods } from "./services/health.ts";
import { kvMethods } from "./services/kv.ts";
import { leaseMethods } from "./services/lease.ts";
import { lockMethods } from "./services/lock.ts";
import { maintenanceMethods } from "./services/maintenance.ts";
import { operatorMethods } from "./services/operator.ts";
import { sessionMethods } from "./services/sessions.ts";
import { watchMethod } from "./services/watch.ts";
import { codeName } from "./status.ts";
import { ArrivalRoom } from "./transport/arrival-room.ts";
import { openHttp2 } from "./transport/http2.ts";
import type { OpenTransport, TransportOptions } from "./transport/transport.ts";
import { counted } from "./traffic.ts";
import type { Traffic } from "./traffic.ts";
import { WatchHub } from "./watch/hub.ts";
import type { WatchFigures } from "./watch/hub.ts";

export type { WatchFigures } from "./watch/hub.ts";
export type { ApiLimits } from "./member.ts";

/** Metrics of each call. `code` is the name of a gRPC status, such as `NOT_FOUND`. */
export type ApiMetrics = Traffic & {
  onCall(service: string, method: string, code: string, seconds: number): void;
};

export type ApiOptions = {
  readonly backend: Backend;
  readonly listen: readonly PeerAddress[];
  /** Null for plain text. */
  readonly tls: TlsIdentity | null;
  readonly limits: ApiLimits;
  readonly metrics: ApiMetrics;
  readonly spans: Spans | null;
  /** Called for unexpected errors, with the method's path. */
  readonly onFault: (path: string, error: unknown) => void;
  /** Called for connections that failed because of TLS, with the other side's address. */
  readonly onTurnedAway: (address: string, reason: string) => void;
};

export type Api = {
  readonly addresses: readonly PeerAddress[];
  /** Uses these certificates for new connections. Only possible if the API already uses TLS. */
  setTls(tls: TlsIdentity): void;
  readonly watches: () => WatchFigures;
  close(): Promise<void>;
};

/** The size that a request may have in addition to its key and value, as in etcd. */
const OVERHEAD_BYTES = 512 * 1024;

/** The time for running calls to finish when the API is closed. */
const GRACE_MS = 1_000;

const ETCD_PACKAGE = "etcdserverpb.";

/** @throws Error (by rejection) if it can't listen on an address */
export function openApi(options: ApiOptions): Promise<Api> {
  return openApiOver(openHttp2, options);
}

export async function openApiOver(open: OpenTransport, options: ApiOptions): Promise<Api> {
  const { backend, limits, metrics, spans, onFault } = options;
  const { gateway: isEnabled = true, cors: origins = [] } = limits;
  const probes = { health: healthSourceOf(backend), apiVersion };
  const member = new ApiMember(backend, limits, onFault);
  const hub = new WatchHub(member);
  const leaderWatch = new LeaderWatch(backend, limits.electionMs);
  const stop = (): void => {
    leaderWatch.close();
    hub.close();
  };
  try {
    const methods = new Map(
      methodsOf(member, hub).map((method) =>
        counted(spans === null ? leaderWatch.guard(method) : spanned(leaderWatch.guard(method), spans), metrics),
      ),
    );
    const transport = await open({
      methods,
      listen: options.listen,
      tls: options.tls,
      onTurnedAway: options.onTurnedAway,
      maxMessageBytes: limits.maxRequestBytes + OVERHEAD_BYTES,
      arrivalRoom: new ArrivalRoom(limits.arrivingBytes ?? memoryShares().pendingBytes, limits.unreadMs ?? UNREAD_MS),
      waitingBytes: limits.waitingBytes ?? memoryShares().waitingBytes,
      crowd: member.crowd,
      unreadRoom: member.unreadRoom,
      maxConcurrentStreams: limits.maxConcurrentStreams,
      gateway: { isEnabled, origins, probe: (path, search) => answerToProbe(probes, path, search) },
      onCall: callCounter(methods.keys(), metrics),
    });
    return {
      addresses: transport.addresses,
      setTls(tls) {
        transport.setTls(tls);
      },
      watches: () => hub.figures,
      async close() {
        member.stop();
        hub.finishDeliveries();
        await transport.close(GRACE_MS);
        stop();
      },
    };
  } catch (error) {
    stop();
    throw error;
  }
}

/** Counts the calls of etcd's own services, and so no health checks. */
function callCounter(paths: Iterable<string>, metrics: ApiMetrics): TransportOptions["onCall"] {
  const names = new Map<string, { readonly service: string; readonly method: string }>();
  for (const path of paths) {
    const [, service = "", method = ""] = path.split("/");
    if (service.startsWith(ETCD_PACKAGE)) names.set(path, { service: service.slice(ETCD_PACKAGE.length), method });
  }
  return (path, code, seconds) => {
    const name = names.get(path);
    if (name !== undefined) metrics.onCall(name.service, name.method, codeName(code), seconds);
  };
}

function methodsOf(member: ApiMember, hub: WatchHub): readonly NamedMethod[] {
  const lines = new Lines(member, hub);
  const methods = [
    ...kvMethods(member),
    watchMethod(member, hub),
    ...leaseMethods(member),
    ...clusterMethods(member),
    ...maintenanceMethods(member),
    ...authMethods(member),
    ...lockMethods(member, lines),
    ...electionMethods(member, lines),
    ...sessionMethods(member),
    ...operatorMethods(member),
  ];
  const services = new Set(methods.map(([path]) => path.split("/")[1] ?? ""));
  return [...methods, ...healthMethods(member, services)];
}
