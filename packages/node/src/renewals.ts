/** Watches a node's certificate files, so that new connections use renewed ones. */

import type { Api } from "./api/index.ts";
import type { NodeOptions } from "./config/options.ts";
import type { PeerLog, Peers } from "./peers/index.ts";
import { watchTls } from "./security/renewal.ts";
import type { Renewal } from "./security/renewal.ts";
import type { TlsIdentity } from "./security/tls.ts";
import type { Member } from "./server/member.ts";
import { membersOf } from "./store/index.ts";

/** By the connections that the files are for. */
export type Renewals = ReadonlyMap<"peer" | "client", Renewal>;

type Parts = {
  readonly options: NodeOptions;
  readonly telemetry: { readonly log: PeerLog };
  readonly peerTls: TlsIdentity | null;
  readonly clientTls: TlsIdentity | null;
};

export function renewalsOf(
  { options, telemetry: { log }, peerTls, clientTls }: Parts,
  peers: Peers,
  api: Api,
  member: Member,
): Renewals {
  const urls = (): readonly string[] =>
    membersOf(member.store()).find(({ id }) => id === member.memberId)?.peerUrls ?? options.advertisePeerUrls;
  const renewals = new Map<"peer" | "client", Renewal>();
  if (options.peerTls !== null && peerTls !== null) {
    renewals.set(
      "peer",
      watchTls({ files: options.peerTls, inUse: peerTls, log, urls, onRenewed: (tls) => peers.setTls(tls) }),
    );
  }
  if (options.clientTls !== null && clientTls !== null) {
    renewals.set(
      "client",
      watchTls({ files: options.clientTls, inUse: clientTls, log, onRenewed: (tls) => api.setTls(tls) }),
    );
  }
  return renewals;
}
