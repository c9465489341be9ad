import { beforeEach, describe, expect, test } from "vitest";
import { FakeClock } from "../shell/fake-clock.ts";
import { ChangeQueue } from "./change-queue.ts";
import type { ChangeAnswer } from "./member-words.ts";

const yes: ChangeAnswer = { type: "yes" };
const no: ChangeAnswer = { type: "no", fault: "unhealthyCluster" };

let clock: FakeClock;
let queue: ChangeQueue;
let told: unknown[];

/** Requests the removal of `id`, and records the answer. */
async function remove(id: string, answer = yes): Promise<void> {
  void queue
    .ask({ type: "remove", id }, () => answer)
    .then((said) => told.push([id, said.type === "no" ? said.fault : said.type]));
  await settled();
}

function settled(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

beforeEach(() => {
  clock = new FakeClock();
  queue = new ChangeQueue({ clock, requestTimeoutMs: 1_000, term: () => 1 });
  told = [];
});

describe("a second removal", () => {
  test("is judged once the first is in the list and in the configuration", async () => {
    await remove("a");
    await remove("b", no);
    expect(told).toEqual([["a", "yes"]]);
    queue.onApplied({ type: "memberRemove", id: "c" });
    queue.onTurn(() => true);
    queue.onApplied({ type: "memberRemove", id: "a" });
    queue.onTurn(() => false);
    await settled();
    expect(told).toHaveLength(1);
    queue.onTurn(() => true);
    await settled();
    expect(told).toEqual([
      ["a", "yes"],
      ["b", "unhealthyCluster"],
    ]);
    // A refused removal does not delay others.
    await remove("d");
    expect(told.at(-1)).toEqual(["d", "yes"]);
  });

  test("gets an error after a while if another one is still in progress", async () => {
    await remove("a");
    await remove("b");
    clock.advance(499);
    await settled();
    expect(told).toHaveLength(1);
    clock.advance(1);
    await settled();
    expect(told.at(-1)).toEqual(["b", "memberChanging"]);
  });

  test("does not wait for ever for a configuration that can't follow, and a third one waits for it", async () => {
    for (const id of ["a", "b", "c"]) await remove(id);
    queue.onApplied({ type: "memberRemove", id: "a" });
    clock.advance(250);
    await settled();
    expect(told).toEqual([
      ["a", "yes"],
      ["b", "yes"],
    ]);
  });
});

test("only the allowed removal goes to the log, also a second time if the protocol has refused it", async () => {
  await remove("a");
  const mayLog = (id: string, answer: ChangeAnswer): boolean => queue.mayLog({ type: "remove", id }, id, () => answer);
  expect([mayLog("b", yes), mayLog("a", no), mayLog("a", no)]).toEqual([false, true, true]);
  clock.advance(1_000);
  expect([mayLog("a", no), mayLog("b", yes), mayLog("a", yes)]).toEqual([false, true, false]);
});

test("a removal that is never proposed expires", async () => {
  await remove("a");
  clock.advance(1_000);
  await remove("b");
  expect(told.at(-1)).toEqual(["b", "yes"]);
});

test("a change waits for the addition of a voter, and not of a learner", async () => {
  const member = { id: "d", name: "", peerUrls: [], clientUrls: [] };
  await queue.ask({ type: "addVoter" }, () => yes);
  queue.onApplied({ type: "memberAdd", member: { ...member, isLearner: true } });
  queue.onTurn(() => true);
  await remove("a");
  expect(told).toEqual([]);
  queue.onApplied({ type: "memberAdd", member: { ...member, isLearner: false } });
  queue.onTurn(() => true);
  await settled();
  expect(told).toEqual([["a", "yes"]]);
});

test("a late removal after an applied one is judged, and does not shorten the wait of the next", async () => {
  await remove("a");
  queue.onApplied({ type: "memberRemove", id: "a" });
  await remove("c");
  for (const answer of [no, yes]) {
    expect(queue.mayLog({ type: "remove", id: "b" }, "b", () => answer)).toBe(answer === yes);
    clock.advance(200);
    await settled();
    expect(told).toEqual([["a", "yes"]]);
  }
});
