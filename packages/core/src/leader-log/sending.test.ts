import { expect, test } from "vitest";
import { emptyLog } from "../log/index.ts";
import { nodeId } from "../protocol.ts";
import { chunksEnd, chunksFor, flowLimits, flowOrAsk, probe } from "./index.ts";
import type { EpochEntry, Outbox, Sending } from "./index.ts";

test("chunks under way are limited by their number and their size, which they may state", () => {
  const chunks = [1, 2, 3, 4, "x".repeat(92), { bytes: 99 }, { bytes: 1 }, { bytes: "many" }];
  const ends = (limits: object) =>
    [0, 1, 3, 4, 5, 6, 9].map((wanted) => chunksEnd({ chunksInflightMax: 3, ...limits }, chunks, wanted));
  expect(ends({})).toEqual([3, 4, 6, 7, 8, 8, 8]);
  expect(ends({ chunkBytesInflightMax: 100 })).toEqual([1, 4, 5, 5, 7, 8, 8]);
  expect(ends({ chunksInflightMax: 9, chunkBytesInflightMax: 900 })).toEqual([1, 5, 8, 8, 8, 8, 8]);
  expect(() => flowLimits({ chunkBytesInflightMax: 0 })).toThrow("chunkBytesInflightMax is 0");
});

const outboxAt = (index: number): Outbox<EpochEntry, string> => ({
  limits: flowLimits({ chunksInflightMax: 2 }),
  held: { log: emptyLog(index), snapshot: { index, epoch: 1, chunks: ["p", "q", "r", "s"] } },
  entries: () => "entries",
  chunks: (snapshot, first, chunks) => `${chunks.length === 0 ? "question" : "chunk"} ${first} of ${snapshot.index}`,
});
const outbox = outboxAt(5);
const begun = probe(outbox, { node: nodeId("b"), match: 0, round: 0, silent: 0 }, 0);
const answered = ({ progress }: Sending<string>, chunk: number, isLost: boolean, of = outbox) =>
  chunksFor(of, progress, { index: 5, chunk, isLost });

test("lost chunks are sent again once, however many answers report the loss", () => {
  const reported = answered(begun, 1, true);
  const heartbeat = flowOrAsk(outbox, reported.progress);
  const again = answered(heartbeat, 1, true);
  expect([reported, heartbeat, again, answered(again, 1, false)].map(({ messages }) => messages)).toEqual([
    ["question 1 of 5"],
    ["question 1 of 5"],
    [],
    ["chunk 1 of 5", "chunk 2 of 5"],
  ]);
});

test("a follower gets the rest of an earlier snapshot, but not all of it", () => {
  expect(answered(begun, 1, true, outboxAt(9)).messages).toEqual(["question 1 of 5"]);
  expect(answered(begun, 0, true, outboxAt(9)).messages).toEqual(["question 0 of 9"]);
});
