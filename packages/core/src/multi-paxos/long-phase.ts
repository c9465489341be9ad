/**
 * A phase 1 that takes many round trips, since promises come in parts. Each new ballot begins with the first part again, so if election
 * timers went on firing, none would ever end. While parts arrive, the candidate is therefore treated like a leader: all wait for
 * `silence`, and agree to no poll.
 */

import { NUMBER_MAX } from "../leader-log/index.ts";
import { acceptorsOf } from "./config.ts";
import { andThen, send, setTimer } from "./effects.ts";
import type { PromiseMessage } from "./messages.ts";
import { changeRole } from "./roles.ts";
import type { Config, MultiPaxosState, MultiPaxosStep, Preparing, Slot } from "./types.ts";

/** A `prepare` for the slots after this one asks for nothing, and says that a part has arrived. Earlier versions send an empty answer. */
export const GOES_ON: Slot = NUMBER_MAX;

/** Gives the candidate time for the next part, after this one. */
export function awaitPart(config: Config, state: MultiPaxosState, part: PromiseMessage): MultiPaxosStep {
  const { role } = state.volatile;
  return role.type === "preparing" && isWorthWaiting(role, part)
    ? andThen(changeRole(config, state, { ...role, awaitsParts: true }), (next) => tellAcceptors(config, next))
    : { state, effects: [setTimer("election")] };
}

/** Not for a single further part. Nor while the candidate fetches slots that another node knows as chosen: that one can lead sooner. */
function isWorthWaiting({ awaitsParts, promises }: Preparing, { after, entries, last }: PromiseMessage): boolean {
  const reached = after + entries.length;
  return awaitsParts ?? (last - reached > entries.length && promises.every(({ chosen }) => chosen <= reached));
}

function tellAcceptors(config: Config, state: MultiPaxosState): MultiPaxosStep {
  const effects = acceptorsOf(config).map((node) => send(config, state, node, { type: "prepare", after: GOES_ON }));
  return { state, effects };
}
