/** Linearizable reads: a read includes everything that any node had delivered when it was requested. */

import { encode } from "@quorate/checker";
import type { Observer } from "@quorate/checker";
import type { Signature, TotalOrder } from "@quorate/core";
import type { ReportLoss } from "@quorate/core/equivalence";

export type ReadHistory = {
  /** The highest index that any node has delivered. */
  readonly delivered: number;
  /** The same at the time of each read's request, by the read's id. */
  readonly asked: { readonly [id: string]: number };
  /** The reads that were answered, with the index that the answer includes. */
  readonly answered: { readonly [id: string]: number };
};

export function readObserver<S extends Signature & TotalOrder<ReportLoss>>(): Observer<S, ReadHistory> {
  return {
    initial: { delivered: 0, asked: {}, answered: {} },
    observe(history, event) {
      if (event.type === "crash") return history;
      let next = history;
      if (event.type === "input" && event.input.type === "request" && event.input.request.type === "read") {
        next = { ...next, asked: { ...next.asked, [encode(event.input.request.id)]: next.delivered } };
      }
      for (const effect of event.effects) {
        if (effect.type !== "output") continue;
        const { output } = effect;
        if (output.type === "deliver") next = { ...next, delivered: Math.max(next.delivered, output.index) };
        if (output.type !== "readable") continue;
        next = { ...next, answered: { ...next.answered, [encode(output.id)]: output.index } };
      }
      return next;
    },
  };
}

export function linearizableReads({ history }: { readonly history: { readonly reads: ReadHistory } }): boolean {
  const { asked, answered } = history.reads;
  return Object.entries(answered).every(([id, index]) => index >= (asked[id] ?? 0));
}
