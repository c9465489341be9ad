/** Messages can be forged that only the model's own options let a correct node send. */

import { nodeId } from "@quorate/core";
import type { Input, Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { cluster } from "./cluster.ts";
import type { ClusterOptions } from "./cluster.ts";
import { forgedMessages } from "./forged-messages.ts";

interface Counting extends Signature {
  /** The number of requests, and how many of them are on the disk. */
  readonly durable: number;
  readonly volatile: number;
}

/** The types that eve may forge, if ada answers each of three requests with a message to bob, who ignores it. */
function forged(
  typeFor: (requests: number, written: number) => string,
  options: Partial<ClusterOptions<Counting, Record<never, never>>>,
): readonly string[] {
  const protocol: Protocol<Counting> = {
    name: "counting",
    initial: () => 0,
    start: (_, durable) => ({ state: { durable, volatile: durable }, effects: [] }),
    step(_, state, input: Input<Counting>) {
      const { durable, volatile } = state;
      if (input.type === "persisted") return { state: { durable, volatile: input.durable }, effects: [] };
      if (input.type !== "request") return { state, effects: [] };
      const message = { type: typeFor(durable, volatile) };
      return {
        state: { durable: durable + 1, volatile },
        effects: [{ type: "send", to: nodeId("bob"), message, after: "now" }],
      };
    },
  };
  const node = { protocol, config: null };
  const subject = cluster<Counting, Record<never, never>>({
    nodes: { ada: node, bob: node, eve: node },
    clients: { client: { to: [nodeId("ada")], requests: [{ type: "go" }, { type: "go" }, { type: "go" }] } },
    faults: { byzantine: ["eve"] },
    ...options,
  });
  return [...new Set(forgedMessages(subject).map(({ message }) => message.type))].sort();
}

test("a message that is sent while the disk lags", () => {
  const typeFor = (requests: number, written: number): string => (written < requests ? "busy" : "hello");
  expect(forged(typeFor, {})).toEqual(["hello"]);
  expect(forged(typeFor, { persistence: "asynchronous" })).toEqual(["busy", "hello"]);
});

test("a message that the constraint only allows once earlier ones are consumed", () => {
  const typeFor = (requests: number): string => (requests < 2 ? "hello" : "commit");
  const constraint = (s: { readonly messages: { readonly length: number } }): boolean => s.messages.length <= 1;
  expect(forged(typeFor, { constraint })).toEqual(["hello"]);
  expect(forged(typeFor, { constraint, network: { consumes: true } })).toEqual(["commit", "hello"]);
});
