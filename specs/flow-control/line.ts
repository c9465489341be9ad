/**
 * A slow line from the leader to one follower. The checker's links keep the order of all messages, or of none. So the line is a node of its
 * own: long messages pass through it in their order, and short ones take the direct link and overtake them.
 */

import type { ClusterNode } from "@quorate/checker";
import { nodeId } from "@quorate/core";
import type { Effect, Input, NodeId, Signature, Step } from "@quorate/core";

export type Nodes<S extends Signature = Signature> = { readonly [name: string]: ClusterNode<S> };

type Message = Signature["message"];

export const LINE = nodeId("line");

export interface Line {
  readonly leader: NodeId;
  readonly follower: NodeId;
  readonly overtakes: (message: Message) => boolean;
  readonly hasContent: (message: Message) => boolean;
  /** The number of the message with content that is lost, from 1 on; 0 if none is. */
  readonly lost: number;
  /** Whether the leader's transport reports that loss. */
  readonly isReported: boolean;
}

/** The nodes, and the line between two of them. */
export function withLine(nodes: Nodes, line: Line): Nodes {
  const connected = Object.entries(nodes).map(([name, node]): [string, ClusterNode<Signature>] => [
    name,
    name === line.leader ? sending(node, line) : receiving(node, line),
  ]);
  return { ...Object.fromEntries(connected), [LINE]: forwarding(line) };
}

function sending({ protocol, config }: ClusterNode<Signature>, line: Line): ClusterNode<Signature> {
  const isSlow = (effect: Effect<Signature>) =>
    effect.type === "send" && effect.to === line.follower && !line.overtakes(effect.message);
  const routed = ({ state, effects }: Step<Signature>): Step<Signature> => ({
    state,
    effects: effects.map((effect) => (isSlow(effect) ? { ...effect, to: LINE } : effect)),
  });
  const report = { type: "request", request: { type: "reportLoss", node: line.follower } } as const;
  return {
    config,
    protocol: {
      ...protocol,
      start: (own, durable) => routed(protocol.start(own, durable)),
      step: (own, state, input) => routed(protocol.step(own, state, isFromLine(input) ? report : input)),
    },
  };
}

function receiving({ protocol, config }: ClusterNode<Signature>, { leader }: Line): ClusterNode<Signature> {
  const step: typeof protocol.step = (own, state, input) =>
    protocol.step(own, state, input.type === "receive" && isFromLine(input) ? { ...input, from: leader } : input);
  return { config, protocol: { ...protocol, step } };
}

function isFromLine(input: Input<Signature>): boolean {
  return input.type === "receive" && input.from === LINE;
}

/** The line's memory counts the messages with content down to the lost one. */
function forwarding({ leader, follower, hasContent, lost, isReported }: Line): ClusterNode<Signature> {
  const send = (to: NodeId, message: Message): Effect<Signature> => ({ type: "send", to, message, after: "now" });
  return {
    config: null,
    protocol: {
      name: "line",
      initial: () => null,
      start: (_, durable) => ({ state: { durable, volatile: lost }, effects: [] }),
      step(_, state, input) {
        if (input.type !== "receive") return { state, effects: [] };
        const forwarded = [send(follower, input.message)];
        const left = Number(state.volatile);
        if (left === 0 || !hasContent(input.message)) return { state, effects: forwarded };
        const reports = isReported ? [send(leader, { type: "loss" })] : [];
        return { state: { ...state, volatile: left - 1 }, effects: left === 1 ? reports : forwarded };
      },
    },
  };
}
