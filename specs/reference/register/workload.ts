/**
 * The register workload: servers that together implement a register, clients that use it, and the property that the clients
 * can't distinguish it from a single register.
 */

import { cluster, isLinearizable, register } from "@quorate/checker";
import type { Cluster, ClusterNode } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { NodeId, Protocol } from "@quorate/core";
import type { ActorSignature } from "./actor.ts";
import { registerClient } from "./client.ts";
import type { ClientConfig, ClientState } from "./client.ts";
import { registerObserver } from "./history.ts";
import type { RegisterHistory } from "./history.ts";
import type { RegisterMessage, Value } from "./messages.ts";
import type { ServerConfig, ServerSignature } from "./server.ts";

/** The servers and the clients. */
interface RegisterSignature<Server extends ServerSignature> extends ActorSignature {
  readonly config: ServerConfig | ClientConfig;
  readonly volatile: Server["volatile"] | ClientState;
  readonly message: Server["message"] | RegisterMessage;
}

/**
 * `servers` servers and `clients` clients. Links reorder messages, but don't lose or duplicate them. Nodes are numbered, with
 * the servers first. No protocol compares a server with a client, so the names are ordered like the numbers.
 */
export function registerCluster<Server extends ServerSignature>(options: {
  readonly server: Protocol<Server>;
  readonly servers: number;
  readonly clients: number;
}): Cluster {
  type Node = readonly [string, ClusterNode<RegisterSignature<Server>>];
  const places = Array.from({ length: options.servers }, (_, place) => place);
  const serverAt = (place: number): NodeId => nodeId(`s${place % options.servers}`);
  const servers = places.map((place): Node => {
    const peers = places.filter((other) => other !== place).map(serverAt);
    return [serverAt(place), { protocol: options.server, config: { self: serverAt(place), peers } }];
  });
  const clients = Array.from({ length: options.clients }, (_, number): Node => {
    const index = options.servers + number;
    const value = String.fromCharCode("A".charCodeAt(0) + number);
    const config = { index, value, writesTo: serverAt(index), readsFrom: serverAt(index + 1) };
    return [`c${index}`, { protocol: registerClient, config }];
  });

  const initially = register<Value>(null);
  return cluster<RegisterSignature<Server>, { readonly register: RegisterHistory }>({
    nodes: Object.fromEntries([...servers, ...clients]),
    observers: { register: registerObserver },
    always: { linearizable: (s) => isLinearizable(initially, s.history.register) },
    sometimes: {
      /** An answer has a value that a client has written. */
      valueChosen: (s) =>
        s.messages.some(({ message }) => message.type === "getOk" && "value" in message && message.value !== null),
    },
  });
}
