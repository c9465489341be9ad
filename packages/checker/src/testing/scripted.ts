/** A protocol for tests of time: a table gives a node's effects for each event. */

import { nodeId } from "@quorate/core";
import type { Effect, NodeId, Protocol, Signature } from "@quorate/core";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, ClusterOptions } from "../cluster/cluster.ts";

export interface Scripted extends Signature {
  /** The node's effects when it starts, and after each timer or message. */
  readonly config: { readonly [event: string]: readonly Effect<Scripted>[] };
  /** Whether its timer `alarm` has fired. */
  readonly durable: boolean;
}
export type Scripts = { readonly [node: string]: Scripted["config"] };
export type ScriptedOptions = Partial<ClusterOptions<Scripted, Record<never, never>>>;

export const set = (timer: string): Effect<Scripted> => ({ type: "setTimer", timer });
export const clear = (timer: string): Effect<Scripted> => ({ type: "clearTimer", timer });
export const send = (to: string, type: string): Effect<Scripted> => ({
  type: "send",
  to: nodeId(to),
  message: { type },
  after: "now",
});

/** What a node sends to itself has a name of its own, so that a liar can't stand in for it. */
function eventOf(node: string, from: NodeId, type: string): string {
  return from === node ? `own ${type}` : type;
}

function scripted(node: string): Protocol<Scripted> {
  return {
    name: "scripted",
    initial: () => false,
    start: (script, durable) => ({ state: { durable, volatile: null }, effects: script["start"] ?? [] }),
    step(script, { durable }, input) {
      const received = input.type === "receive" ? eventOf(node, input.from, input.message.type) : "";
      const event = input.type === "timeout" ? input.timer : received;
      return { state: { durable: durable || event === "alarm", volatile: null }, effects: script[event] ?? [] };
    },
  };
}

/** A cluster with the property `fires`: bob's alarm fires in the end. */
export function scriptedCluster(scripts: Scripts, options: ScriptedOptions): Cluster {
  return cluster<Scripted, Record<never, never>>({
    nodes: Object.fromEntries(Object.entries(scripts).map(([id, config]) => [id, { protocol: scripted(id), config }])),
    network: { order: "fifo" },
    eventually: { fires: (s) => s.node("bob").disk },
    ...options,
  });
}
