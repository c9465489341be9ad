import { copyWords } from "../engine/copy-words.ts";
import type { Cursor } from "../engine/frontier.ts";
import type { Sink } from "../engine/system.ts";
import { ADDED_AT, END, REMOVED_AT, SLOTS } from "./change-words.ts";
import type { Changes } from "./change-words.ts";

/**
 * Writes a state with a change as the next successor, and returns its length.
 *
 * @param bagAt where the elements of its sets begin
 * @param change its place in `changes`
 */
export function writeChanged(sink: Sink, from: Cursor, bagAt: number, changes: Changes, change: number): number {
  const { words, at, length } = from;
  const addedAt = changes[change + ADDED_AT] as number;
  const removedAt = changes[change + REMOVED_AT] as number;
  const changeEnd = changes[change + END] as number;
  sink.reserve(length + removedAt - addedAt);
  const next = sink.words;
  const to = sink.at;
  const keepsBag = addedAt === changeEnd;
  copyWords(words, at, at + (keepsBag ? length : bagAt), next, to);
  for (let slot = change + SLOTS; slot < addedAt; slot += 2) {
    next[to + (changes[slot] as number)] = changes[slot + 1] as number;
  }
  if (keepsBag) return length;

  // Keeps the elements in ascending order: the old ones without the removed, merged with the added.
  let end = to + bagAt;
  let added = addedAt;
  let removed = removedAt;
  for (let index = at + bagAt; index < at + length; index++) {
    const element = words[index] as number;
    for (; added < removedAt && (changes[added] as number) <= element; added++) {
      if (changes[added] !== element) next[end++] = changes[added] as number;
    }
    while (removed < changeEnd && (changes[removed] as number) < element) removed++;
    if (removed === changeEnd || changes[removed] !== element) next[end++] = element;
  }
  for (; added < removedAt; added++) next[end++] = changes[added] as number;
  return end - to;
}
