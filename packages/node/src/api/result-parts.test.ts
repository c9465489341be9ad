import { expect, test } from "vitest";
import type { OpResult } from "../store/types.ts";
import { rangeResponse } from "./convert.ts";
import { loadDefinition } from "./definition.ts";
import { Encoded } from "./methods.ts";
import { inOwnTurns, responseTo, responseToWrite } from "./result-parts.ts";

const header = { revision: 7 };

/** The number of pieces of an answer with keys of this size, and the keys in it. */
async function answerOf(
  valueBytes: number,
  count = 1_000,
): Promise<{ readonly pieces: number; readonly keys: unknown }> {
  const value = "v".repeat(valueBytes);
  const kvs = Array.from({ length: count }, (_, at) => {
    return { key: `key ${at}`, value, createRevision: 2, modRevision: at + 2, version: 1, lease: "0" };
  });
  const result = { type: "range", kvs, more: false, count } satisfies OpResult;
  const response = await responseTo(result, header, () => rangeResponse(result, header), inOwnTurns);
  if (!(response instanceof Encoded) || !Array.isArray(response.answer)) return { pieces: 0, keys: null };
  const { answer } = response;
  const read = loadDefinition().KV["Range"]?.responseDeserialize(Buffer.concat(answer));
  return { pieces: answer.length, keys: read };
}

test("a large answer is one block of memory, so that the system gets it back", async () => {
  const last = { key: Buffer.from("key 999"), mod_revision: "1001" };
  const keys = { header: { revision: "7" }, kvs: { length: 1_000, 999: last }, count: "1000" };
  expect(await answerOf(100)).toMatchObject({ pieces: 3, keys });
  expect(await answerOf(40_000)).toMatchObject({ pieces: 1, keys });
});

test("a few large values are encoded in pieces too", async () => {
  expect(await answerOf(300_000, 3)).toMatchObject({ pieces: 0 });
  expect(await answerOf(300_000, 10)).toMatchObject({ pieces: 11, keys: { kvs: { length: 10 } } });
});

test("further results are held while a long one of a write is encoded, but not for a short one", async () => {
  const events: string[] = [];
  const holdResults = () => (events.push("held"), () => void events.push("released"));
  const kv = { key: "k", value: "v", createRevision: 1, modRevision: 1, version: 1, lease: "0" };
  for (const deleted of [1, 1_000]) {
    const result = { type: "deleteRange", deleted, prevKvs: Array(deleted).fill(kv) } as const;
    const response = responseToWrite({ holdResults }, result, header, () => "short");
    events.push("begun");
    await response;
  }
  expect(events).toEqual(["begun", "held", "begun", "released"]);
});
