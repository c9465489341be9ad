/** Snapshots on their way to another member: both forms of a page arrive as the same page, and damaged ones are refused. */

import { isDeepStrictEqual } from "node:util";
import { InvariantViolation } from "@quorate/core";
import type { Plain } from "@quorate/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { CodecError, decode, encode } from "../codec.ts";
import { Page } from "../pages/page.ts";
import { headOf } from "./encoded-leaf.ts";
import { contentOf, pageOf, receivedChunk, sentChunk, storeMachine } from "./index.ts";
import { commands } from "./testing/arbitraries.ts";
import { del, put } from "./testing/requests.ts";
import { after } from "./testing/run.ts";
import type { StoreCommand } from "./types.ts";

/** All fields of a page, and those that are private. */
function partsOf(chunk: Plain): unknown {
  if (!(chunk instanceof Page)) return chunk;
  const { firsts, count, bytes, runs, isSeldomRead } = chunk;
  return { firsts, count, bytes, runs, isSeldomRead };
}

function bytesOf(chunk: Plain): Uint8Array {
  return chunk instanceof Uint8Array ? chunk : new Uint8Array();
}

const LONG = "k".repeat(200);
const filled = after(
  { type: "leaseGrant", id: "7", ttl: 1 },
  ...Array.from({ length: 2_000 }, (_, at): StoreCommand => {
    const lease = at % 5 === 0 ? "7" : "0";
    return put(`${LONG.slice(at % 200)}${at % 1_500}`, "ÿ".repeat(at % 150), { lease });
  }),
  del("kkkk", "kkkkkkkkk"),
);
const chunks = storeMachine.toChunks(filled);

describe("the pages of a snapshot", () => {
  test.each([true, false])("arrive as they were sent (encoded: %s)", (isEncoded) => {
    const arrived = chunks.map((chunk) => receivedChunk(sentChunk(chunk, isEncoded)));
    expect(arrived.map(partsOf)).toEqual(chunks.map(partsOf));
    expect(storeMachine.fromChunks(arrived)).toEqual(filled);
  });

  test("are sent as bytes or as entries", () => {
    const [manifest, ...pages] = chunks;
    expect(sentChunk(manifest ?? null, true)).toBe(manifest);
    for (const page of pages) expect(encode(contentOf(page)).equals(bytesOf(sentChunk(page, true)))).toBe(true);
    expect(pages.map((page) => sentChunk(page, false))).toEqual(pages.map(contentOf));
  });

  test("of keys, versions and changes are checked without decoding them", () => {
    const { current, history, changes } = filled;
    const count = chunks.reduce<number>((sum, chunk) => {
      return sum + (chunk instanceof Page ? (headOf(encode(contentOf(chunk)))?.count ?? 0) : 0);
    }, 0);
    expect(count).toBe(current.count + history.count + changes.count);
  });

  test("of random stores are the same as well", async () => {
    await fc.assert(
      fc.property(fc.array(commands, { maxLength: 40 }), (some) => {
        const sent = storeMachine.toChunks(after(...some));
        expect(sent.map((chunk) => partsOf(receivedChunk(sentChunk(chunk, true))))).toEqual(sent.map(partsOf));
      }),
    );
  });
});

describe("invalid pages", () => {
  const small = storeMachine.toChunks(after(put("a", "1"), put("b", "2"), put("a", "3"), del("b"))).slice(1);
  const encoded = small.map((chunk) => encode(contentOf(chunk)));

  /** The page, or null if it is refused. */
  function pageFrom(read: () => Plain): unknown {
    try {
      const page = read();
      return page instanceof Page ? partsOf(page) : null;
    } catch (error) {
      if (error instanceof CodecError || error instanceof InvariantViolation) return null;
      throw error;
    }
  }

  test("are refused if they contain anything else", () => {
    const others = [encode(null), encode([["entry"]]), encode([]), new Uint8Array()];
    for (const bytes of others) expect(() => receivedChunk(bytes)).toThrow(InvariantViolation);
  });

  test("are refused exactly if their decoded entries are, whatever bit has changed, or where they end", () => {
    const differing: string[] = [];
    let [valid, invalid] = [0, 0];
    const compare = (changed: Uint8Array, what: string): void => {
      const expected = pageFrom(() => pageOf(decode(changed)));
      if (expected === null) invalid += 1;
      else valid += 1;
      if (
        !isDeepStrictEqual(
          pageFrom(() => receivedChunk(changed)),
          expected,
        )
      )
        differing.push(what);
    };
    for (const [page, bytes] of encoded.entries()) {
      for (const at of bytes.keys()) {
        compare(bytes.subarray(0, at), `page ${page} up to ${at}`);
        for (let bit = 1; bit < 0x100; bit *= 2) {
          const changed = Buffer.from(bytes);
          changed.writeUInt8(changed.readUInt8(at) ^ bit, at);
          compare(changed, `page ${page}, bit ${bit} at ${at}`);
        }
      }
    }
    expect(differing).toEqual([]);
    // Other values and revisions, for instance, are valid.
    expect([valid > 100, invalid > 1_000]).toEqual([true, true]);
  });
});
