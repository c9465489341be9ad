/**
 * Decides which faults happen, when, how long they last, and to which members. All of it depends only on a seed and not on the
 * run, so a seed has one schedule. Members are places, numbered from 0, or the leader. Each place has one member at a time.
 */

import type { Random } from "./random.ts";

/** A place, or the leader at the time when the fault begins. */
export type Whom = number | "leader";

/** Damage to a file. Positions are millionths of its length. */
export type Damage =
  | { readonly type: "flip"; readonly at: number; readonly bit: number }
  | { readonly type: "cut"; readonly at: number }
  /** The last pages are cut off. */
  | { readonly type: "cutPages"; readonly pages: number }
  /** Only the first sectors of the last page were written; the others are zero. */
  | { readonly type: "tornEnd"; readonly sectors: number }
  /** The same for one of the two pages that point to the current data. */
  | { readonly type: "tornHead"; readonly page: 0 | 1; readonly sectors: number }
  /** A page is written in the place of another. */
  | { readonly type: "misplaced"; readonly from: number; readonly to: number }
  | { readonly type: "empty" }
  | { readonly type: "gone" };

type DamagedFile = "data.mdb" | "journal-0" | "journal-1" | "member.json";

/** How a member is replaced: the new one comes first, or the old one goes first. */
type Order = "newFirst" | "oldFirst";

/** Times are in milliseconds. */
export type Fault =
  | { readonly type: "kill"; readonly whom: Whom; readonly ms: number }
  | { readonly type: "killAll" }
  | { readonly type: "pause"; readonly whom: Whom; readonly ms: number }
  | { readonly type: "partition"; readonly places: readonly number[]; readonly ms: number }
  | { readonly type: "asymmetric"; readonly whom: Whom; readonly isMute: boolean; readonly ms: number }
  | { readonly type: "partial"; readonly places: readonly number[]; readonly ms: number }
  | { readonly type: "slow"; readonly whom: Whom; readonly delayMs: number; readonly ms: number }
  /** Transfers leadership to the first of two places that does not lead already. */
  | { readonly type: "transfer"; readonly places: readonly number[] }
  | { readonly type: "rolling" }
  | { readonly type: "churn"; readonly whom: Whom; readonly order: Order; readonly ms: number }
  /** `returns`: the member is started without its data before it is replaced. */
  | { readonly type: "lostDisk"; readonly whom: Whom; readonly returns: boolean; readonly ms: number }
  | { readonly type: "damage"; readonly whom: Whom; readonly damage: Damage; readonly file: DamagedFile }
  /** `roomBytes` is the remaining space; `again` tells whether the member is started again while the disk is full. */
  | {
      readonly type: "full";
      readonly whom: Whom;
      readonly roomBytes: number;
      readonly again: boolean;
      readonly ms: number;
    }
  /**
   * The wall clocks of these members jump so many seconds ahead, and may then stand still. They are right again after a while, or
   * only with a later fault.
   */
  | {
      readonly type: "clock";
      readonly places: readonly number[] | "all";
      readonly seconds: number;
      readonly stops: boolean;
      readonly isBack: boolean;
      readonly ms: number;
    }
  /** These members lose power. Of the pages that were not flushed, so many per cent are on the disk; the seed chooses them. */
  | {
      readonly type: "power";
      readonly places: readonly number[] | "all";
      readonly percent: number;
      readonly seed: number;
    }
  | {
      readonly type: "narrow";
      readonly whom: Whom;
      readonly bytesPerSecond: number;
      readonly delayMs: number;
      readonly ms: number;
    }
  /** Each flush takes `delayMs` longer. With `crashes`, the members are killed while their disks are still slow. */
  | {
      readonly type: "slowDisk";
      readonly whom: Whom | "all";
      readonly delayMs: number;
      readonly crashes: boolean;
      readonly ms: number;
    };

export type FaultName = Fault["type"];

/** A fault, and how long to wait before it. */
export type Planned = { readonly restMs: number; readonly fault: Fault };

type Plan<F extends Fault> = (random: Random, size: number) => F;

const SECTORS = 8;
const MILLION = 1_000_000;
/** About a timer's length, more than a lease, and more than any timeout. */
const JUMPS_S: readonly number[] = [1, 10, 600, 86_400];
/** With the last one, a member takes its disk for hung. */
const DISK_DELAYS_MS: readonly number[] = [20, 60, 200, 800];

const PLANS: { readonly [name in FaultName]: Plan<Extract<Fault, { readonly type: name }>> } = {
  kill: (random, size) => ({ type: "kill", whom: whom(random, size), ms: aWhile(random) }),
  killAll: () => ({ type: "killAll" }),
  pause: (random, size) => ({ type: "pause", whom: whom(random, size), ms: aWhile(random) }),
  partition: (random, size) => {
    const few = random.integer(1, Math.floor((size - 1) / 2));
    return { type: "partition", places: random.some(places(size), few), ms: aWhile(random) };
  },
  asymmetric: (random, size) => ({
    type: "asymmetric",
    whom: whom(random, size),
    isMute: random.chance(50),
    ms: aWhile(random),
  }),
  partial: (random, size) => ({ type: "partial", places: random.some(places(size), 2), ms: aWhile(random) }),
  slow: (random, size) => ({
    type: "slow",
    whom: whom(random, size),
    delayMs: random.integer(20, 400),
    ms: aWhile(random),
  }),
  transfer: (random, size) => ({ type: "transfer", places: random.some(places(size), 2) }),
  rolling: () => ({ type: "rolling" }),
  churn: (random, size) => ({
    type: "churn",
    whom: whom(random, size),
    order: random.pick<Order>(["newFirst", "oldFirst"]),
    ms: aWhile(random),
  }),
  lostDisk: (random, size) => ({
    type: "lostDisk",
    whom: whom(random, size),
    returns: random.chance(50),
    ms: aWhile(random),
  }),
  damage: (random, size) => ({
    type: "damage",
    whom: whom(random, size),
    damage: DAMAGES[random.integer(0, DAMAGES.length - 1)]?.(random) ?? { type: "empty" },
    file: random.pick(DAMAGED_FILES),
  }),
  full: (random, size) => ({
    type: "full",
    whom: whom(random, size),
    roomBytes: random.integer(0, 300_000),
    again: random.chance(50),
    ms: aWhile(random),
  }),
  clock: (random, size) => ({
    type: "clock",
    places: random.some(places(size), random.integer(1, size)),
    seconds: random.pick(JUMPS_S) * (random.chance(50) ? 1 : -1),
    stops: random.chance(30),
    isBack: random.chance(50),
    ms: aWhile(random),
  }),
  power: (random, size) => ({
    type: "power",
    places: random.chance(60) ? "all" : random.some(places(size), 1),
    percent: random.pick([0, 50, 100]),
    seed: random.integer(0, MILLION),
  }),
  narrow: (random, size) => ({
    type: "narrow",
    whom: whom(random, size),
    bytesPerSecond: random.integer(500, 3_000) * 1_000,
    delayMs: random.integer(0, 100),
    ms: aWhile(random),
  }),
  slowDisk: (random, size) => ({
    type: "slowDisk",
    whom: random.chance(25) ? "all" : whom(random, size),
    delayMs: random.pick(DISK_DELAYS_MS),
    crashes: random.chance(50),
    // Work needs some time to pile up.
    ms: 2 * aWhile(random),
  }),
};

/** The database as often as all other files together. */
const DAMAGED_FILES: readonly DamagedFile[] = [
  ...Array.from({ length: 4 }, () => "data.mdb" as const),
  "journal-0",
  "journal-1",
  "journal-1",
  "member.json",
];

const DAMAGES: readonly ((random: Random) => Damage)[] = [
  (random) => ({ type: "flip", at: random.integer(0, MILLION - 1), bit: random.integer(0, 7) }),
  (random) => ({ type: "cut", at: random.integer(0, MILLION - 1) }),
  (random) => ({ type: "cutPages", pages: random.integer(1, 4) }),
  (random) => ({ type: "tornEnd", sectors: random.integer(0, SECTORS - 1) }),
  (random) => ({ type: "tornHead", page: random.chance(50) ? 0 : 1, sectors: random.integer(0, SECTORS - 1) }),
  (random) => ({ type: "misplaced", from: random.integer(0, MILLION - 1), to: random.integer(0, MILLION - 1) }),
  () => ({ type: "empty" }),
  () => ({ type: "gone" }),
];

export const FAULT_NAMES: readonly FaultName[] = Object.keys(PLANS).filter((name): name is FaultName => name in PLANS);

export type ScheduleOptions = {
  readonly random: Random;
  /** The number of places. */
  readonly size: number;
  /** The possible faults. Each happens once, in a random order, before any happens again. */
  readonly faults: readonly FaultName[];
};

/** An endless sequence of faults, or none if `faults` is empty. */
export function* schedule({ random, size, faults }: ScheduleOptions): Generator<Planned, void> {
  while (faults.length > 0) {
    for (const name of random.some(faults, faults.length)) {
      const restMs = random.integer(200, 1_000);
      yield { restMs, fault: PLANS[name](random, size) };
    }
  }
}

/** Repeats these faults for ever. */
export function* repeat(faults: readonly Fault[]): Generator<Planned, void> {
  while (faults.length > 0) for (const fault of faults) yield { restMs: 500, fault };
}

/** About as long as some elections take. */
function aWhile(random: Random): number {
  return random.integer(300, 2_500);
}

/** The leader is hit more often than the others, since most faults are worst there. */
function whom(random: Random, size: number): Whom {
  return random.chance(30) ? "leader" : random.integer(0, size - 1);
}

function places(size: number): readonly number[] {
  return Array.from({ length: size }, (_, place) => place);
}
