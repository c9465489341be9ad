/** Commands wait before the log while earlier ones are not applied. */

import { expect, test } from "vitest";
import { Rig, settled } from "./testing/proposals-rig.ts";

/** A command that begins with "wide" may have 100 bytes before it, and with "wider" none. */
const bytesAheadMax = (command: string): number =>
  command.startsWith("wider") ? 0 : command.startsWith("wide") ? 100 : Infinity;
const long = (name: string): string => name.padEnd(200);

function started(more = {}) {
  const rig = new Rig({ pendingMax: 100, lotBytes: 1_000, bytesAheadMax, ...more });
  const ends: string[] = [];
  let [last, number] = [0, 0];
  const propose = (command: string): void =>
    void rig.proposals.propose(command).catch((error) => ends.push(`${command.trim()}: ${error.fault}`));
  const forward = (...commands: readonly string[]): void => {
    const lot = commands.map((command) => ({ origin: "other/1", number: ++number, command }));
    void rig.proposals.takeForwarded(lot).then((verdict) => ends.push(JSON.stringify(verdict)));
  };
  /** A turn in which nothing is applied. Returns the commands that went to the protocol. */
  const logged = (): readonly string[] => {
    const commands = rig.proposals.gather(true).map(({ command }) => command.trim());
    last += commands.length;
    rig.proposals.onTurn({ done: 0, last });
    return commands;
  };
  const applyAll = (): void => rig.proposals.onTurn({ done: last, last });
  return { rig, ends, propose, forward, logged, applyAll };
}

test("own and forwarded commands wait while too much is unapplied, and go on when that ends", () => {
  const { rig, propose, forward, logged, applyAll } = started({ unappliedBytesMax: () => 400 });
  propose(long("a"));
  forward(long("b"));
  expect(logged()).toEqual(["a", "b"]);
  propose("c");
  forward("d");
  const { wakes } = rig;
  expect([logged(), rig.wakes]).toEqual([[], wakes]);
  applyAll();
  expect([rig.wakes, logged()]).toEqual([wakes + 1, ["c", "d"]]);
});

test.each(["propose", "forward"] as const)("a wide command by %s waits, and others don't overtake it", (by) => {
  const { logged, applyAll, ...ways } = started();
  const other = ways[by === "propose" ? "forward" : "propose"];
  ways[by](long("a"));
  ways[by]("wide");
  expect(logged()).toEqual(["a"]);
  other(long("b"));
  expect(logged()).toEqual([]);
  applyAll();
  expect(logged()).toEqual(["wide", "b"]);
});

test("short commands go into the log together with a wide one behind them", () => {
  const { propose, logged } = started();
  for (const command of ["a", "b", "wide", "wider"]) propose(command);
  expect(logged()).toEqual(["a", "b", "wide"]);
});

test("a follower begins a new lot for a wide command, and the leader takes a lot of one that does not", () => {
  const { rig, propose, forward, logged } = started();
  for (const command of [long("a"), "wide", "b"]) propose(command);
  rig.proposals.gather(false);
  expect(rig.forwarded.map(({ commands }) => commands.length)).toEqual([1, 2]);
  forward(long("a"), "wide");
  expect(logged()).toEqual(["a", "wide"]);
});

test("a command that has become too much work is refused, and others go on", async () => {
  const { ends, propose, forward, logged } = started({ isTooMuchWork: (command: string) => command === "x" });
  for (const command of ["x", "a"]) propose(command);
  forward("x");
  forward("b");
  expect(logged()).toEqual(["a", "b"]);
  await settled();
  expect(ends.toSorted()).toEqual(["x: tooManyRequests", '{"type":"refused","reason":"overloaded"}']);
});

test("held commands are refused if they would not end in time, as the last one shows, except for upkeep", async () => {
  const { rig, ends, propose, logged, applyAll } = started({ unappliedBytesMax: () => 100 });
  propose(long("a"));
  logged();
  for (const command of ["upkeep", "late"]) propose(command);
  rig.clock.advance(300);
  propose("b");
  expect(logged()).toEqual([]);
  rig.clock.advance(200);
  rig.proposals.onApplied({ origin: "self/1", number: 1, command: long("a") }, "");
  applyAll();
  expect(logged()).toEqual(["upkeep", "b"]);
  await settled();
  expect(ends).toEqual(["late: tooManyRequests"]);
});

test("a command that has only waited for a leader is tried, however late", () => {
  const { rig, propose, logged } = started();
  rig.leader = null;
  propose("a");
  rig.proposals.gather(false);
  rig.clock.advance(990);
  expect(logged()).toEqual(["a"]);
});

test.each(["propose", "forward"] as const)("a wide command by %s waits for a former leader's commands", (by) => {
  const { rig, logged, ...ways } = started();
  rig.proposals.onNewLeader();
  rig.proposals.onTurn({ done: 0, last: 1 });
  for (const command of ["a", "wide"]) ways[by](command);
  expect([logged(), logged()]).toEqual([["a"], []]);
  rig.proposals.onTurn({ done: 1, last: 1 });
  expect(logged()).toEqual(["wide"]);
});

test("a command that is held only for a former leader's commands goes on when these are applied", () => {
  const { rig, propose } = started();
  rig.proposals.onNewLeader();
  rig.proposals.onTurn({ done: 0, last: 5 });
  propose("wide");
  expect(rig.proposals.gather(true)).toEqual([]);
  const { wakes } = rig;
  rig.proposals.onTurn({ done: 5, last: 6 });
  expect([rig.wakes, rig.proposals.gather(true).length]).toEqual([wakes + 1, 1]);
});

test("what is before a wide command in its own lot counts too", () => {
  const { propose, forward, logged, applyAll } = started();
  propose("a");
  logged();
  forward(long("b"), "wide");
  expect(logged()).toEqual([]);
  applyAll();
  expect(logged()).toEqual(["b", "wide"]);
});

test.each([
  ["is tried if it has waited little, however long the last one took", 200, false, ["b"]],
  ["is refused if it has waited longer", 300, false, []],
  ["is not judged by the time that a former leader took", 300, true, ["b"]],
])("a held command %s", (_, waitedMs, isNewLeader, expected) => {
  const { rig, propose, logged, applyAll } = started({ unappliedBytesMax: () => 100 });
  propose(long("a"));
  logged();
  rig.clock.advance(950 - waitedMs);
  propose("b");
  logged();
  rig.clock.advance(waitedMs);
  rig.proposals.onApplied({ origin: "self/1", number: 1, command: long("a") }, "");
  if (isNewLeader) rig.proposals.onNewLeader();
  applyAll();
  expect(logged()).toEqual(expected);
});

test.each(["with", "after"])(
  "a follower refuses a late command that came %s those it could still send",
  async (when) => {
    const { rig, ends, propose } = started({
      unansweredBytesMax: () => 100,
      lotBytes: 100,
      pendingBytesMax: () => 1_000,
    });
    propose(long("a"));
    if (when === "after") rig.proposals.gather(false);
    propose("late");
    rig.proposals.gather(false);
    rig.clock.advance(900);
    rig.forwarded[0]?.verdict.resolve({ type: "applied" });
    await settled();
    rig.proposals.gather(false);
    await settled();
    expect([rig.forwarded.length, ends]).toEqual([1, ["late: tooManyRequests"]]);
  },
);

test("no client waits for a command that has timed out", () => {
  const { rig, propose } = started();
  propose("a");
  const command = { origin: "self/1", number: 1, command: "a" };
  expect(rig.proposals.awaits(command)).toBe(true);
  rig.clock.advance(1_000);
  expect(rig.proposals.awaits(command)).toBe(false);
});
