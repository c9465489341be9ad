/**
 * The forms in which the chunks of a snapshot travel between members. A page is sent as its encoded entries, a byte string, which
 * the other member checks and stores as they are. Members of earlier versions send and receive the entries themselves.
 */

import { InvariantViolation, sizeOf } from "@quorate/core";
import type { Plain } from "@quorate/core";
import { CodecError, decode } from "../codec.ts";
import { encodedEntriesOf, Page, ReceivedRuns } from "../pages/page.ts";
import type { PlainPage } from "../pages/page.ts";
import { headOf } from "./encoded-leaf.ts";
import { contentOf, pageOf } from "./snapshot.ts";

/**
 * A chunk as it is sent. `isEncoded` is false for a member that does not read encoded pages. The bytes of a page are only valid until
 * another one is read, so a message with two pages would need copies.
 */
export function sentChunk(chunk: Plain, isEncoded: boolean): Plain {
  return isEncoded && chunk instanceof Page ? encodedEntriesOf(chunk) : contentOf(chunk);
}

/**
 * A received chunk, in either form, as a chunk of a snapshot.
 *
 * @throws InvariantViolation if it can't belong to a store
 */
export function receivedChunk(chunk: Plain): Plain {
  if (!(chunk instanceof Uint8Array)) return pageOf(chunk);
  const head = headOf(chunk);
  if (head !== null) {
    const { firsts, count, bytes, isSeldomRead } = head;
    const page: PlainPage = Page.stored(firsts, count, bytes, new ReceivedRuns(chunk), isSeldomRead);
    return page;
  }
  const page = pageOf(decoded(chunk));
  if (page instanceof Page) return page;
  throw new InvariantViolation("a byte string in a snapshot should contain the entries of a page, but contains others");
}

/** The approximate size of a chunk of a snapshot. */
export function bytesOfChunk(chunk: Plain): number {
  return chunk instanceof Page ? chunk.bytes : sizeOf(chunk);
}

function decoded(bytes: Uint8Array): Plain {
  try {
    return decode(bytes);
  } catch (error) {
    if (!(error instanceof CodecError)) throw error;
    throw new InvariantViolation(`a page of a snapshot can't be decoded: ${error.message}`);
  }
}
