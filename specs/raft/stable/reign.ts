/** How long the last leader has led. */

import { observerOf } from "@quorate/checker";
import type { Observer } from "@quorate/checker";
import { leaderOf } from "@quorate/core";
import type { Raft, Term } from "@quorate/core";

/** The highest term with a leader, and how many times this leader's heartbeat timer has fired, up to a limit. */
export type Reign = { readonly term: Term; readonly heartbeats: number };

export function reignObserver(heartbeatsMax: number): Observer<Raft, Reign> {
  return observerOf<Raft, Reign, { readonly term: Term; readonly isHeartbeat: boolean } | null>({
    initial: { term: 0, heartbeats: 0 },
    read(event) {
      if (event.type === "crash" || leaderOf(event.state) === null) return null;
      const isHeartbeat = event.type === "input" && event.input.type === "timeout" && event.input.timer === "heartbeat";
      return { term: event.state.durable.term, isHeartbeat };
    },
    add(reign, stepOfLeader) {
      if (stepOfLeader === null) return reign;
      const { term, isHeartbeat } = stepOfLeader;
      if (term > reign.term) return { term, heartbeats: 0 };
      if (term < reign.term || !isHeartbeat) return reign;
      return { term, heartbeats: Math.min(heartbeatsMax, reign.heartbeats + 1) };
    },
  });
}
