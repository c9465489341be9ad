import { TXN_NESTING_MAX } from "../store/commands.ts";

/**
 * The maximum nesting of messages. A nested transaction takes two levels, and a response's header two more. The limit leaves
 * room for every response that the store can give, and for rejecting transactions that are slightly too deep with a clear
 * error.
 */
export const NESTING_MAX: number = 4 * TXN_NESTING_MAX;

type Limited = { recursionLimit: number };

/** Raises the limits of one copy of protobufjs. */
export function allowNesting({ util, Reader }: { readonly util: Limited; readonly Reader: Limited }): void {
  util.recursionLimit = NESTING_MAX;
  Reader.recursionLimit = NESTING_MAX;
}
