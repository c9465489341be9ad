/** The messages that a node has received and not delivered: R_delivered without A_delivered in the paper. */

import type { NodeId } from "../protocol.ts";
import { countWithin, sizeOf } from "../plain/size.ts";
import { lastDelivered, withoutDelivered } from "./position.ts";
import type { Content, Messages, Position, Spread } from "./types.ts";

type Limits = { readonly messagesPerRoundMax: number; readonly bytesPerRoundMax: number | null };

/**
 * `undelivered` with `added`. Messages that were lost on the way leave a gap, and nothing after a gap is accepted: the sender
 * repeats all of its messages, and each node delivers them in the order of their numbers.
 */
export function withMessages(
  undelivered: readonly Messages[],
  position: Position,
  added: Messages,
): readonly Messages[] {
  const fresh = withoutDelivered(position, added);
  if (fresh === null) return undelivered;
  const { from, life, first, contents } = fresh;
  const known = undelivered.find((messages) => messages.from === from);
  if (known !== undefined && known.life > life) return undelivered;
  const earlier = known?.life === life ? known : null;
  const next = numberAfter(undelivered, position, from, life);
  const more = contents.slice(next - first);
  if (first > next || more.length === 0) return undelivered;
  const joined = earlier === null ? { from, life, first: next, contents: more } : joinedWith(earlier, more);
  const others = undelivered.filter((messages) => messages.from !== from);
  return [...others, joined].sort((a, b) => (a.from < b.from ? -1 : 1));
}

function joinedWith(earlier: Messages, more: readonly Content[]): Messages {
  return { ...earlier, contents: [...earlier.contents, ...more] };
}

/** The number of the next message that `from` sends in `life`, as far as this node knows. */
export function numberAfter(undelivered: readonly Messages[], position: Position, from: NodeId, life: number): number {
  const known = undelivered.find((messages) => messages.from === from && messages.life === life);
  return known === undefined ? lastDelivered(position, from, life) + 1 : known.first + known.contents.length;
}

/** The part of `undelivered` that is still to be delivered after `position`. */
export function stillUndelivered(undelivered: readonly Messages[], position: Position): readonly Messages[] {
  return undelivered.flatMap((messages) => withoutDelivered(position, messages) ?? []);
}

/** The value to propose: the first undelivered messages of each node, so that no node has to wait for another's. */
export function proposalOf(limits: Limits, undelivered: readonly Messages[]): readonly Messages[] {
  return undelivered.map((messages) => ({ ...messages, contents: fitting(limits, messages.contents) }));
}

/** All of this node's `messages` for other nodes, in portions within the limits. */
export function spreadsOf(limits: Limits, messages: Messages): readonly Spread[] {
  const portions: Spread[] = [];
  const count = countWithin(limits.messagesPerRoundMax, limits.bytesPerRoundMax);
  let at = 0;
  while (at < messages.contents.length) {
    const contents = fitting(limits, messages.contents.slice(at, at + count));
    portions.push({ type: "messages", life: messages.life, first: messages.first + at, contents });
    at += contents.length;
  }
  return portions;
}

/** The first of `items` within the limits, at least one. */
export function fitting<T extends Content | { readonly content: Content }>(
  { messagesPerRoundMax, bytesPerRoundMax }: Limits,
  items: readonly T[],
): readonly T[] {
  const first = items.slice(0, countWithin(messagesPerRoundMax, bytesPerRoundMax));
  if (bytesPerRoundMax === null || first.length <= 1) return first;
  let bytes = 0;
  const end = first.findIndex((item) => (bytes += sizeOf(item)) > bytesPerRoundMax);
  return end === -1 ? first : first.slice(0, Math.max(1, end));
}
