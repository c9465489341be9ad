/** State transfer with several parts of the log under way. Each part has one operation here. */

import { expect, test } from "vitest";
import {
  a,
  after,
  b,
  broadcast,
  c,
  command,
  configOf,
  from,
  getState,
  leading,
  message,
  newState,
  prepareOk,
  request,
  sent,
  timeout,
} from "../conformance/viewstamped-replication-scenario.ts";
import type { NodeId } from "../protocol.ts";
import { leaderOf } from "./index.ts";
import type { VrStep } from "./index.ts";

const config = configOf(a, { entriesPerMessageMax: 1, partsInflightMax: 3, silentHeartbeats: 3 });
/** The primary has committed seven operations, of which c has none. */
const busy = after(config, leading(config), broadcast("1", "2", "3", "4", "5", "6", "7"), from(b, 1, prepareOk(7)));

const asked = (step: VrStep, ...afters: readonly number[]) =>
  after(config, step, ...afters.map((known) => from(c, 1, getState(known))));

/** What the step sends to c: the type of each message, with the operation after which it begins. */
function toBackup({ effects }: VrStep) {
  return sent(effects).flatMap(([to, message]) => {
    return to === c ? [`${message.type}${"after" in message ? ` ${message.after}` : ""}`] : [];
  });
}

test("a question gets one part, also if it comes twice", () => {
  expect(toBackup(asked(busy, 0))).toEqual(["newState 0"]);
  expect(toBackup(asked(busy, 0, 0))).toEqual(["newState 0"]);
});

test("once that has arrived, several are under way, and each further question makes room for the next", () => {
  expect(toBackup(asked(busy, 0, 1))).toEqual(["newState 1", "newState 2", "newState 3"]);
  expect(toBackup(asked(busy, 0, 1, 2))).toEqual(["newState 4"]);
});

test("a question also stands for earlier ones that were lost", () => {
  expect(toBackup(asked(busy, 0, 1, 3))).toEqual(["newState 4", "newState 5"]);
});

/** So many heartbeats of the primary, which these backups answer. */
function heartbeats(step: VrStep, count: number, ...answering: readonly NodeId[]): VrStep {
  const answers = answering.map((node) => from(node, 1, prepareOk(0)));
  return after(config, step, ...Array.from({ length: count }, () => [timeout("heartbeat"), ...answers]).flat());
}

test("a repeated question is ignored while parts arrive, and begins again if none has for long", () => {
  const open = asked(busy, 0, 1, 2);
  expect(toBackup(asked(heartbeats(open, 2, b, c), 2))).toEqual([]);
  expect(toBackup(asked(heartbeats(open, 3, b, c), 2))).toEqual(["newState 2"]);
  expect(toBackup(asked(heartbeats(open, 3, b, c), 3, 3))).toEqual([]);
});

test("a question for a place where no part ends begins again", () => {
  expect(toBackup(asked(busy, 0, 1, 2, 0))).toEqual(["newState 0"]);
});

test("so does the first question of a backup that was silent, since it may have dropped parts", () => {
  const open = asked(busy, 0, 1);
  expect(toBackup(asked(heartbeats(open, 3, b), 2))).toEqual(["newState 2"]);
  expect(toBackup(asked(heartbeats(open, 3, b, c), 2))).toEqual(["newState 4"]);
});

test("also if that backup has answered a heartbeat before it asks", () => {
  const back = after(config, heartbeats(asked(busy, 0, 1), 3, b), from(c, 1, prepareOk(1)));
  expect(toBackup(asked(back, 2))).toEqual(["newState 2"]);
});

test("and the first question after a reported loss", () => {
  const lost = after(config, asked(busy, 0, 1), request({ type: "reportLoss", node: c }));
  expect(toBackup(asked(lost, 2))).toEqual(["newState 2"]);
});

test("until that question, prepare still waits", () => {
  const open = after(config, asked(busy, 0, 1), broadcast("8"));
  const back = after(config, heartbeats(open, 3, b), from(c, 1, prepareOk(1)));
  const lost = after(config, open, request({ type: "reportLoss", node: c }));
  for (const step of [back, lost]) {
    expect(toBackup(step)).toEqual(["commit"]);
    expect(toBackup(after(config, step, broadcast("9")))).toEqual([]);
    expect(toBackup(asked(step, 1))).toEqual(["newState 1"]);
    expect(toBackup(after(config, asked(step, 1), broadcast("9")))).toEqual(["prepare 8"]);
    expect(toBackup(after(config, step, from(c, 1, prepareOk(7))))).toEqual(["commit", "prepare 7"]);
  }
});

test("a backup that has gone on without asking has dropped its transfer, and is told to begin again", () => {
  const open = asked(busy, 0, 1);
  expect(toBackup(after(config, open, from(c, 1, prepareOk(1))))).toEqual([]);
  const dropped = after(config, open, from(c, 1, prepareOk(2)));
  expect(sent(dropped.effects)).toMatchObject([[c, { type: "commit", isLost: true }]]);
  expect(toBackup(asked(dropped, 2))).toEqual(["newState 2"]);
});

test("a backup that asks is not silent", () => {
  expect(toBackup(asked(heartbeats(asked(heartbeats(asked(busy, 0, 1), 2, b), 2), 2, b), 3))).toEqual(["newState 5"]);
});

test("a part says what is committed, and where the log ends", () => {
  const longer = after(config, asked(busy, 0), broadcast("8"));
  expect(sent(asked(longer, 1).effects)[0]).toEqual([c, message(1, newState(1, [command(1, "2")], 7, 8))]);
});

test("prepare goes on beside the first part, so that a backup that has dropped its transfer notices the gap", () => {
  expect(toBackup(after(config, asked(busy, 0), broadcast("8")))).toEqual(["prepare 7"]);
});

test("after the part that reaches the end of the log, only prepare brings operations", () => {
  const longer = after(config, asked(busy, 0, 1, 2, 3, 4), broadcast("8"));
  expect(toBackup(longer)).toEqual(["prepare 7"]);
  const later = asked(longer, 5);
  expect(toBackup(later)).toEqual([]);
  expect(toBackup(after(config, later, broadcast("9")))).toEqual(["prepare 8"]);
});

test("prepare waits while more parts are to come, and goes on after the last one", () => {
  const longer = after(config, asked(busy, 0, 1), broadcast("8"));
  expect(toBackup(longer)).toEqual([]);
  expect(toBackup(after(config, asked(longer, 2, 3, 4, 5), broadcast("9")))).toEqual(["prepare 8"]);
});

test("a backup that has all parts and then lacks more is answered", () => {
  const longer = after(config, asked(busy, 0, 1, 2, 3, 4, 5, 6), broadcast("8"));
  expect(toBackup(asked(longer, 7))).toEqual(["newState 7"]);
});

const compacted = (index: number) =>
  after(config, asked(busy, 0, 1), request({ type: "compact", index, chunks: ["s"] }));

test("a compaction of what is under way does not end the transfer", () => {
  expect(toBackup(asked(compacted(4), 2))).toEqual(["newState 4"]);
});

test("after a compaction of more, the snapshot follows when those parts have arrived", () => {
  expect(toBackup(asked(compacted(6), 2))).toEqual([]);
  expect(toBackup(asked(compacted(6), 2, 3, 4))).toEqual(["newSnapshot"]);
});

test("a snapshot ends the parts, and is forgotten when they begin again", () => {
  const ofBackup = ({ state }: VrStep) => leaderOf(state)?.progress.find(({ node }) => node === c);
  const restoring = asked(compacted(6), 2, 3, 4);
  expect(ofBackup(restoring)).not.toHaveProperty("parts");
  expect(ofBackup(asked(restoring, 6))).toMatchObject({ snapshot: null, parts: { ends: [7] } });
});

test("parts for one backup don't keep another from getting a snapshot", () => {
  const { effects } = after(config, compacted(6), from(b, 1, getState(2)));
  expect(sent(effects).map(([to, { type }]) => [to, type])).toEqual([[b, "newSnapshot"]]);
});

test("without the option, neither the configuration nor the state has a new field, so that earlier recordings still match", () => {
  const plain = configOf(a, { entriesPerMessageMax: 1 });
  const inputs = [from(c, 1, getState(0)), timeout("heartbeat"), request({ type: "reportLoss", node: b })];
  expect(JSON.stringify([plain, after(plain, busy, ...inputs).state])).not.toContain("parts");
});

test("the option has to be positive", () => {
  expect(() => configOf(a, { partsInflightMax: 0 })).toThrow("partsInflightMax");
});
