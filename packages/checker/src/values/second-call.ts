/** The second call of a function, which has to give the same result although the time and chance differ. */

import { hasDrawn, restoreRandom, withOtherChance } from "./chance.ts";
import { atAnotherTime, hasReadTime, restoreClocks } from "./clock.ts";

export function callAgain<T>(call: () => T, isAsBefore: (result: T) => boolean): T {
  return atAnotherTime(() => withOtherChance(call, isAsBefore));
}

/** Ends a second call that V8 has stopped. */
export function restoreGlobals(): void {
  restoreClocks();
  restoreRandom();
}

/** Why two calls with equal input differ, as far as the second one has shown. */
export function differenceText(): string {
  const cause = hasDrawn() ? ", since it calls Math.random" : hasReadTime() ? ", since it reads the time" : "";
  return `two calls with equal input differ${cause}`;
}
