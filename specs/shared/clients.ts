/** The clients of a spec whose parameters choose their requests. */

import type { Client } from "@quorate/checker";
import type { NodeId, Signature } from "@quorate/core";

type Requests<Request> = readonly [to: readonly NodeId[], requests: readonly Request[]];

/** The clients that have requests. */
export function clientsOf<S extends Signature>(all: {
  readonly [name: string]: Requests<S["request"]>;
}): {
  readonly [name: string]: Client<S>;
} {
  const active = Object.entries(all).filter(([, [, requests]]) => requests.length > 0);
  return Object.fromEntries(active.map(([name, [to, requests]]) => [name, { to, requests }]));
}

/** The transport of one of the nodes `at` reports, for each of `peers`, that messages to it may be lost. That need not be true. */
export function lossReports(
  at: readonly NodeId[],
  peers: readonly NodeId[],
): Requests<{ readonly type: "reportLoss"; readonly node: NodeId }> {
  return [at, peers.map((node) => ({ type: "reportLoss", node }))];
}
