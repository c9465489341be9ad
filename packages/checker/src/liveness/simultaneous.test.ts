/** Timers that are due at the same moment, and fire before the messages in flight arrive; worked out by hand. */

import { nodeId } from "@quorate/core";
import type { Effect, NodeId, Protocol, Signature } from "@quorate/core";
import { describe, expect, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import type { Cluster, Fairness, Synchrony } from "../cluster/cluster.ts";
import { run } from "../run.ts";
import { systemOf } from "../subject.ts";
import { scriptedCluster, send, set } from "../testing/scripted.ts";
import { replay } from "../trace/replay.ts";

interface Election extends Signature {
  readonly config: { readonly rival: NodeId };
  readonly durable: null;
  readonly volatile: "waiting" | "asking" | "decided";
}

/** A node asks its rival for its vote, and gets it unless the rival is asking too. */
const election: Protocol<Election> = {
  name: "election",
  initial: () => null,
  start: () => ({ state: { durable: null, volatile: "waiting" }, effects: [{ type: "setTimer", timer: "round" }] }),
  step({ rival }, state, input) {
    const become = (volatile: Election["volatile"], ...effects: readonly Effect<Election>[]) => ({
      state: { durable: null, volatile },
      effects,
    });
    if (state.volatile === "decided") return { state, effects: [] };
    if (input.type !== "timeout") return become(state.volatile === "asking" ? "waiting" : "decided");
    const ask = { type: "send", to: rival, message: { type: "ask" }, after: "now" } as const;
    return become("asking", ask, { type: "setTimer", timer: "round" });
  },
};

function electing(synchrony: Partial<Synchrony<Signature>>, fairness: Fairness): Cluster {
  const node = (rival: string) => ({ protocol: election, config: { rival: nodeId(rival) } });
  return cluster<Election>({
    nodes: { ada: node("bob"), bob: node("ada") },
    network: { order: "fifo" },
    synchrony: { timers: { round: 2 }, since: "start", ...synchrony },
    fairness,
    eventually: { decided: (s) => s.nodes.some(({ state }) => state?.volatile === "decided") },
  });
}

/** "holds", or the sorted actions in the loop of a counterexample, which has been replayed. */
async function loopOf(subject: Cluster): Promise<string> {
  const [property] = (await run(subject)).properties;
  if (property === undefined || property.trace === null) return property?.verdict ?? "";
  const { name, trace, ending } = property;
  expect(replay(systemOf(subject), trace, { property: name, kind: "eventually" }).verdict).toBe("violated");
  return trace
    .slice(ending?.loop)
    .map(({ action }) => action?.name ?? "")
    .toSorted()
    .join(", ");
}

describe.each([
  { phases: "any", timeout: "weak" },
  { phases: "any", timeout: "strong" },
  { phases: "equal", timeout: "weak" },
  { phases: "equal", timeout: "strong" },
] as const)("with phases $phases and $timeout fairness of timers", ({ phases, timeout }) => {
  const fairness = { timeout };

  test("by default the first request for a vote arrives before the other timer fires", async () => {
    expect(await loopOf(electing({ phases }, fairness))).toBe("holds");
  });

  test("simultaneous timers of the same length split the vote again and again", async () => {
    expect(await loopOf(electing({ phases, simultaneous: true }, fairness))).toBe(
      "deliver ask, deliver ask, timeout round, timeout round",
    );
  });

  test("different lengths end that", async () => {
    const timersAt = { bob: { round: 3 } };
    expect(await loopOf(electing({ phases, simultaneous: true, timersAt }, fairness))).toBe("holds");
  });

  test("while endless messages stop time, only a timer that is surely due has to fire", async () => {
    const ada = {
      start: [set("tick")],
      tick: [send("ada", "a")],
      "own a": [send("ada", "b")],
      "own b": [send("ada", "a")],
    };
    const loopWith = (simultaneous: boolean) =>
      loopOf(
        scriptedCluster(
          { ada, bob: { start: [set("alarm")] } },
          { synchrony: { timers: { tick: 1, alarm: 1 }, since: "start", phases, simultaneous }, fairness },
        ),
      );
    expect(await loopWith(false)).toBe("deliver a, deliver b");
    expect(await loopWith(true)).toBe(phases === "equal" ? "holds" : "deliver a, deliver b");
  });
});

interface Watch extends Signature {
  readonly config: "beat" | "check";
  readonly durable: null;
  readonly volatile: "waiting" | "heard" | "suspects";
}

/** One node sends beats. The other one suspects it for ever if none has come between two checks. */
const watch: Protocol<Watch> = {
  name: "watch",
  initial: () => null,
  start: (timer) => ({ state: { durable: null, volatile: "waiting" }, effects: [{ type: "setTimer", timer }] }),
  step(timer, state, input) {
    const again = { type: "setTimer", timer } as const;
    const beat = { type: "send", to: nodeId("bob"), message: { type: "beat" }, after: "now" } as const;
    if (timer === "beat") return { state, effects: [beat, again] };
    if (state.volatile === "suspects") return { state, effects: [] };
    if (input.type === "receive") return { state: { ...state, volatile: "heard" }, effects: [] };
    return { state: { ...state, volatile: state.volatile === "heard" ? "waiting" : "suspects" }, effects: [again] };
  },
};

test("a strongly fair timer may wait for the messages each time, though it could fire before them", async () => {
  const subject = cluster<Watch>({
    nodes: { ada: { protocol: watch, config: "beat" }, bob: { protocol: watch, config: "check" } },
    network: { order: "fifo" },
    synchrony: { timers: { beat: 1, check: 1 }, since: "start", phases: "equal", simultaneous: true },
    fairness: { timeout: "strong" },
    eventually: { suspects: (s) => s.node("bob").state?.volatile === "suspects" },
  });
  expect(await loopOf(subject)).toBe("deliver beat, timeout beat, timeout check");
});

test("a state is not quiescent while a simultaneous timer may fire, though a message is in flight for ever", async () => {
  const bob = { start: [set("alarm"), send("bob", "echo")], "own echo": [send("bob", "echo")] };
  const verdictWith = async (simultaneous: boolean) => {
    const subject = scriptedCluster(
      { bob },
      {
        synchrony: { timers: { alarm: 1 }, since: "start", simultaneous },
        eventually: {},
        quiescent: { hasFired: (s) => s.node("bob").disk },
      },
    );
    return (await run(subject)).verdict;
  };
  expect([await verdictWith(false), await verdictWith(true)]).toEqual(["violated", "holds"]);
});
