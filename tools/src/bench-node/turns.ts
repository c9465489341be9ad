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
