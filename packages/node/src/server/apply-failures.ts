/**
 * A faulty command must not end a member. The order never loses a command, so a member that failed on it would fail again at
 * each start, and so would all others.
 *
 * A command's effect depends only on the store and the command, and so does an error in the code that applies it. So all
 * members fail alike, have the same store afterwards, and answer with an error. Other errors, such as those of disk or memory,
 * belong to a single member. They still end it, since the others have applied the command.
 */

import type { StateMachine } from "@quorate/core";
import { StorageError } from "../storage/index.ts";
import { revisionOf } from "../store/index.ts";
import type { ClientCommand } from "../store/types.ts";
import type { Once } from "./session-machine.ts";

/** `machine`, except that a command that can't be applied leaves the state unchanged and is reported to `onFailed`. */
export function withApplyFailures(
  machine: StateMachine<Once>,
  onFailed: (index: number, command: ClientCommand, error: Error) => void,
): StateMachine<Once> {
  return {
    ...machine,
    apply: (state, command, index) => {
      try {
        return machine.apply(state, command, index);
      } catch (error) {
        if (!(error instanceof Error) || isOfThisMember(error)) throw error;
        onFailed(index, command, error);
        const result = { ok: false, error: "applyFailed", revision: revisionOf(state.machine) } as const;
        return { state, result: { result, applied: null } };
      }
    },
  };
}

/** Node's codes for wrong arguments, which are the same at all members. */
const ARGUMENT_CODES: ReadonlySet<unknown> = new Set([
  "ERR_BUFFER_OUT_OF_BOUNDS",
  "ERR_INVALID_ARG_TYPE",
  "ERR_INVALID_ARG_VALUE",
  "ERR_OUT_OF_RANGE",
  "ERR_STRING_TOO_LONG",
]);

/** Errors of the system and of native modules have other codes; V8's error for missing memory has none. */
function isOfThisMember(error: Error): boolean {
  if (error instanceof StorageError || /allocation failed/i.test(error.message)) return true;
  return "code" in error && !ARGUMENT_CODES.has(error.code);
}
