/** The most frequent messages are read without their schema. The result has to be the same. */

import { isRecord } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { isList } from "@quorate/core/plain";
import { expect, test } from "vitest";
import { messageForm, readRaftMessage } from "./raft-messages.ts";

const OTHERS: readonly Plain[] = [null, 7, "text", true, [], {}, "appendEntries", "appendEntriesReply", "staleTerm"];

/** All values that differ in one place: a part is replaced, missing, renamed or added. */
function variantsOf(value: Plain): readonly Plain[] {
  if (isList(value))
    return [...OTHERS, ...value.flatMap((item, at) => variantsOf(item).map((of) => value.with(at, of)))];
  if (!isRecord(value)) return OTHERS;
  const changed = Object.entries(value).flatMap(([field, part]) => {
    const { [field]: _, ...rest } = value;
    return [rest, { ...rest, other: part }, ...variantsOf(part).map((of) => ({ ...value, [field]: of }))];
  });
  return [...OTHERS, ...changed, { ...value, other: 1 }];
}

const header = { cluster: "c", term: 2, round: 1 };
const append = { ...header, type: "appendEntries", prevLogIndex: 4, prevLogTerm: 3, leaderCommit: 5 };
const command = { type: "command", term: 2, command: "a" };

test.each<Plain>([
  { ...append, entries: [command, command] },
  { ...append, entries: [command, { type: "noop", term: 2 }] },
  { ...header, type: "appendEntriesReply", result: { type: "matched", matchIndex: 6 } },
])("%j", (message) => {
  expect(readRaftMessage(message)).toStrictEqual(message);
  const variants = variantsOf(message);
  expect(variants.length).toBeGreaterThan(50);
  for (const variant of variants)
    expect(readRaftMessage(variant)).toStrictEqual(messageForm.safeParse(variant).data ?? null);
});
