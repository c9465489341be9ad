/** The time in which a virtual machine had work, but its host ran something else. Linux calls it steal time. */

import { readFileSync } from "node:fs";

/** Returns a function that tells the stolen time since this call, in per cent of the time of all processors. */
export function watchStolenTime(): () => number {
  const before = ticks();
  return () => {
    const after = ticks();
    return (100 * (after.stolen - before.stolen)) / Math.max(1, after.all - before.all);
  };
}

function ticks(): { readonly all: number; readonly stolen: number } {
  // The first line has the sums of all processors. The eighth is the stolen time, and later ones are parts of earlier ones.
  const sums = readFileSync("/proc/stat", "utf8").split(/\s+/, 9).slice(1).map(Number);
  return { all: sums.reduce((all, sum) => all + sum, 0), stolen: sums[7] ?? 0 };
}
