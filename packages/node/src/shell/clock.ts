/** Monotonic time, which does not depend on the machine's wall clock. */

/** Tells the time and sets alarms. In milliseconds from an arbitrary origin. */
export type Clock = {
  now(): number;
  /** Calls `ring` once, at `at` or soon after. Returns a function that cancels the alarm. */
  alarm(at: number, ring: () => void): () => void;
};

/** The longest timer in Node, 25 days. A longer one would fire at once. */
export const TIMER_MS_MAX: number = 2 ** 31 - 1;

/**
 * The time of this process, including time in which it is suspended. Its alarms don't keep the process alive: a running node has
 * open ports, and a stopped one should not wait for the timeouts of its last calls.
 */
export const monotonicClock: Clock = {
  now: () => performance.now(),
  alarm(at, ring) {
    let handle: NodeJS.Timeout;
    const wait = (): void => {
      const ms = Math.max(0, Math.ceil(at - performance.now()));
      handle = ms <= TIMER_MS_MAX ? setTimeout(ring, ms) : setTimeout(wait, TIMER_MS_MAX);
      handle.unref();
    };
    wait();
    return () => {
      clearTimeout(handle);
    };
  },
};
