/** Linearizable reads: a read includes everything that any node had delivered when it was requested. */

import { encode } from "@quorate/checker";
import type { Observer } from "@quorate/checker";
import { isTotalOrderOutput } from "@quorate/core";
import type { Plain, Signature, State, Tagged } from "@quorate/core";

export type ReadHistory = {
  /** The highest index that any node has delivered. */
  readonly delivered: number;
  /** The same at the time of each read's request, by the read's id. */
  readonly asked: { readonly [id: string]: number };
  /** The reads that were answered, with the index that the answer includes. */
  readonly answered: { readonly [id: string]: number };
};

const NOTHING: ReadHistory = { delivered: 0, asked: {}, answered: {} };

/**
 * Observes reads and deliveries; nothing if there are no reads, since that would only add states.
 *
 * @param view tells how far a node has delivered. An answer includes no more than that, whatever index it names
 */
export function readObserver<S extends Signature>(
  reads: number,
  view?: { commitIndex(state: State<S>): number },
): Observer<S, ReadHistory> {
  return {
    initial: NOTHING,
    observe(history, event) {
      if (reads === 0 || event.type === "crash") return history;
      const id = event.type === "input" && event.input.type === "request" ? readIn(event.input.request) : undefined;
      let next = history;
      if (id !== undefined) next = { ...next, asked: { ...next.asked, [encode(id)]: next.delivered } };
      for (const effect of event.effects) {
        if (effect.type !== "output" || !isTotalOrderOutput(effect.output)) continue;
        const { output } = effect;
        if (output.type === "deliver") next = { ...next, delivered: Math.max(next.delivered, output.index) };
        if (output.type !== "readable") continue;
        const included = Math.min(output.index, view?.commitIndex(event.state) ?? Infinity);
        next = { ...next, answered: { ...next.answered, [encode(output.id)]: included } };
      }
      return next;
    },
  };
}

/** The id of a read; undefined for other requests. In this interface, the type identifies a read. */
function readIn(request: Tagged): Plain | undefined {
  return request.type === "read" && "id" in request ? request.id : undefined;
}

export function linearizableReads({ history }: { readonly history: { readonly reads: ReadHistory } }): boolean {
  const { asked, answered } = history.reads;
  return Object.entries(answered).every(([id, index]) => index >= (asked[id] ?? 0));
}
