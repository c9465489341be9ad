/** Watch responses as bytes. Each event is encoded once, however many watchers receive it. */

import { encoder } from "../codec.ts";
import type { Encode } from "../codec.ts";
import type { Int64 } from "../int64.ts";
import { encodeEvent } from "../key-values.ts";
import type { ResponseHeader, WatchResponse } from "../messages.ts";
import type { StoreEvent } from "../../store/types.ts";
import { bytesOfAnswer } from "../transport/transport.ts";
import type { Message } from "../transport/transport.ts";
import type { WatchId } from "./watch-id.ts";

export const encodeWatchResponse: Encode<WatchResponse> = encoder<WatchResponse>("etcdserverpb.WatchResponse");

/** An event, encoded as a field of a watch response. */
export class EncodedEvent {
  readonly #event: StoreEvent;
  #plain: Uint8Array | null = null;
  #withPrevKv: Uint8Array | null = null;

  constructor(event: StoreEvent) {
    this.#event = event;
  }

  field(prevKv: boolean): Uint8Array {
    if (prevKv && this.#event.prevKv !== null) return (this.#withPrevKv ??= encodeEvent(this.#event, true));
    return (this.#plain ??= encodeEvent(this.#event, false));
  }
}

type Joined = { readonly fields: readonly Uint8Array[]; readonly pieces: readonly Uint8Array[] };

/** Joins the fields of many events, since each of them takes memory of its own. Watchers with equal fields get the same pieces. */
export class Joiner {
  readonly #pieceBytes: number;
  /** By the first field. */
  readonly #known = new Map<Uint8Array | undefined, Joined[]>();

  /** @param pieceBytes the size of a piece, unless a single field has more */
  constructor(pieceBytes: number) {
    this.#pieceBytes = pieceBytes;
  }

  joined(fields: readonly Uint8Array[]): readonly Uint8Array[] {
    const alike = this.#known.get(fields[0]) ?? [];
    const known = alike.find((other) => areSame(fields, other.fields));
    if (known !== undefined) return known.pieces;
    const pieces = groupsOf(fields, this.#pieceBytes).map(whole);
    this.#known.set(fields[0], [...alike, { fields, pieces }]);
    return pieces;
  }
}

function whole(group: readonly Uint8Array[]): Uint8Array {
  const [only] = group;
  return group.length === 1 && only !== undefined ? only : Buffer.concat(group);
}

function areSame(some: readonly Uint8Array[], others: readonly Uint8Array[]): boolean {
  return some.length === others.length && some.every((field, at) => field === others[at]);
}

/** One revision's events for one watcher, in order. A field may have several of them. */
export type RevisionFields = {
  readonly revision: number;
  readonly fields: readonly Uint8Array[];
  readonly bytes: number;
};

/** Consecutive revisions for one response. */
export type Portion = {
  readonly first: number;
  readonly last: number;
  readonly fields: readonly Uint8Array[];
  readonly bytes: number;
};

/** Divides between revisions, so that a portion has at most `maxBytes` unless a single revision has more. */
export function portionsOf(revisions: readonly RevisionFields[], maxBytes: number): readonly Portion[] {
  const portions: Portion[] = [];
  let fields: Uint8Array[] = [];
  let first = 0;
  let last = 0;
  let bytes = 0;
  for (const revision of revisions) {
    if (fields.length > 0 && bytes + revision.bytes > maxBytes) {
      portions.push({ first, last, fields, bytes });
      fields = [];
      bytes = 0;
    }
    if (fields.length === 0) first = revision.revision;
    for (const field of revision.fields) fields.push(field);
    last = revision.revision;
    bytes += revision.bytes;
  }
  if (fields.length > 0) portions.push({ first, last, fields, bytes });
  return portions;
}

/** Caches the last response: streams that watch the same keys often have watchers with equal ids, which get equal bytes. */
export class LatestResponse {
  #revision = 0;
  #watchId: WatchId = 0;
  #fields: readonly Uint8Array[] = [];
  #bytes: Uint8Array | null = null;

  /** The cached response if it matches, else null. */
  find(revision: number, watchId: WatchId, fields: readonly Uint8Array[]): Uint8Array | null {
    if (this.#bytes === null || revision !== this.#revision || watchId !== this.#watchId) return null;
    return areSame(fields, this.#fields) ? this.#bytes : null;
  }

  keep(revision: number, watchId: WatchId, fields: readonly Uint8Array[], bytes: Uint8Array): void {
    this.#revision = revision;
    this.#watchId = watchId;
    this.#fields = fields;
    this.#bytes = bytes;
  }

  forget(): void {
    this.#fields = [];
    this.#bytes = null;
  }
}

/** Longer responses are sent in pieces, so that their events are in memory only once, for all watchers. */
const WHOLE_BYTES_MAX = 1024 * 1024;

/** The responses for a portion: one, or with `fragmentBytes` as many as needed to keep each below that, if possible. */
export function responsesOf(
  head: { readonly header: ResponseHeader; readonly watchId: number | Int64 },
  fields: readonly Uint8Array[],
  fragmentBytes: number | null,
): readonly Message[] {
  const groups = fragmentBytes === null ? [fields] : groupsOf(fields, fragmentBytes);
  return groups.map((group, index) => {
    const isLast = index === groups.length - 1;
    const pieces = [encodeWatchResponse(isLast ? head : { ...head, fragment: true })];
    for (const field of group) pieces.push(field);
    return bytesOfAnswer(pieces) > WHOLE_BYTES_MAX ? pieces : Buffer.concat(pieces);
  });
}

/** Divides fields into groups of at most `maxBytes`, unless a single field has more. */
function groupsOf(fields: readonly Uint8Array[], maxBytes: number): readonly (readonly Uint8Array[])[] {
  const groups: Uint8Array[][] = [];
  let group: Uint8Array[] = [];
  let bytes = 0;
  for (const field of fields) {
    if (group.length > 0 && bytes + field.length > maxBytes) {
      groups.push(group);
      group = [];
      bytes = 0;
    }
    group.push(field);
    bytes += field.length;
  }
  groups.push(group);
  return groups;
}
