/** The encoded events for one group of watchers, and how they are divided into responses. */

/** One or more events of a revision, as fields of a watch response. */
export type Piece = { readonly revision: number; readonly bytes: Uint8Array };

/** Revisions are combined into one response up to this size. */
export const RESPONSE_BYTES_MAX: number = 1024 * 1024;

/** Up to this size, copying an event costs less than sending it as a piece of its own. Joined events are longer. */
const SHORT_BYTES = 512;

export class Batch {
  bytes = 0;
  /** The revision of its last event. */
  last = 0;
  /** The first revision with events that it had no room for, or null. */
  rest: number | null = null;
  /** The number of events of the last revision that are not joined. */
  unjoined = 0;
  readonly #pieces: Piece[] = [];
  readonly #pieceBytes: number;
  /** The last result of `portionsFrom`. Nearly all watchers of a group begin at the same piece. */
  #divided: { readonly start: number; readonly portions: readonly Portion[] } | null = null;

  /** @param pieceBytes the size of joined events */
  constructor(pieceBytes: number) {
    this.#pieceBytes = pieceBytes;
  }

  add(event: Piece): void {
    if (event.revision !== this.last) this.unjoined = 0;
    this.#pieces.push(event);
    this.bytes += event.bytes.length;
    this.last = event.revision;
    this.unjoined += 1;
  }

  join(joiner: Joiner): void {
    const events = this.#pieces.splice(this.#pieces.length - this.unjoined);
    for (const piece of joiner.joined(events)) this.#pieces.push(piece);
    this.unjoined = 0;
  }

  /** The events from a revision on, divided between revisions. Call it when the batch is complete. */
  portionsFrom(revision: number): readonly Portion[] {
    if (revision > this.last) return [];
    const start = this.#pieces.findIndex((piece) => piece.revision >= revision);
    if (this.#divided?.start !== start) {
      const portions = divided(this.#pieces.slice(start)).map((pieces) => new Portion(pieces, this.#pieceBytes));
      this.#divided = { start, portions };
    }
    return this.#divided.portions;
  }
}

/** Consecutive revisions for one response. */
export class Portion {
  readonly first: number;
  readonly last: number;
  readonly bytes: number;
  readonly #pieces: readonly Piece[];
  readonly #pieceBytes: number;
  #fields: readonly Uint8Array[] | null = null;

  constructor(pieces: readonly Piece[], pieceBytes: number) {
    this.first = pieces[0]?.revision ?? 0;
    this.last = pieces.at(-1)?.revision ?? 0;
    this.bytes = pieces.reduce((sum, { bytes }) => sum + bytes.length, 0);
    this.#pieces = pieces;
    this.#pieceBytes = pieceBytes;
  }

  /** Its events in few parts. Only short ones are copied for that: the others are in memory once for all groups. */
  get fields(): readonly Uint8Array[] {
    return (this.#fields ??= withShortOnesJoined(this.#pieces, this.#pieceBytes));
  }
}

function withShortOnesJoined(pieces: readonly Piece[], pieceBytes: number): readonly Uint8Array[] {
  const runs: Uint8Array[][] = [];
  let isAfterShort = false;
  for (const { bytes } of pieces) {
    const isShort = bytes.length <= SHORT_BYTES;
    if (isShort && isAfterShort) runs.at(-1)?.push(bytes);
    else runs.push([bytes]);
    isAfterShort = isShort;
  }
  return runs.flatMap((run) => listsOf(run, pieceBytes).map(whole));
}

/** Divides between revisions, so that a list fits into a response unless a single revision is too long. */
function divided(pieces: readonly Piece[]): readonly (readonly Piece[])[] {
  const lists: (readonly Piece[])[] = [];
  let [start, revisionStart, bytes, revisionBytes] = [0, 0, 0, 0];
  for (const [at, piece] of pieces.entries()) {
    if (piece.revision !== pieces[revisionStart]?.revision) [revisionStart, revisionBytes] = [at, 0];
    bytes += piece.bytes.length;
    revisionBytes += piece.bytes.length;
    if (bytes <= RESPONSE_BYTES_MAX || revisionStart === start) continue;
    lists.push(pieces.slice(start, revisionStart));
    [start, bytes] = [revisionStart, revisionBytes];
  }
  lists.push(pieces.slice(start));
  return lists;
}

type Joined = { readonly events: readonly Piece[]; readonly pieces: readonly Piece[] };

/** Joins many events of a revision, since each of them takes memory of its own. Groups with equal events get the same pieces. */
export class Joiner {
  readonly #pieceBytes: number;
  /** By the first event. */
  readonly #known = new Map<Piece | undefined, Joined[]>();

  /** @param pieceBytes the size of a piece, unless a single event has more */
  constructor(pieceBytes: number) {
    this.#pieceBytes = pieceBytes;
  }

  joined(events: readonly Piece[]): readonly Piece[] {
    const [first] = events;
    const alike = this.#known.get(first) ?? [];
    const known = alike.find((other) => areSame(events, other.events));
    if (known !== undefined) return known.pieces;
    const fields = events.map(({ bytes }) => bytes);
    const revision = first?.revision ?? 0;
    const pieces = listsOf(fields, this.#pieceBytes).map((list) => ({ revision, bytes: whole(list) }));
    this.#known.set(first, [...alike, { events, pieces }]);
    return pieces;
  }
}

function whole(fields: readonly Uint8Array[]): Uint8Array {
  const [only] = fields;
  return fields.length === 1 && only !== undefined ? only : Buffer.concat(fields);
}

function areSame(some: readonly Piece[], others: readonly Piece[]): boolean {
  return some.length === others.length && some.every((piece, at) => piece === others[at]);
}

/** Divides fields into lists of at most `maxBytes`, unless a single field has more. */
export function listsOf(fields: readonly Uint8Array[], maxBytes: number): readonly (readonly Uint8Array[])[] {
  const lists: Uint8Array[][] = [];
  let list: Uint8Array[] = [];
  let bytes = 0;
  for (const field of fields) {
    if (list.length > 0 && bytes + field.length > maxBytes) {
      lists.push(list);
      list = [];
      bytes = 0;
    }
    list.push(field);
    bytes += field.length;
  }
  lists.push(list);
  return lists;
}
