/**
 * The history of the acceptors' disks. It determines which values are chosen, as defined in the paper, and which promises were
 * broken. Learners are not involved.
 */

import { isEqual, observerOf } from "@quorate/checker";
import type { Observer } from "@quorate/checker";
import { compareBallots, isQuorum } from "@quorate/core";
import type { Ballot, NodeId, Paxos, Quorums, Value } from "@quorate/core";
import { byEncoding, isAmong } from "../../shared/consensus.ts";

/** A proposal, and the acceptors that have had it on disk as accepted. */
type Acceptance = { readonly ballot: Ballot; readonly value: Value; readonly acceptors: readonly NodeId[] };

export type AcceptorHistory = {
  /** Ordered by ballot. */
  readonly acceptances: readonly Acceptance[];
  /** The highest ballot that each acceptor has sent a promise for. */
  readonly promised: { readonly [acceptor: string]: Ballot };
  /** The acceptors that accepted a proposal below a promise that they had sent. */
  readonly breakers: readonly NodeId[];
};

/** Watches the acceptors. */
export const acceptorObserver: Observer<Paxos, AcceptorHistory> = observerOf({
  initial: { acceptances: [], promised: {}, breakers: [] },
  read: (event) => {
    const { node, disk } = event;
    // After a crash during a flush, no other event shows that write.
    const effects = event.type === "crash" ? [] : event.effects;
    const promises = effects.flatMap((effect) =>
      effect.type === "send" && effect.message.type === "promise" ? [effect.message.ballot] : [],
    );
    return disk.accepted === null && promises.length === 0 ? null : { node, accepted: disk.accepted, promises };
  },
  add: (before, found) => {
    if (found === null) return before;
    const { node, accepted, promises } = found;
    const history = accepted === null ? before : withAcceptance(before, node, accepted.ballot, accepted.value);
    return promises.reduce((so, ballot) => withPromise(so, node, ballot), history);
  },
});

/** The distinct values that a quorum has accepted at one ballot. */
export function chosenValues({ acceptances }: AcceptorHistory, phase2: Quorums): readonly Value[] {
  const chosen = acceptances.filter(({ acceptors }) => isQuorum(phase2, acceptors)).map(({ value }) => value);
  return chosen.filter((value, index) => !isAmong(chosen.slice(0, index), value));
}

function withPromise(history: AcceptorHistory, acceptor: NodeId, ballot: Ballot): AcceptorHistory {
  if (compareBallots(ballot, history.promised[acceptor] ?? null) <= 0) return history;
  return { ...history, promised: { ...history.promised, [acceptor]: ballot } };
}

function withAcceptance(history: AcceptorHistory, acceptor: NodeId, ballot: Ballot, value: Value): AcceptorHistory {
  const same = (other: Acceptance): boolean =>
    compareBallots(other.ballot, ballot) === 0 && isEqual(other.value, value);
  const known = history.acceptances.find(same);
  if (known?.acceptors.includes(acceptor) === true) return history;
  const acceptors = [...(known?.acceptors ?? []), acceptor].sort();
  const acceptances = [...history.acceptances.filter((other) => !same(other)), { ballot, value, acceptors }].sort(
    (a, b) => compareBallots(a.ballot, b.ballot) || byEncoding(a.value, b.value),
  );
  const breaks = compareBallots(ballot, history.promised[acceptor] ?? null) < 0;
  return { ...history, acceptances, breakers: breaks ? [...history.breakers, acceptor].sort() : history.breakers };
}
