import { nodeId } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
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

describe("a step that the abstract model lacks is found", () => {
  type Options = NonNullable<Parameters<typeof countingCluster>[0]>;
  const idle = { protocol: counting, config: { peer: nodeId("a"), max: 0 } };
  const counter = model({ n: value(0) }, { actions: (action) => ({ up: action(({ n }) => ({ n: n + 1 })) }) });
  const upAndDown = model(
    { n: value(0) },
    { actions: (action) => ({ move: action(({ n }) => [{ n: n + 1 }, { n: n - 1 }]) }) },
  );
  const constant = { model: counter, as: () => ({ n: 0 }) };
  const observers: Options["observers"] = {
    unread: { initial: 0, observe: () => 0 },
    isDown: { initial: false, observe: (was, { type, node }) => (node === "a" ? type === "crash" : was) },
  };

  test.each<[string, Options]>([
    [
      "if only the first of two refinements reads the node",
      { refines: { claim: { model: counter, as: (s) => ({ n: Number(!s.node("a").up) }) }, constant } },
    ],
    [
      "if it changes only the second history",
      { refines: { claim: { model: counter, as: (s) => ({ n: Number(s.history["isDown"]) }) } } },
    ],
    [
      "if the same step between histories was possible without a partition",
      {
        faults: { crashStop: "unlimited", partitions: 1 },
        refines: {
          claim: { model: upAndDown, as: (s) => ({ n: s.history["isDown"] === true ? 1 + Number(s.partitioned) : 0 }) },
        },
      },
    ],
    [
      "if the same step between histories was possible when the second refinement first read a node",
      {
        faults: { crashStop: 2 },
        refines: {
          constant,
          claim: { model: counter, as: (s) => ({ n: s.history["isDown"] === true ? 1 + Number(!s.node("b").up) : 0 }) },
        },
      },
    ],
  ])("%s", async (_, options) => {
    const faults = { crashRecovery: "unlimited" } as const;
    const { properties } = await run(
      countingCluster({ nodes: { a: idle, b: idle }, clients: {}, faults, observers, ...options }),
    );
    expect(properties.filter(({ verdict }) => verdict === "violated")).toMatchObject([{ name: "claim" }]);
  });
});
