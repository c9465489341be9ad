import type { Clock } from "./clock.ts";

/** A clock for tests, which advances on request. */
export class FakeClock implements Clock {
  #now = 0;
  /** In the order in which they ring. */
  readonly #alarms: { readonly at: number; readonly ring: () => void }[] = [];

  now(): number {
    return this.#now;
  }

  alarm(at: number, ring: () => void): () => void {
    const alarm = { at, ring };
    this.#alarms.splice(this.#alarms.findLastIndex((other) => other.at <= at) + 1, 0, alarm);
    return () => {
      const place = this.#alarms.indexOf(alarm);
      if (place !== -1) this.#alarms.splice(place, 1);
    };
  }

  /** Advances by `ms`, and rings all alarms due by then, the earliest first. */
  advance(ms: number): void {
    const end = this.#now + ms;
    for (let next = this.#alarms[0]; next !== undefined && next.at <= end; next = this.#alarms[0]) {
      this.#alarms.shift();
      this.#now = Math.max(this.#now, next.at);
      next.ring();
    }
    this.#now = end;
  }

  /** The same, but alarms ring only after the whole time, as when the process was suspended. */
  pause(ms: number): void {
    this.#now += ms;
    this.advance(0);
  }
}
