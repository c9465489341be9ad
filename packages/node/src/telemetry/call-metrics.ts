/** The metrics of clients' calls, with the names of etcd's. */

import { Histogram } from "prom-client";
import type { Registry } from "prom-client";
import { goCodeName, grpcType } from "./grpc-names.ts";
import { tallies } from "./tallies.ts";
import type { Tally } from "./tallies.ts";

/** `code` is the name of a gRPC status, such as `NOT_FOUND`. */
export type CallMetrics = {
  onReceived(bytes: number): void;
  onSent(bytes: number): void;
  onCall(service: string, method: string, code: string, seconds: number): void;
};

/** The calls of one method that have ended with one code. */
type Series = {
  readonly service: string;
  readonly code: string;
  readonly handled: Tally;
  readonly durations: Histogram.Internal<string> | null;
};

const LABELS = ["grpc_type", "grpc_service", "grpc_method"] as const;

export function callMetrics(registry: Registry, hasDurations: boolean): CallMetrics {
  const handled = tallies(registry, "grpc_server_handled_total", "Calls that were answered.", [...LABELS, "grpc_code"]);
  const bytesTally = (name: string, help: string): Tally => tallies(registry, name, help)({});
  const received = bytesTally("etcd_network_client_grpc_received_bytes_total", "Bytes of messages from clients.");
  const sent = bytesTally("etcd_network_client_grpc_sent_bytes_total", "Bytes of messages to clients.");
  const durations = hasDurations ? durationsIn(registry) : null;
  const byMethod = new Map<string, readonly Series[]>();
  const seriesOf = (service: string, method: string, code: string): Series => {
    const known = byMethod.get(method) ?? [];
    for (const series of known) if (series.service === service && series.code === code) return series;
    const labels = {
      grpc_type: grpcType(service, method),
      grpc_service: `etcdserverpb.${service}`,
      grpc_method: method,
    };
    const series = {
      service,
      code,
      handled: handled({ ...labels, grpc_code: goCodeName(code) }),
      durations: durations?.labels(labels) ?? null,
    };
    byMethod.set(method, [...known, series]);
    return series;
  };
  return {
    onReceived: (bytes) => {
      received.count += bytes;
    },
    onSent: (bytes) => {
      sent.count += bytes;
    },
    onCall(service, method, code, seconds) {
      const series = seriesOf(service, method, code);
      series.handled.count += 1;
      series.durations?.observe(seconds);
    },
  };
}

function durationsIn(registry: Registry): Histogram {
  return new Histogram({
    name: "grpc_server_handling_seconds",
    help: "How long calls took.",
    labelNames: LABELS,
    buckets: [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    registers: [registry],
  });
}
