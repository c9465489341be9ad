/**
 * Copies the words from `begin` to before `end` to another place, which must not overlap with them.
 *
 * V8 checks both arrays again in each round of a loop, so this copies four words in a round. The last four may repeat some. For the
 * length of a state, that takes half as long as a simple loop, or as `set` with `subarray`.
 */
export function copyWords(source: Int32Array, begin: number, end: number, target: Int32Array, to: number): void {
  const last = (end - 4) | 0;
  const offset = (to - begin) | 0;
  if (last < begin) {
    for (let from = begin; from < end; from++) target[(from + offset) | 0] = source[from] as number;
    return;
  }
  for (let next = begin; next < end; next = (next + 4) | 0) {
    const from = Math.min(next, last);
    const into = (from + offset) | 0;
    target[into] = source[from] as number;
    target[(into + 1) | 0] = source[(from + 1) | 0] as number;
    target[(into + 2) | 0] = source[(from + 2) | 0] as number;
    target[(into + 3) | 0] = source[(from + 3) | 0] as number;
  }
}
