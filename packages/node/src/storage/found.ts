/** Converts the content of a directory to the data that storage keeps in memory. */

import type { Plain } from "@quorate/core";
import { errorText } from "@quorate/core/words";
import type { PlainPage } from "../pages/page.ts";
import type { Contents } from "./contents.ts";
import { corrupt } from "./error.ts";
import { NOTHING_HELD } from "./difference.ts";
import type { Held } from "./difference.ts";
import type { Layout, Parts } from "./layout.ts";
import type { PageStore } from "./page-store.ts";
import { HEAD_KEY, seal } from "./record.ts";
import type { ChunksAndPages } from "./unused-records.ts";

export type Found = {
  readonly parts: Parts | null;
  readonly held: Held;
  readonly checkpoint: { readonly applied: number; readonly chunks: readonly Plain[] } | null;
  /** The numbers of chunks and pages that are in no list. */
  readonly unlisted: ChunksAndPages;
};

/** The highest number of any record, or 0. */
export function highestNumber(contents: Contents | null): number {
  if (contents === null) return 0;
  const { written, pages, unlistedChunks } = contents;
  let highest = written?.snapshot?.number ?? 0;
  for (const ids of [written?.chunks.keys() ?? [], unlistedChunks, pages.keys()])
    for (const id of ids) highest = Math.max(highest, id);
  return highest;
}

export function foundIn(contents: Contents | null, store: PageStore): Found {
  if (contents === null)
    return { parts: null, held: NOTHING_HELD, checkpoint: null, unlisted: { chunks: [], pages: [] } };
  const { written, pages } = contents;
  // What is in both lists is one object in memory, so that it is only removed when neither refers to it.
  const known = new Map<number, PlainPage>();
  if (written === null)
    return { parts: null, held: NOTHING_HELD, checkpoint: null, unlisted: unlistedIn(contents, known) };
  const { head, log, snapshot, checkpoint, chunks } = written;
  for (const [id, chunk] of chunks) store.foundChunk(id, chunk);
  const chunksOf = (ids: readonly number[]): readonly Plain[] =>
    ids.map((id): Plain => {
      const chunk = chunks.get(id);
      if (chunk !== undefined) return chunk;
      const page = known.get(id) ?? pageOf(id);
      known.set(id, page);
      return page;
    });
  const pageOf = (id: number): PlainPage => {
    const found = pages.get(id);
    if (found === undefined) throw new Error(`The list of a snapshot was not checked: ${id} is missing.`);
    return store.found(id, found);
  };
  const held =
    snapshot === null ? null : { head: snapshot.head, number: snapshot.number, chunks: chunksOf(snapshot.chunks) };
  const saved = checkpoint === null ? null : { applied: checkpoint.applied, chunks: chunksOf(checkpoint.chunks) };
  return {
    parts: {
      head: head.head,
      log: log.entries,
      snapshot: held === null ? null : { head: held.head, chunks: held.chunks },
    },
    held: { headBytes: seal(HEAD_KEY, head), log, snapshot: held },
    checkpoint: saved,
    unlisted: unlistedIn(contents, known),
  };
}

/** The chunks and pages in no list. `known` has the pages in lists. */
function unlistedIn({ pages, unlistedChunks }: Contents, known: ReadonlyMap<number, PlainPage>): ChunksAndPages {
  return { chunks: unlistedChunks, pages: [...pages.keys()].filter((id) => !known.has(id)) };
}

/**
 * The durable state, and what the disk has of it. Entries count as written if they are the same objects, and a layout may copy
 * those that it reads. So the log is that of the state: otherwise the first write would write the whole log again.
 *
 * @throws StorageError `corrupt`
 */
export function joinedIn<D>(
  directory: string,
  layout: Layout<D>,
  { parts, held }: Pick<Found, "parts" | "held">,
): { readonly durable: D | null; readonly held: Held } {
  if (parts === null) return { durable: null, held };
  const durable = joined(directory, layout, parts);
  return { durable, held: { ...held, log: { ...held.log, entries: layout.split(durable).log } } };
}

function joined<D>(directory: string, layout: Layout<D>, parts: Parts): D {
  try {
    return layout.join(parts);
  } catch (error) {
    throw corrupt(directory, `its records are not a state of ${layout.format}: ${errorText(error)}`, { cause: error });
  }
}
