import { nodeId } from "@quorate/core";
import type { Protocol, Signature, Step } from "@quorate/core";
import { expect, test } from "vitest";
import { assertAgreement } from "../testing/agreement.ts";
import { cluster } from "./cluster.ts";

type Stage = "begun" | "far" | "near" | "ready" | "answering";

interface Staged extends Signature {
  readonly config: null;
  readonly durable: null;
  readonly volatile: { readonly stage: Stage };
  readonly message: { readonly type: "ask" };
  readonly timer: Stage;
  readonly output: { readonly type: "answer" };
}

/** There are two ways to `ready`: the second one is longer, and takes more timeouts. */
const NEXT: Readonly<Record<Stage, readonly Stage[]>> = {
  begun: ["ready", "far"],
  far: ["near"],
  near: ["ready"],
  ready: ["answering"],
  answering: [],
};

/** Each timer leads to the stage with its name. */
function enter(stage: Stage, former: readonly Stage[]): Step<Staged> {
  return {
    state: { durable: null, volatile: { stage } },
    effects: [
      ...former.map((timer) => ({ type: "clearTimer" as const, timer })),
      ...NEXT[stage].map((timer) => ({ type: "setTimer" as const, timer })),
    ],
  };
}

/** Asks itself once. It ignores the question until its last stage, and answers it there without a change of its state. */
const staged: Protocol<Staged> = {
  name: "staged",
  initial: () => null,
  start: () => {
    const { state, effects } = enter("begun", []);
    return { state, effects: [...effects, { type: "send", to: nodeId("a"), message: { type: "ask" }, after: "now" }] };
  },
  step: (_, state, input) => {
    const { stage } = state.volatile;
    if (input.type === "timeout") return enter(input.timer, NEXT[stage]);
    const answers = input.type === "receive" && stage === "answering";
    return { state, effects: answers ? [{ type: "output", output: { type: "answer" } }] : [] };
  },
};

// On the longer way all outcomes are cached, so the delivery sleeps in `answering`. An ignored message has no duplicate, so no other
// order leads to the state after the duplicate and the delivery.
test("a delivery wakes after its duplicate, which was not possible where it fell asleep", () => {
  const subject = cluster<Staged, Record<never, never>>({
    nodes: { a: { protocol: staged, config: null } },
    network: { order: "fifo", duplication: 1 },
    timeouts: 4,
  });
  expect(assertAgreement(subject, {}).actions).toHaveProperty(["duplicate ask"], 2);
});
