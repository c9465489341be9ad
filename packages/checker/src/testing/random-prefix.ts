/** Random prefixes for random clusters. */

import type { Signature } from "@quorate/core";
import * as fc from "fast-check";
import { liarsOf } from "../cluster/cluster.ts";
import type { Cluster } from "../cluster/cluster.ts";
import type { PrefixStep } from "../cluster/prefix.ts";
import { naiveCluster } from "../naive/cluster.ts";

type Kind = "timeout" | "request" | "deliver" | "until" | "lose" | "restart" | "stop";
/** A step as plain data, which fast-check can print. */
export type StepRule = { readonly kind: Kind; readonly node: number; readonly n: number };

export const prefixRules: fc.Arbitrary<readonly StepRule[]> = fc.array(
  fc.record({
    kind: fc.constantFrom<Kind[]>(
      "timeout",
      "request",
      "request",
      "deliver",
      "deliver",
      "until",
      "lose",
      "restart",
      "stop",
    ),
    node: fc.nat(2),
    n: fc.nat(2),
  }),
  { minLength: 1, maxLength: 6 },
);

/** The cluster with those of the steps that can happen. */
export function withPrefix(subject: Cluster, rules: readonly StepRule[]): Cluster {
  if (liarsOf(subject.options).length > 0) return subject;
  return rules.reduce((before, rule) => {
    const { nodes, prefix = [] } = before.options;
    const longer = { ...before, options: { ...before.options, prefix: [...prefix, stepOf(rule, Object.keys(nodes))] } };
    try {
      naiveCluster(longer).initial();
      return longer;
    } catch (error) {
      if (error instanceof RangeError) return before;
      throw error;
    }
  }, subject);
}

/** Deliveries go in one direction between the nodes, so they end. */
function stepOf({ kind, node: at, n }: StepRule, nodes: readonly string[]): PrefixStep<Signature> {
  const node = nodes[at % nodes.length] as string;
  const [type, request] = ["abc"[n], { type: "ask", n }];
  switch (kind) {
    case "timeout":
      return { node, timeout: n === 0 ? "slow" : "fast" };
    case "request":
      return { node, request };
    case "deliver":
      return { deliver: ({ from, to, message }) => from < to && message.type !== type };
    case "until":
      return { deliver: ({ from, to }) => from > to, until: ({ message }) => message.type === type };
    case "lose":
      return { lose: ({ to, message }) => to === node || message.type === type };
    case "restart":
      return { restart: node };
    case "stop":
      return { stop: node };
  }
}
