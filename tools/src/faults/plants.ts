/** Bugs that the harness must find. Each is an edit of the node's source. */

import type { Fault } from "./schedule.ts";
import { CLIENT_NAMES } from "./clients/index.ts";
import type { ClientName } from "./clients/index.ts";
import type { Edit } from "./edit.ts";
import type { Judge } from "./judges.ts";
import type { Memory } from "./little-memory.ts";

export type Plant = Edit & {
  readonly about: string;
  /** The check that finds it. */
  readonly judge: Judge;
  /** The kinds of clients that reveal it. */
  readonly load: readonly ClientName[];
  /** The faults that reveal the bug, repeated in this order, so that finding it does not depend on luck. */
  readonly faults: readonly Fault[];
  /** Whether it only shows in members with little memory. */
  readonly needsLittleMemory?: true;
  /** Whether its check must see what members flush, as the fault `power` does. */
  readonly needsFlushes?: true;
};

export type PlantName =
  | "noSync"
  | "noDatabaseSync"
  | "staleReads"
  | "unequalStores"
  | "lostEvents"
  | "shortLeases"
  | "endlessLeases"
  | "wallLeases"
  | "wallTimers"
  | "hastySends"
  | "noReason"
  | "dividedTransactions"
  | "staleVersions"
  | "skippedHistory"
  | "earlyProgress"
  | "forgottenLeases"
  | "ignoredSessions"
  | "cutValues"
  | "unflushedFiles"
  | "repeatedSends"
  | "forgivenLoss"
  | "lastingLearners"
  | "lastingVoters"
  | "unfinishedLeases"
  | "skippedKeys"
  | "hastyJournal";

const DAY_S = 86_400;

export const PLANTS: { readonly [name in PlantName]: Plant } = {
  noSync: {
    about: "no member waits for its disk",
    judge: "durability",
    load: [],
    faults: [],
    file: "node.ts",
    find: "sync: options.sync,",
    replace: "sync: false,",
  },
  noDatabaseSync: {
    about: "the database does not wait for its disk when it takes over a journal",
    judge: "durability",
    load: [],
    faults: [],
    needsFlushes: true,
    file: "storage/database.ts",
    find: "noSync: !sync,",
    replace: "noSync: true,",
  },
  staleReads: {
    about: "a member answers reads from its own state, without asking a quorum",
    judge: "linearizability",
    load: ["registers"],
    faults: [{ type: "partition", places: [0], ms: 2_000 }],
    file: "server/linearizable-reads.ts",
    find: "  pass(): Promise<void> {",
    replace: "  pass(): Promise<void> {\n    if (this !== null) return Promise.resolve();",
  },
  unequalStores: {
    about: "each member counts a key's versions differently",
    judge: "agreement",
    load: ["registers"],
    faults: [],
    file: "store/keys.ts",
    find: "(before?.version ?? 0) + 1",
    replace: "(before?.version ?? 0) + 1 + process.pid",
  },
  lostEvents: {
    about: "a watcher that has caught up misses the next change",
    judge: "watch",
    load: ["registers"],
    faults: [],
    file: "api/watch/hub.ts",
    find: "?? Math.max(watcher.next, last + 1);",
    replace: "?? Math.max(watcher.next, last + 2);",
  },
  shortLeases: {
    about: "leases end after half their time",
    judge: "lease",
    load: ["leases"],
    faults: [],
    file: "server/lessor.ts",
    find: "this.#watch(this.#ends, id, this.#options.clock.now() + ttl * 1000);",
    replace: "this.#watch(this.#ends, id, this.#options.clock.now() + ttl * 500);",
  },
  endlessLeases: {
    about: "leases never end",
    judge: "lease",
    load: ["leases"],
    faults: [],
    file: "server/lessor.ts",
    find: `this.#options.propose({ type: "leaseExpire",`,
    replace: `void ({ type: "leaseExpire",`,
  },
  wallLeases: {
    about: "leases use the wall clock",
    judge: "lease",
    load: ["leases"],
    faults: [{ type: "clock", places: "all", seconds: DAY_S, stops: false, isBack: true, ms: 1_500 }],
    file: "server/member.ts",
    find: `    this.#lessor = new Lessor({
      clock: options.clock,`,
    replace: `    this.#lessor = new Lessor({
      clock: {
        now: () => Date.now(),
        alarm: (at, ring) => options.clock.alarm(options.clock.now() + at - Date.now(), ring),
      },`,
  },
  wallTimers: {
    about: "a member's timers use the wall clock",
    judge: "progress",
    load: ["registers"],
    // No timer fires while the clocks stand still, but one is needed after this.
    faults: [
      { type: "clock", places: "all", seconds: 0, stops: true, isBack: false, ms: 500 },
      { type: "kill", whom: "leader", ms: 500 },
    ],
    file: "shell/clock.ts",
    find: `  now: () => performance.now(),
  alarm(at, ring) {
    let handle: NodeJS.Timeout;
    const wait = (): void => {
      const ms = Math.max(0, Math.ceil(at - performance.now()));`,
    replace: `  now: () => Date.now(),
  alarm(at, ring) {
    let handle: NodeJS.Timeout;
    const wait = (): void => {
      const ms = Math.max(0, Math.ceil(at - Date.now()));`,
  },
  hastySends: {
    about: "messages are sent before the disk holds the state that they promise",
    judge: "recording",
    load: ["registers"],
    faults: [],
    file: "shell/shell.ts",
    find: `if (effect.after === "now") this.#leave(`,
    replace: `if (effect.type === "send") this.#leave(`,
  },
  noReason: {
    about: "a member with a full disk ends as if by an internal error",
    judge: "ending",
    load: ["registers"],
    faults: [{ type: "full", whom: "leader", roomBytes: 100_000, again: true, ms: 1_000 }],
    file: "failures.ts",
    find: "full: EXIT.storage,",
    replace: "full: EXIT.internal,",
  },
  dividedTransactions: {
    about: "each operation of a transaction has a revision of its own",
    judge: "atomicity",
    load: ["transactions"],
    faults: [],
    file: "store/txn.ts",
    find: "    last = written.draft;",
    replace: "    last = draftOf(committed(written.draft));",
  },
  staleVersions: {
    about: "a range at an old revision still has a version that this revision replaced",
    judge: "history",
    load: ["registers", "oldReads"],
    faults: [],
    file: "store/versions.ts",
    find: "kv.modRevision <= revision && revision < until",
    replace: "kv.modRevision <= revision && revision <= until",
  },
  skippedHistory: {
    about: "a watcher that is far behind misses a revision between two parts of the history",
    judge: "catchUp",
    load: ["registers", "lateWatchers"],
    faults: [],
    file: "api/watch/hub.ts",
    find: "last = part.revision;",
    replace: "last = part.revision + 1;",
  },
  earlyProgress: {
    about: "a request for a watch's progress is answered before the events are sent",
    judge: "watchProgress",
    load: ["registers", "lateWatchers"],
    faults: [],
    file: "api/watch/session.ts",
    find: " || !this.#isUpToDate()",
    replace: "",
  },
  forgottenLeases: {
    about: "a new leader ends no lease that was granted before and is not renewed",
    judge: "lease",
    load: ["leases"],
    faults: [{ type: "transfer", places: [0, 1] }],
    file: "server/lessor.ts",
    find: "this.#takeOver(this.#ends);",
    replace: "",
  },
  ignoredSessions: {
    about: "a repeated transaction of a session is carried out again",
    judge: "exactlyOnce",
    load: ["sessions"],
    faults: [],
    file: "api/sessions.ts",
    find: "return session === null ? command :",
    replace: `return session === null || command.type === "txn" ? command :`,
  },
  cutValues: {
    about: "values of more than a million bytes lose their end on the way to other members",
    judge: "largeValue",
    load: ["largeValues"],
    faults: [],
    file: "codec.ts",
    find: "function writeString(text: string): void {",
    replace: "function writeString(whole: string): void {\n  const text = whole.slice(0, 1_000_000);",
  },
  unflushedFiles: {
    about: "the small files of a data directory are replaced without a flush",
    judge: "powerLoss",
    load: ["registers"],
    faults: [{ type: "power", places: "all", percent: 0, seed: 1 }],
    file: "server/whole-file.ts",
    find: "    fsyncSync(file);",
    replace: "",
  },
  repeatedSends: {
    about: "a leader sends again what is only slow",
    judge: "traffic",
    load: ["registers"],
    faults: [1, 2].map((whom) => ({ type: "narrow", whom, bytesPerSecond: 500_000, delayMs: 50, ms: 1_000 })),
    file: "protocols/raft.ts",
    find: "resendAfterHeartbeats: 64,",
    replace: "resendAfterHeartbeats: 1,",
  },
  forgivenLoss: {
    about: "a member that has lost its disk takes part again under its old id",
    judge: "membership",
    load: ["registers"],
    // It shows only at a member that was added later: another check refuses those of the beginning.
    faults: [
      { type: "churn", whom: 1, order: "newFirst", ms: 100 },
      { type: "lostDisk", whom: 1, returns: true, ms: 500 },
    ],
    file: "admission/rules.ts",
    find: `return isOnly ? null : "otherDirectory";`,
    replace: "return null;",
  },
  lastingLearners: {
    about: "a learner that is promoted gets no vote",
    judge: "quorum",
    load: ["registers"],
    faults: [{ type: "churn", whom: 1, order: "oldFirst", ms: 100 }],
    file: "server/reconfiguration.ts",
    find: "export function membershipOf(members: readonly Member[]): Membership {",
    replace: `const first = new Map();
export function membershipOf(listed) {
  for (const member of listed) if (!first.has(member.id)) first.set(member.id, member);
  const members = listed.map(({ id }) => first.get(id));`,
  },
  lastingVoters: {
    about: "a member that is removed still counts for the quorum",
    judge: "quorum",
    load: ["registers"],
    faults: [{ type: "lostDisk", whom: 1, returns: false, ms: 100 }],
    file: "server/reconfiguration.ts",
    find: "export function membershipOf(members: readonly Member[]): Membership {",
    replace: `const ever = new Map();
export function membershipOf(listed) {
  for (const member of listed) ever.set(member.id, member);
  const members = [...ever.values()];`,
  },
  unfinishedLeases: {
    about: "the end of a lease with many keys leaves the last of them",
    judge: "content",
    load: ["manyKeys"],
    faults: [],
    file: "store/leases.ts",
    find: "committed(yield* deleteAll(draft, kvs))",
    replace: "committed(draft.subs > 0 ? draft : yield* deleteAll(draft, kvs))",
  },
  skippedKeys: {
    about: "a list that has no room in memory misses a key between two of its parts",
    judge: "content",
    load: ["manyKeys"],
    faults: [],
    needsLittleMemory: true,
    file: "store/long-range.ts",
    find: "return { kvs, next: kv.key };",
    replace: String.raw`return { kvs, next: kv.key + "\0" };`,
  },
  hastyJournal: {
    about: "a write of the journal counts as done when it has begun",
    judge: "linearizability",
    load: ["registers"],
    faults: [{ type: "slowDisk", whom: "all", delayMs: 200, crashes: true, ms: 500 }],
    file: "storage/journal/files.ts",
    find: "  async write(sectors: Buffer, place: number): Promise<void> {",
    replace: `  #last: Promise<void> = Promise.resolve();
  async write(sectors: Buffer, place: number): Promise<void> {
    const copy = Buffer.from(sectors);
    this.#last = this.#last.then(() => this.#write(copy, place)).catch(() => undefined);
  }
  async #write(sectors: Buffer, place: number): Promise<void> {`,
  },
};

export const PLANT_NAMES: readonly PlantName[] = Object.keys(PLANTS).filter(
  (name): name is PlantName => name in PLANTS,
);

/** The kinds of clients that reveal these bugs. */
export function loadFor(plants: readonly Plant[]): readonly ClientName[] {
  return CLIENT_NAMES.filter((name) => plants.some(({ load }) => load.includes(name)));
}

/** The memory with which these bugs show. */
export function memoryFor(plants: readonly Plant[], otherwise: Memory): Memory {
  return plants.some(({ needsLittleMemory }) => needsLittleMemory) ? "little" : otherwise;
}
