import { copyWords } from "../engine/copy-words.ts";
import type { Cursor } from "../engine/frontier.ts";
import type { Sink } from "../engine/system.ts";
import type { Change } from "./updates.ts";

/** Writes a state with a change as the next successor, and returns its length. @param bagAt where the elements of its sets begin */
export function writeChanged(sink: Sink, from: Cursor, bagAt: number, { slots, ids, added, removed }: Change): number {
  const { words, at, length } = from;
  sink.reserve(length + added.length);
  const next = sink.words;
  const to = sink.at;
  const keepsBag = added.length === 0 && removed.length === 0;
  copyWords(words, at, at + (keepsBag ? length : bagAt), next, to);
  for (let index = 0; index < slots.length; index++) next[to + (slots[index] as number)] = ids[index] as number;
  if (keepsBag) return length;

  // Keeps the elements in ascending order: the old ones without the removed, merged with the added.
  let end = to + bagAt;
  let taken = 0;
  let dropped = 0;
  for (let index = at + bagAt; index < at + length; index++) {
    const element = words[index] as number;
    for (; taken < added.length && (added[taken] as number) <= element; taken++) {
      if (added[taken] !== element) next[end++] = added[taken] as number;
    }
    while (dropped < removed.length && (removed[dropped] as number) < element) dropped++;
    if (dropped === removed.length || removed[dropped] !== element) next[end++] = element;
  }
  for (; taken < added.length; taken++) next[end++] = added[taken] as number;
  return end - to;
}
