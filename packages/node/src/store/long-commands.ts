/** Commands that may affect many keys. Their results can be computed in slices before they are applied. */

import { onLeaseExpire, onLeaseRevoke } from "./leases.ts";
import { whole } from "./slices.ts";
import type { Slices } from "./slices.ts";
import type { Applied, StoreState } from "./state.ts";
import { mayWrite, onDeleteRange, onTxn } from "./txn.ts";
import type { WorkLimits } from "./txn.ts";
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

/** A result computed in advance, with the state and the command for which it is valid. */
type Known = { readonly before: StoreState; readonly command: LongCommand; readonly applied: Applied };

const known = new WeakMap<StoreState | LongCommand, Known>();

/**
 * What keeps a result in memory until it is used. That of a change may never be, as when a session repeats it, and the command stays in
 * the log. So the state keeps only the last one. Reads are not in the log, and several may be prepared at a time.
 */
function ownerOf(state: StoreState, command: LongCommand): StoreState | LongCommand {
  return command.type === "txn" && !mayWrite(command) ? command : state;
}

/**
 * Computes the result of a command, with pauses in which the caller can do other work. `storeMachine.apply` then uses it for
 * the same command and state.
 */
export function* workOut(state: StoreState, command: StoreCommand, limits?: WorkLimits): Slices<void> {
  if (!isLong(command)) return;
  const applied = yield* slicesOf(state, command, limits);
  known.set(ownerOf(state, command), { before: state, command, applied });
}

/** The result of a command, whether it was computed in advance or not. */
export function worked(state: StoreState, command: LongCommand): Applied {
  const owner = ownerOf(state, command);
  const found = known.get(owner);
  known.delete(owner);
  return found?.before === state && found.command === command ? found.applied : whole(slicesOf(state, command));
}

function slicesOf(state: StoreState, command: LongCommand, limits: WorkLimits = {}): Slices<Applied> {
  switch (command.type) {
    case "deleteRange":
      return onDeleteRange(state, command, limits);
    case "txn":
      return onTxn(state, command, limits);
    case "leaseRevoke":
      return onLeaseRevoke(state, command, limits.onStep);
    case "leaseExpire":
      return onLeaseExpire(state, command, limits.onStep);
  }
}
