/** Watch responses as bytes. */

import { encoder } from "../codec.ts";
import type { Encode } from "../codec.ts";
import { integerBytes, writeInteger } from "../key-values.ts";
import type { ResponseHeader, WatchResponse } from "../messages.ts";
import { messageOf } from "../transport/transport.ts";
import type { Message } from "../transport/transport.ts";
import { listsOf } from "./batch.ts";
import { watchIdField } from "./watch-id.ts";
import type { WatchId } from "./watch-id.ts";

export const encodeWatchResponse: Encode<WatchResponse> = encoder<WatchResponse>("etcdserverpb.WatchResponse");

const WATCH_ID_TAG = 2 << 3;
/** The field that says that more of the same answer follows. */
const FRAGMENT = Uint8Array.of(7 << 3, 1);

/** Makes the responses with events, for one member. Thousands in a row have the same header, which is encoded once. */
export class EventResponses {
  #last: { readonly header: ResponseHeader; readonly field: Uint8Array } | null = null;

  /** One response, or with `fragmentBytes` as many as needed to keep each below that, if possible. */
  of(
    header: ResponseHeader,
    id: WatchId,
    events: readonly Uint8Array[],
    fragmentBytes: number | null,
  ): readonly Message[] {
    const head = [this.#headerField(header), idField(id)];
    if (fragmentBytes === null) return [messageOf(head.concat(events))];
    const lists = listsOf(events, fragmentBytes);
    return lists.map((list, at) => messageOf(head.concat(at < lists.length - 1 ? [FRAGMENT] : [], list)));
  }

  #headerField(header: ResponseHeader): Uint8Array {
    if (this.#last?.header.revision !== header.revision || this.#last.header.raftTerm !== header.raftTerm) {
      this.#last = { header, field: encodeWatchResponse({ header }) };
    }
    return this.#last.field;
  }
}

function idField(id: WatchId): Uint8Array {
  if (typeof id !== "number" || id < 0) return encodeWatchResponse({ watchId: watchIdField(id) });
  const field = new Uint8Array(1 + integerBytes(id));
  field[0] = WATCH_ID_TAG;
  writeInteger(field, 1, id);
  return field;
}
