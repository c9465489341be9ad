/** When and how V8 compiles a member's functions for speed. */

import { isSetByUser, setFlag } from "./v8-flags.ts";

/** The V8 of Node 20. Later ones decide in another way, and have no such setting. */
const HAS_BUDGET: boolean = process.versions.v8.startsWith("11.3.");
/** The size of the code that a function runs, loops included, before V8 next decides whether to compile it for speed. */
const BUDGET = "--interrupt-budget";
const USUAL = `${BUDGET}=67584`;
const START_BYTES = 500_000;
/**
 * Less than usual: much of a member's code runs only once for a whole batch of requests, and V8 would still be compiling it after
 * ten seconds of full load.
 */
const SERVING_BYTES = 30_000;
/**
 * How much code of other functions V8 copies into one. With less it compiles faster, and a member runs no slower. This setting may
 * change while V8 compiles, unlike `--max-inlined-bytecode-size`, which would end the process.
 */
const INLINED = "--max-inlined-bytecode-size-cumulative";
const INLINED_BYTES = { usual: 920, serving: 300 };

/**
 * Lets V8 compile few functions for speed, until `startCompilingLittle` has ended. By default this takes a fifth of a start's processor
 * time, in other threads, and most of these functions do little afterwards. A value that the user has set is left alone. Returns
 * whether the setting was changed.
 */
export function compileLittle(): boolean {
  if (!HAS_BUDGET || isSetByUser(/interrupt[-_]budget/)) return false;
  setFlag(`${BUDGET}=${START_BYTES}`, USUAL);
  return true;
}

/** Runs a member's start with `compileLittle`. From its end on, V8 compiles functions early, and with less effort. */
export async function startCompilingLittle<T>(start: () => Promise<T>): Promise<T> {
  const setsBudget = compileLittle();
  try {
    return await start();
  } finally {
    if (setsBudget) setFlag(`${BUDGET}=${SERVING_BYTES}`, USUAL);
    if (HAS_BUDGET && !isSetByUser(/size[-_]cumulative/))
      setFlag(`${INLINED}=${INLINED_BYTES.serving}`, `${INLINED}=${INLINED_BYTES.usual}`);
  }
}
