/** Appointments that meet slow disks, restarts and late messages, in runs from a new cluster. */

import { expect, test } from "vitest";
import { Cluster } from "../conformance/cluster.ts";
import { exchange } from "../conformance/exchange.ts";
import { fixedLeaderMembers } from "../conformance/fixed-leader.ts";
import { nodeId } from "../protocol.ts";
import type { NodeId } from "../protocol.ts";
import { fixedLeader } from "./index.ts";
import type { FixedLeader, Message, Request } from "./index.ts";

const [a, b, c] = ["a", "b", "c"].map(nodeId) as [NodeId, NodeId, NodeId];

/** The nodes a, b and c, where a leads. Disks lag. */
class Run extends Cluster<FixedLeader> {
  constructor() {
    super(fixedLeader, fixedLeaderMembers([a, b, c]));
    this.settle();
  }

  ask(id: NodeId, request: Request): void {
    this.input(id, { type: "request", request });
  }

  beat(id: NodeId): void {
    this.input(id, { type: "timeout", timer: "heartbeat" });
  }

  /** These nodes write their disks and exchange messages, until one of the type `until` is next. */
  among(nodes: readonly NodeId[], until?: Message["type"]): void {
    for (let round = 0; round < 10; round++) {
      for (const id of nodes) this.persist(id, Infinity);
      exchange(this, nodes, until);
    }
  }

  loseAll(): void {
    for (const envelope of this.inFlight) this.remove(envelope);
  }

  delivered(id: NodeId): readonly unknown[] {
    return this.outputs.flatMap(({ node, output }) =>
      node === id && output.type === "deliver" ? [output.command] : [],
    );
  }
}

test("an earlier write in the epoch of a failover does not let the appointed node lead", () => {
  const run = new Run();
  run.ask(a, { type: "broadcast", commands: ["x"] });
  run.among([a, b]);
  run.loseAll();
  run.ask(c, { type: "failover" });
  run.among([b, c], "appoint");
  // The disk of b gets the snapshot, with the new epoch, but not the appointment.
  run.ask(b, { type: "compact", index: 1, chunks: ["s"] });
  exchange(run, [b, c]);
  run.persist(b);
  run.ask(b, { type: "broadcast", commands: ["lost"] });
  exchange(run, [a, b]);
  run.persist(a, Infinity);
  exchange(run, [a, b]);
  run.persist(a, Infinity);
  run.crash(b);
  run.loseAll();
  run.start(b);
  run.beat(c);
  run.among([b, c]);
  run.ask(b, { type: "broadcast", commands: ["y"] });
  run.settle();
  expect(run.delivered(c)).toEqual(["x", "y"]);
  expect(run.delivered(a)).toEqual(["x", "y"]);
});

test("a handover ends although the new leader hears of its epoch before it is appointed", () => {
  const run = new Run();
  run.beat(a);
  const late = run.inFlight.filter(({ to }) => to === b);
  run.loseAll();
  run.ask(a, { type: "transferLeadership", to: b });
  run.settle();
  run.ask(b, { type: "transferLeadership", to: a });
  run.among([a, b], "appoint");
  run.loseAll();
  // The answer is `superseded`, with the epoch that a is to lead.
  for (const envelope of late) run.deliver(envelope);
  run.settle();
  run.beat(b);
  run.settle();
  run.ask(a, { type: "broadcast", commands: ["x"] });
  run.settle();
  expect(run.delivered(c)).toEqual(["x"]);
});
