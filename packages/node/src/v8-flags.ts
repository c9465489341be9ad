/** V8's settings that a member changes while it runs. */

import { setFlagsFromString } from "node:v8";

/** The settings that do not have their usual values. */
const changed = new Map<string, { readonly flag: string; readonly usual: string }>();

/** Whether Node's command line or `NODE_OPTIONS` has a setting with such a name. */
export function isSetByUser(name: RegExp): boolean {
  return [process.env["NODE_OPTIONS"] ?? "", ...process.execArgv].some((word) => name.test(word));
}

/** Changes a setting. `flag` and `usual` are words of Node's command line, such as `--heap-growing-percent=50`. */
export function setFlag(flag: string, usual: string): void {
  setFlagsFromString(flag);
  if (flag === usual) changed.delete(usual);
  else changed.set(usual, { flag, usual });
}

/**
 * Calls `action` with the usual settings. V8 stores them with compiled code, and does not use that code in a process that has
 * others when it starts.
 */
export function withUsualFlags<T>(action: () => T): T {
  for (const { usual } of changed.values()) setFlagsFromString(usual);
  try {
    return action();
  } finally {
    for (const { flag } of changed.values()) setFlagsFromString(flag);
  }
}
