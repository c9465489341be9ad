import { nodeId, paxos, paxosConfig } from "@quorate/core";
import { expect, test } from "vitest";
import { acceptorObserver } from "./acceptances.ts";

test("an acceptance counts if it has only reached the disk of an acceptor that crashes", () => {
  const node = nodeId("a1");
  const accepted = { ballot: { round: 1, node }, value: "x" };
  const disk = { ...paxos.initial(paxosConfig(node, [node])), accepted };
  const { acceptances } = acceptorObserver.observe(acceptorObserver.initial, { type: "crash", node, disk });
  expect(acceptances).toEqual([{ ...accepted, acceptors: [node] }]);
});
