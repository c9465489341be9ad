import { nodeId } from "@quorate/core";
import type { Protocol, Signature } from "@quorate/core";
import { expect, test } from "vitest";
import { run } from "../run.ts";
import { assertAgreement } from "../testing/agreement.ts";
import { cluster } from "./cluster.ts";

test("a timer fires that is first set when the budgets of all earlier ones are used up", async () => {
  const at = (phase: string) => ({ durable: null, volatile: phase });
  const protocol: Protocol<Signature> = {
    name: "late",
    initial: () => null,
    start: () => ({ state: at("new"), effects: [{ type: "setTimer", timer: "early" }] }),
    step: (_config, state, input) => {
      if (input.type === "timeout") return { state: at(input.timer), effects: [] };
      return { state, effects: state.volatile === "early" ? [{ type: "setTimer", timer: "late" }] : [] };
    },
  };
  const subject = cluster({
    nodes: { ann: { protocol, config: null } },
    clients: { cat: { to: [nodeId("ann")], requests: [{ type: "go" }] } },
    timeouts: { early: 1, late: 1 },
    sometimes: { late: (s) => s.node("ann").state?.volatile === "late" },
  });
  assertAgreement(subject, {});
  expect((await run(subject)).properties).toMatchObject([{ name: "late", verdict: "reached" }]);
});
