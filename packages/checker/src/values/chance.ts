/** A function that compares or scales a random number tells these two apart. A greater one would be rounded up in a sum with an index. */
const EXTREMES = [0, 1 - 2 ** -24] as const;

/** Whether the last call with other chance has drawn a number. */
let isDrawn = false;

/** The true `Math.random` while another one stands in its place. */
let replaced: (() => number) | null = null;

/** The same, also afterwards, since a function may have kept the one that stood in. */
let trueRandom = Math.random;

/** The first number that the running call gets. */
let firstDraw = 0;

/**
 * Calls a function with 0 as its random number and, if it draws that and `isAsBefore`, again with nearly 1. Two calls that
 * toss a coin would often agree, and the function would seem pure. Returns the last result.
 */
export function withOtherChance<T>(call: () => T, isAsBefore: (result: T) => boolean): T {
  // A function may call another one that is called twice.
  if (replaced !== null) return call();
  const result = withFirstDraw(EXTREMES[0], call);
  return isDrawn && isAsBefore(result) ? withFirstDraw(EXTREMES[1], call) : result;
}

export function hasDrawn(): boolean {
  return isDrawn;
}

/** Ends a call with other chance. Where V8 has stopped the call, no `finally` ran in it. */
export function restoreRandom(): void {
  if (replaced !== null) Math.random = replaced;
  replaced = null;
}

/** Stands in for `Math.random`. Later draws are true ones, since a function may draw until it gets what it needs. */
function draw(): number {
  if (replaced === null) return trueRandom();
  const isFirst = !isDrawn;
  isDrawn = true;
  return isFirst ? firstDraw : trueRandom();
}

function withFirstDraw<T>(first: number, call: () => T): T {
  replaced = Math.random;
  if (replaced !== draw) trueRandom = replaced;
  firstDraw = first;
  isDrawn = false;
  Math.random = draw;
  try {
    return call();
  } finally {
    restoreRandom();
  }
}
