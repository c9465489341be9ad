import { nodeId } from "@quorate/core";
import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { counting, countingCluster } from "../testing/counting.ts";
import { Hasher } from "../values/hash.ts";
import { LastStateSink } from "./last-state-sink.ts";
import { ClusterSystem } from "./system.ts";

test("a state is read before it is expanded, if one with the same histories depended on a node", () => {
  const idle = { protocol: counting, config: { peer: nodeId("a"), max: 0 } };
  const subject = countingCluster({
    nodes: { a: idle, b: idle, c: idle },
    clients: {},
    faults: { crashStop: 3 },
    refines: {
      // It reads one more node after each crash, from c to a.
      lastUp: {
        model: model({ id: value("") }, { actions: () => ({}) }),
        as: (state) => ({ id: ["c", "b", "a"].find((id) => state.node(nodeId(id)).up) ?? "" }),
      },
    },
  });
  const system = new ClusterSystem(subject, new Hasher(0, true));
  // This sink tests no step, so the mapping only reads the states that are expanded.
  const last = new LastStateSink();
  system.initial(last);
  const read = [1, 2, 3].map(() => {
    const words = last.words.slice();
    Object.assign(system.from, { words, at: 0, length: last.length, lo: last.lo, hi: last.hi });
    system.from.notes.histories = system.histories.idOf(words, system.historyAt);
    system.successors(last);
    return system.refines[0]?.parts;
  });
  // The last successor is the crash of the last node that runs, and each node has a bit.
  expect(read).toEqual([0b100, 0b110, 0b111]);
});
