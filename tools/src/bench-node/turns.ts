/**
 * Loads that take short turns. A virtual machine's speed can halve within seconds, so two loads that run one after the other can't
 * be compared. With short turns, both get the same share of good and bad moments.
 */

export type TurnTaker = {
  /** How long all its turns took. A turn can take longer than it was asked to. */
  readonly seconds: number;
  run(seconds: number): Promise<void>;
};

/** Gives the next turn to the one that has had the least time, until each has had `seconds`. */
export async function takeTurns(takers: readonly TurnTaker[], seconds: number, turnSeconds: number): Promise<void> {
  for (;;) {
    const [next] = takers.toSorted((a, b) => a.seconds - b.seconds);
    if (next === undefined || next.seconds >= seconds) return;
    await next.run(Math.min(turnSeconds, seconds));
  }
}

/**
 * The time that each load would have taken if no work had been put off. What its servers do between its turns is added to its own
 * time, and taken from that of the others, which it has slowed.
 *
 * @param loads each with the processor time of its servers between its turns
 */
export function fairSeconds(
  loads: readonly { readonly seconds: number; readonly putOff: number }[],
  processors: number,
): readonly number[] {
  const all = loads.reduce((sum, { putOff }) => sum + putOff, 0);
  const others = Math.max(1, loads.length - 1);
  return loads.map(({ seconds, putOff }) => seconds + (putOff - (all - putOff) / others) / processors);
}
