/** State transfer with several parts of the log under way. Each part has one operation here. */

import { expect, test } from "vitest";
import {
  a,
  after,
  b,
  broadcast,
  c,
  configOf,
  from,
  getState,
  leading,
  prepareOk,
  request,
  sent,
} from "../conformance/viewstamped-replication-scenario.ts";
import type { VrStep } from "./index.ts";

const config = configOf(a, { entriesPerMessageMax: 1, partsInflightMax: 3 });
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

test("a second question for the same place begins again", () => {
  expect(toBackup(asked(busy, 0, 1, 2, 2))).toEqual(["newState 2"]);
});

test("so does the first question after a reported loss", () => {
  const lost = after(config, asked(busy, 0, 1), request({ type: "reportLoss", node: c }));
  expect(toBackup(asked(lost, 2))).toEqual(["newState 2"]);
});

test("after the part that reaches the end of the log, only prepare brings operations", () => {
  const longer = after(config, asked(busy, 0, 1, 2, 3, 4), broadcast("8"));
  expect(toBackup(longer)).toEqual(["prepare 7"]);
  const later = asked(longer, 5);
  expect(toBackup(later)).toEqual([]);
  expect(toBackup(after(config, later, broadcast("9")))).toEqual(["prepare 8"]);
});

test("prepare goes on after the last part, even if too many were unanswered", () => {
  const few = { ...config, inflightMax: 1 };
  const ask = (known: number) => from(c, 1, getState(known));
  const blocked = after(few, asked(busy, 0, 1), broadcast("8"), ask(2), broadcast("9"));
  expect(toBackup(blocked)).toEqual([]);
  expect(toBackup(after(few, blocked, ...[3, 4, 5, 6].map(ask), broadcast("10")))).toEqual(["prepare 9"]);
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

test("the option has to be positive", () => {
  expect(() => configOf(a, { partsInflightMax: 0 })).toThrow("partsInflightMax");
});
