/** Runs several searches that share the work in one thread, in turns that the caller chooses. */

import type { Cluster } from "../cluster/cluster.ts";
import { Explorer } from "../engine/explorer.ts";
import type { Limits } from "../engine/limits.ts";
import type { Model } from "../model/model.ts";
import { systemOf } from "../subject.ts";

/** A turn whose number is a multiple of this is an exchange in the middle of a level. */
export const CUT: number = 20;

/** The number of searches, the levels before they divide the work, and the order of their turns, which repeats. */
export interface Schedule {
  readonly parts: number;
  readonly levelsAlone: number;
  readonly next: readonly number[];
  /** By default one. */
  readonly statesATurn?: number;
  /** See `Explorer.flatFrom`. */
  readonly flatFrom?: number;
  /** See `Explorer.recent`. By default true. */
  readonly hasRecent?: boolean;
}

/** Expands some states in each turn, until all are done or past the run of a finding. */
export function exploreInTurns(
  subject: Cluster | Model,
  { parts, levelsAlone, next, statesATurn = 1, flatFrom, hasRecent = true }: Schedule,
  limits: Limits = {},
): Explorer[] {
  const searches = Array.from({ length: parts }, () => new Explorer(systemOf(subject), limits, true));
  for (const search of searches) {
    search.flatFrom = flatFrom ?? search.flatFrom;
    if (!hasRecent) search.recent = null;
    for (let level = 0; level < levelsAlone && !search.done; level++) {
      search.resume(Number.POSITIVE_INFINITY);
      while (!search.done && !search.isPaused) search.advance(10);
    }
  }
  // The search ended before the division: all found the same.
  if (searches[0]?.done === true) return searches.slice(0, 1);
  const divided = searches.map((search, part) => ({ search, states: search.divide(part, parts, 0) }));
  const exchange = (): void => {
    const offers = divided.map(({ search, states }) => search.offer(states));
    for (const { states } of divided) states.compare(offers);
    const tables = divided.map(({ states }) => states.ownTables);
    for (const { search, states } of divided) {
      search.takeBack(states);
      states.use(tables);
    }
  };
  exchange();
  for (const search of searches) search.resume(Number.POSITIVE_INFINITY);
  let distinct = 0;
  for (let turn = 0; ; turn++) {
    const open = searches.filter((search) => !search.done);
    const finder = firstFinder(searches);
    const able = open.filter(({ isPaused, run }) => !isPaused && (finder === undefined || run <= finder.run));
    const choice = next[turn % next.length] as number;
    if (able.length > 0 && (finder !== undefined || choice % CUT !== 0)) {
      able[choice % able.length]?.advance(statesATurn);
      continue;
    }
    exchange();
    if (open.length === 0 || finder !== undefined) return searches;
    if (able.length > 0) {
      for (const search of searches) search.cutLevel();
      able[choice % able.length]?.advance(1);
      continue;
    }
    const before = distinct;
    distinct = sum(searches, (search) => search.distinct);
    for (const search of open) {
      if (distinct === before) search.finish();
      else search.resume(Number.POSITIVE_INFINITY);
    }
  }
}

/** The search whose violation or fault is reported, if any. */
export function firstFinder(searches: readonly Explorer[]): Explorer | undefined {
  const finders = searches.filter(({ ending }) => ending !== null && ending.type !== "limit");
  return finders.sort((a, b) => a.run - b.run)[0];
}

export function sum(searches: readonly Explorer[], count: (search: Explorer) => number): number {
  return searches.reduce((total, search) => total + count(search), 0);
}
