/** Counters for what happens with each request. prom-client checks and hashes the labels at each increment, so these wait for a scrape. */

import { Counter } from "prom-client";
import type { LabelValues, Registry } from "prom-client";

/** What was counted since the last scrape. Add to it. */
export type Tally = { count: number };

/** Registers a counter. The result makes the tally for one set of labels. */
export function tallies<L extends string>(
  registry: Registry,
  name: string,
  help: string,
  labelNames: readonly L[] = [],
): (labels: LabelValues<L>) => Tally {
  const all = new Map<Tally, LabelValues<L>>();
  new Counter({
    name,
    help,
    labelNames,
    registers: [registry],
    collect() {
      for (const [tally, labels] of all) {
        this.inc(labels, tally.count);
        tally.count = 0;
      }
    },
  });
  return (labels) => {
    const tally = { count: 0 };
    all.set(tally, labels);
    return tally;
  };
}
