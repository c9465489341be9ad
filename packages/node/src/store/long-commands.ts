/** Commands that may affect many keys. Their results can be computed in slices before they are applied. */

import { onLeaseExpire, onLeaseRevoke } from "./leases.ts";
import type { OnStep } from "./leases.ts";
import { whole } from "./slices.ts";
import type { Slices } from "./slices.ts";
import type { Applied, StoreState } from "./state.ts";
import { onDeleteRange, onTxn } from "./txn.ts";
import type { StoreCommand } from "./types.ts";

type LongCommand = Extract<StoreCommand, { readonly type: "deleteRange" | "txn" | "leaseRevoke" | "leaseExpire" }>;

const LONG: { readonly [T in LongCommand["type"]]: true } = {
  deleteRange: true,
  txn: true,
  leaseRevoke: true,
  leaseExpire: true,
};

export function isLong(command: StoreCommand): command is LongCommand {
  return Object.hasOwn(LONG, command.type);
}

/** Results computed in advance, with the states for which they are valid. */
const known = new WeakMap<StoreCommand, { readonly before: StoreState; readonly applied: Applied }>();

/**
 * Computes the result of a command, with pauses in which the caller can do other work. `storeMachine.apply` then uses it for
 * the same command and state.
 */
export function* workOut(state: StoreState, command: StoreCommand, onStep?: OnStep): Slices<void> {
  if (isLong(command)) known.set(command, { before: state, applied: yield* slicesOf(state, command, onStep) });
}

/** The result of a command, whether it was computed in advance or not. */
export function worked(state: StoreState, command: LongCommand): Applied {
  const found = known.get(command);
  known.delete(command);
  return found?.before === state ? found.applied : whole(slicesOf(state, command));
}

function slicesOf(state: StoreState, command: LongCommand, onStep?: OnStep): Slices<Applied> {
  switch (command.type) {
    case "deleteRange":
      return onDeleteRange(state, command);
    case "txn":
      return onTxn(state, command);
    case "leaseRevoke":
      return onLeaseRevoke(state, command, onStep);
    case "leaseExpire":
      return onLeaseExpire(state, command, onStep);
  }
}
