/** An update once for each way in which its action is possible, since TLC counts each. */
export function inWays<Update>(ways: number, update: Update): readonly Update[] {
  const updates: Update[] = [];
  // Actions call this often, and `Array.from` is much slower.
  while (updates.length < ways) updates.push(update);
  return updates;
}
