/** Commands are handed over once, and repeated only if they certainly had no effect. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { nodeId } from "@quorate/core";
import { describe, expect, test } from "vitest";
import type { Addressed } from "./command-origin.ts";
import { leader, own, Rig, settled } from "./testing/proposals-rig.ts";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc");

test("a leader hands over so much at once, of its own commands and of others, and the rest later", () => {
  const { proposals } = new Rig();
  for (const letter of ["a", "b", "c"]) void proposals.propose(letter.repeat(500)).catch(() => undefined);
  for (const number of [1, 2, 3]) {
    void proposals.takeForwarded([{ origin: "other/1", number, command: "d".repeat(300) }]).catch(() => undefined);
  }
  const sizes = (): readonly number[] => proposals.gather(true).map(({ command }) => command.length);
  expect(sizes()).toEqual([500, 300, 300]);
  expect(sizes()).toEqual([500, 300]);
  expect(sizes()).toEqual([500]);
  expect(sizes()).toEqual([]);
  proposals.stop();
});

test("a leader hands over waiting commands once, and each gets its own result", async () => {
  const { proposals } = new Rig();
  const [a, b] = [proposals.propose("a"), proposals.propose("b")];
  expect(proposals.gather(true)).toEqual([own(1, "a"), own(2, "b")]);
  expect(proposals.gather(true)).toEqual([]);
  proposals.onApplied(own(2, "b"), "result of b");
  proposals.onApplied({ origin: "other/1", number: 1, command: "a" }, "somebody else's");
  proposals.onApplied(own(1, "a"), "result of a");
  expect(await Promise.all([a, b])).toEqual(["result of a", "result of b"]);
});

test("refused commands are handed over again", () => {
  const rig = new Rig();
  void rig.proposals.propose("a");
  rig.proposals.onRefused(rig.proposals.gather(true), "transferring");
  const before = rig.wakes;
  rig.clock.advance(10);
  expect(rig.wakes).toBe(before + 1);
  expect(rig.proposals.gather(true)).toEqual([own(1, "a")]);
});

test("a follower sends commands to the leader, and again if they were refused or not sent", async () => {
  const rig = new Rig();
  void rig.proposals.propose("a");
  for (const verdict of [{ type: "refused", reason: "notLeader" }, { type: "unsent" }] as const) {
    expect(rig.proposals.gather(false)).toEqual([]);
    expect(rig.forwarded.at(-1)?.commands).toEqual([own(1, "a")]);
    rig.forwarded.at(-1)?.verdict.resolve(verdict);
    await settled();
    rig.clock.advance(10);
  }
  rig.proposals.gather(false);
  expect(rig.forwarded).toHaveLength(3);
});

test("refused commands wait, whatever else happens, but a new leader gets them at once", async () => {
  const rig = new Rig();
  const sent = (): readonly unknown[] => {
    rig.proposals.gather(false);
    return rig.forwarded.map(({ to, commands }) => [to, ...commands.map(({ number }) => number)]);
  };
  for (const command of ["a", "b"]) {
    void rig.proposals.propose(command).catch(() => undefined);
    expect(sent()).toEqual([["leader", 1]]);
    rig.forwarded[0]?.verdict.resolve({ type: "refused", reason: "transferring" });
    await settled();
  }
  rig.clock.advance(10);
  expect(sent().slice(1)).toEqual([["leader", 1, 2]]);
  rig.forwarded[1]?.verdict.resolve({ type: "unsent" });
  await settled();
  expect(sent()).toHaveLength(2);
  rig.leader = nodeId("next");
  expect(sent().slice(2)).toEqual([["next", 1, 2]]);
  rig.proposals.stop();
});

test("commands are sent to the leader in batches that fit into a message, in order", () => {
  const rig = new Rig();
  const commands = ["x".repeat(600), "y".repeat(600), "z"];
  for (const command of commands) void rig.proposals.propose(command);
  rig.proposals.gather(false);
  const [x = "", y = "", z = ""] = commands;
  expect(rig.forwarded.map(({ commands: lot }) => lot)).toEqual([[own(1, x)], [own(2, y), own(3, z)]]);
});

test("a lot has no more commands than a busy leader has room for", () => {
  const rig = new Rig({ pendingMax: 10_000, lotBytes: 1_000_000 });
  for (let at = 0; at < 5_000; at++) void rig.proposals.propose("").catch(() => undefined);
  const own = rig.proposals.gather(true);
  expect(own).toHaveLength(4_096);
  expect(rig.proposals.gather(true)[0]?.number).toBe(own.length + 1);
  rig.proposals.stop();
});

test("a command that is larger than a batch is sent alone", () => {
  const rig = new Rig();
  for (const command of ["a", "x".repeat(5_000), "b"]) void rig.proposals.propose(command);
  rig.proposals.gather(false);
  expect(rig.forwarded.map(({ commands }) => commands.map(({ number }) => number))).toEqual([[1], [2], [3]]);
});

test("a leader gets further commands only when it has answered enough of the earlier ones, and a new one gets them at once", async () => {
  const rig = new Rig();
  const sent = (): readonly unknown[] => {
    rig.proposals.gather(false);
    return rig.forwarded.map(({ to, commands }) => [to, ...commands.map(({ number }) => number)]);
  };
  const propose = (): void => void rig.proposals.propose("x".repeat(3_000)).catch(() => undefined);
  for (let at = 0; at < 3; at++) propose();
  expect(sent()).toEqual([
    ["leader", 1],
    ["leader", 2],
  ]);
  const before = rig.wakes;
  rig.proposals.onApplied(own(1, ""), "result");
  rig.forwarded[0]?.verdict.resolve({ type: "applied" });
  await settled();
  expect(rig.wakes).toBe(before + 1);
  expect(sent().slice(2)).toEqual([["leader", 3]]);
  propose();
  expect(sent()).toHaveLength(3);
  rig.leader = nodeId("next");
  expect(sent().slice(3)).toEqual([["next", 4]]);
  // What the earlier leader answers now does not count for this one.
  rig.forwarded[1]?.verdict.reject(new Error("the connection is gone"));
  rig.proposals.stop();
});

test("a command that may be in the order is not repeated, and its client is told that the result is unknown", async () => {
  const rig = new Rig();
  const result = rig.proposals.propose("a");
  rig.proposals.gather(false);
  rig.forwarded[0]?.verdict.reject(new Error("the connection is gone"));
  await settled();
  rig.clock.advance(500);
  rig.proposals.gather(false);
  expect(rig.forwarded).toHaveLength(1);
  const failed = expect(result).rejects.toMatchObject({ fault: "timeout" });
  rig.clock.advance(500);
  await failed;
});

test("a command that may be in the order still gets its result if it is", async () => {
  const rig = new Rig();
  const result = rig.proposals.propose("a");
  rig.proposals.gather(false);
  rig.forwarded[0]?.verdict.reject(new Error("the connection is gone"));
  await settled();
  rig.proposals.onApplied(own(1, "a"), "done");
  expect(await result).toBe("done");
});

test("without a leader commands wait, and time out", async () => {
  const rig = new Rig();
  rig.leader = null;
  const result = rig.proposals.propose("a");
  expect(rig.proposals.gather(false)).toEqual([]);
  const failed = expect(result).rejects.toMatchObject({ fault: "noLeader" });
  rig.clock.advance(1_000);
  await failed;
  rig.leader = leader;
  rig.proposals.gather(false);
  expect(rig.forwarded).toEqual([]);
});

test("commands that have timed out need no memory, however long there is no leader", () => {
  const { proposals, clock } = new Rig();
  const used = (): number => {
    collect();
    return process.memoryUsage().heapUsed;
  };
  const before = used();
  for (let times = 0; times < 50; times++) {
    proposals.propose(Buffer.alloc(1_000_000, times + 1).toString("latin1")).catch(() => undefined);
    clock.advance(1_000);
  }
  expect(proposals.size).toBe(0);
  expect(used() - before).toBeLessThan(10_000_000);
});

test("the number of commands in progress is limited", async () => {
  const { proposals } = new Rig();
  for (const command of ["a", "b", "c"]) void proposals.propose(command);
  await expect(proposals.propose("d")).rejects.toMatchObject({ fault: "tooManyRequests" });
  proposals.onApplied(own(1, "a"), "done");
  void proposals.propose("e");
  expect(proposals.gather(true)).toHaveLength(3);
});

test("the size of all commands in progress is limited, unless there is only one", async () => {
  const { proposals } = new Rig();
  const [long, short] = ["a".repeat(20_000), "b".repeat(4_000)];
  void proposals.propose(long);
  const besideLong = proposals.propose("c");
  // If it were accepted, its promise would never settle.
  expect(proposals.size).toBe(1);
  await expect(besideLong).rejects.toMatchObject({ fault: "tooManyRequests" });
  proposals.onApplied(own(1, long), "done");
  for (const command of [short, short]) void proposals.propose(command);
  const third = proposals.propose(short);
  expect(proposals.size).toBe(2);
  await expect(third).rejects.toMatchObject({ fault: "tooManyRequests" });
  proposals.onApplied(own(2, short), "done");
  void proposals.propose(short);
  expect(proposals.size).toBe(2);
});

test("another member's commands are answered when they are applied or refused, or leadership is lost", async () => {
  const { proposals } = new Rig();
  const foreign = (number: number): Addressed<string> => ({ origin: "other/1", number, command: "x" });
  const applied = proposals.takeForwarded([foreign(1), foreign(2)]);
  expect(proposals.gather(true)).toEqual([foreign(1), foreign(2)]);
  proposals.onApplied(foreign(1), "");
  proposals.onApplied(foreign(2), "");
  expect(await applied).toEqual({ type: "applied" });

  const refused = proposals.takeForwarded([foreign(3)]);
  proposals.onRefused(proposals.gather(true), "tooManyUncommitted");
  expect(await refused).toEqual({ type: "refused", reason: "tooManyUncommitted" });

  const late = proposals.takeForwarded([foreign(4)]);
  expect(proposals.gather(false)).toEqual([]);
  expect(await late).toEqual({ type: "refused", reason: "notLeader" });
});

test("accepted commands of another member are dropped when leadership is lost, and their sender is told so", async () => {
  const { proposals, clock } = new Rig();
  const taken = proposals.takeForwarded([{ origin: "other/1", number: 1, command: "x" }]);
  expect(proposals.gather(true)).toHaveLength(1);
  proposals.onLeaderChange();
  // It leads again.
  const again = proposals.takeForwarded([{ origin: "other/1", number: 2, command: "x" }]);
  proposals.gather(true);
  clock.advance(100);
  await expect(taken).rejects.toMatchObject({ fault: "leaderChanged" });
  proposals.stop();
  await expect(again).rejects.toMatchObject({ fault: "stopped" });
});

test("a refusal that comes just after the leader has changed reaches the sender, which can then repeat its commands", async () => {
  const { proposals, clock } = new Rig();
  const taken = proposals.takeForwarded([{ origin: "other/1", number: 1, command: "x" }]);
  const commands = proposals.gather(true);
  proposals.onLeaderChange();
  clock.advance(99);
  proposals.onRefused(commands, "transferring");
  expect(await taken).toEqual({ type: "refused", reason: "transferring" });
});

describe("after a change of the leader", () => {
  /** A command that was forwarded, or given to the protocol. `outcomes` gets its result or its fault. */
  function handedOver(isAccepting: boolean) {
    const rig = new Rig();
    const outcomes: string[] = [];
    rig.proposals.propose("x").then(
      (result) => outcomes.push(result),
      ({ fault }) => outcomes.push(fault),
    );
    rig.proposals.gather(isAccepting);
    const breakConnection = () => {
      rig.forwarded[0]?.verdict.reject(new Error("closed"));
      return settled();
    };
    return { rig, proposals: rig.proposals, outcomes, breakConnection };
  }

  test.each(["before", "after"])(
    "a command whose connection broke %s it fails once this member has caught up, and is not sent again",
    async (when) => {
      const { rig, proposals, outcomes, breakConnection } = handedOver(false);
      if (when === "before") await breakConnection();
      await rig.catchUp();
      proposals.onNewLeader();
      if (when === "after") await breakConnection();
      await settled();
      expect(outcomes).toEqual([]);
      await rig.catchUp();
      expect(outcomes).toEqual(["timeout"]);
      proposals.gather(false);
      expect(rig.forwarded).toHaveLength(1);
    },
  );

  test("a command that the new leader has gets its result", async () => {
    const { rig, proposals, outcomes, breakConnection } = handedOver(false);
    await breakConnection();
    proposals.onNewLeader();
    proposals.onApplied(own(1, "x"), "done");
    await rig.catchUp();
    expect(outcomes).toEqual(["done"]);
  });

  test("a command waits as long as the former leader may still refuse it", async () => {
    const { rig, proposals, outcomes } = handedOver(false);
    rig.leader = nodeId("next");
    proposals.onNewLeader();
    await rig.catchUp();
    expect([proposals.awaitsVerdictOf(leader), proposals.awaitsVerdictOf(rig.leader)]).toEqual([true, false]);
    rig.forwarded[0]?.verdict.resolve({ type: "refused", reason: "notLeader" });
    await rig.catchUp();
    expect(proposals.awaitsVerdictOf(leader)).toBe(false);
    proposals.gather(false);
    expect(rig.forwarded.map(({ to }) => to)).toEqual([leader, "next"]);
    expect(outcomes).toEqual([]);
  });

  test("a replaced leader's own command fails once it has caught up", async () => {
    const { rig, proposals, outcomes } = handedOver(true);
    proposals.onNewLeader();
    await rig.catchUp();
    expect(outcomes).toEqual(["timeout"]);
  });

  test("a command that is refused in that time stays, also if it is handed over again", async () => {
    const { rig, proposals, outcomes } = handedOver(true);
    proposals.onNewLeader();
    proposals.onRefused([own(1, "x")], "notLeader");
    expect(proposals.gather(true)).toHaveLength(1);
    await rig.catchUp();
    expect(outcomes).toEqual([]);
  });

  test("a command keeps its timeout if this member can't catch up", async () => {
    const { rig, proposals, outcomes } = handedOver(true);
    proposals.onNewLeader();
    rig.reads[0]?.reject(new Error("too many reads"));
    await settled();
    expect(outcomes).toEqual([]);
    rig.clock.advance(1_000);
    await settled();
    expect(outcomes).toEqual(["timeout"]);
  });
});

test("an empty list of commands counts as applied", async () => {
  const { proposals } = new Rig();
  expect(await proposals.takeForwarded([])).toEqual({ type: "applied" });
  expect(proposals.gather(true)).toEqual([]);
});

test("a stopped member accepts no commands", async () => {
  const { proposals, clock } = new Rig();
  proposals.stop();
  await expect(proposals.propose("a")).rejects.toMatchObject({ fault: "stopped" });
  const foreign = { origin: "other/1", number: 1, command: "x" };
  expect(await proposals.takeForwarded([foreign])).toEqual({ type: "refused", reason: "stopped" });
  clock.advance(10_000);
  expect(proposals.size).toBe(0);
});

test("when the member stops, all pending commands get an error", async () => {
  const { proposals } = new Rig();
  const result = proposals.propose("a");
  const forwarded = proposals.takeForwarded([{ origin: "other/1", number: 1, command: "x" }]);
  proposals.stop();
  await expect(result).rejects.toMatchObject({ fault: "stopped" });
  expect(await forwarded).toEqual({ type: "refused", reason: "stopped" });
});
