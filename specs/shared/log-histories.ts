/** The histories of protocols in which a leader keeps a log: who has led, and what was committed. */

import { encode, isEqual, observerOf } from "@quorate/checker";
import type { Observer } from "@quorate/checker";
import type { NodeId, Plain, Signature } from "@quorate/core";
import { entriesOf } from "./log-view.ts";
import type { LogView } from "./log-view.ts";

/** Without duplicates, ordered by term, then by name. */
export type Leaders = readonly { readonly term: number; readonly node: NodeId }[];

/** Observes the leaders of all terms. */
export function leadersObserver<S extends Signature, E extends Plain>(view: LogView<S, E>): Observer<S, Leaders> {
  return observerOf<S, Leaders, Leaders[number] | null>({
    initial: [],
    read(event) {
      if (event.type === "crash" || !view.isLeader(event.state)) return null;
      return { term: view.term(event.state.durable), node: event.node };
    },
    add(history, leader) {
      if (leader === null || history.some(({ term, node }) => term === leader.term && node === leader.node))
        return history;
      return [...history, leader].sort((a, b) => a.term - b.term || (a.node < b.node ? -1 : 1));
    },
  });
}

/** An entry that a node has considered committed. `term` is the lowest term of such nodes at that time. */
export type Commitment<E extends Plain> = { readonly index: number; readonly entry: E; readonly term: number };

/**
 * Ordered by index. Without errors there is one entry for each index. Since the lowest term is kept, not the first, the history
 * does not depend on which node committed first.
 */
export type Commitments<E extends Plain> = readonly Commitment<E>[];

/**
 * Observes commit indexes.
 *
 * @param committed the entries committed before the start
 */
export function commitmentsObserver<S extends Signature, E extends Plain>(
  view: LogView<S, E>,
  committed: Commitments<E> = [],
): Observer<S, Commitments<E>> {
  return observerOf<S, Commitments<E>, Commitments<E>>({
    initial: committed,
    read(event) {
      if (event.type === "crash") return [];
      const { durable } = event.state;
      const known = entriesOf(view.log(durable)).filter(({ index }) => index <= view.commitIndex(event.state));
      return known.map(({ index, entry }) => ({ index, entry, term: view.term(durable) }));
    },
    add: (history, found) => found.reduce<Commitments<E>>(withCommitment, history),
  });
}

function withCommitment<E extends Plain>(history: Commitments<E>, added: Commitment<E>): Commitments<E> {
  const known = history.find(({ index, entry }) => index === added.index && isEqual(entry, added.entry));
  if (known !== undefined && known.term <= added.term) return history;
  const others = history.filter((commitment) => commitment !== known);
  return [...others, added].sort((a, b) => a.index - b.index || (encode(a.entry) < encode(b.entry) ? -1 : 1));
}
