/** Checks the histories of clients and the events of watchers. */

import type { Seen } from "./client.ts";
import { checkRegister } from "./linearizability.ts";
import type { Operation, Verdict } from "./linearizability.ts";

/** The checks. Each finds another kind of error. */
export type Judge =
  | "linearizability"
  | "atomicity"
  | "largeValue"
  | "history"
  | "content"
  | "catchUp"
  | "watchProgress"
  | "lease"
  | "exactlyOnce"
  | "watch"
  | "agreement"
  | "durability"
  | "powerLoss"
  | "traffic"
  | "membership"
  | "quorum"
  | "ending"
  | "progress"
  | "recording";

export type Violation = { readonly of: Judge; readonly text: string };

/** The operations on each register. */
export type History = ReadonlyMap<string, readonly Operation[]>;

/** The writes of clients: the acknowledged changes, and the values of all writes, answered or not. */
export type Written = {
  readonly changes: readonly Seen[];
  readonly values: readonly string[];
  /** The key of each deletion that may have happened and is not among the changes. */
  readonly deletions?: readonly string[];
};

/** The events that one member's watcher saw, and the faults that it noticed itself. */
export type Told = { readonly name: string; readonly seen: readonly Seen[]; readonly complaints: readonly string[] };

const STEPS_MAX = 2_000_000;

/** `unknown` are the registers whose histories take too long to check. */
type Checked = { readonly unknown: readonly string[]; readonly violations: readonly Violation[] };

/**
 * Checks a round. Its events show which writes without an answer have happened. Without them, ten such writes can make it take too
 * long to rule out every order.
 */
export function checkHistories(
  judge: Judge,
  history: History,
  seen: readonly Seen[],
  stepsMax: number = STEPS_MAX,
): Checked {
  return checkEach(history, (operations, name) => {
    const verdict = checkRegister(withWhatWasTold(name, operations, seen), stepsMax);
    const areEventsWrong = verdict.type === "violated" && checkRegister(operations, stepsMax).type === "ok";
    return { verdict, of: areEventsWrong ? "watch" : judge };
  });
}

/** Checks histories that consist of a `residueOf` and later reads. */
export function checkLaterReads(judge: Judge, history: History): Checked {
  return checkEach(history, (operations) => ({
    verdict: checkRegister(withWhatWasRead(operations), STEPS_MAX),
    of: judge,
  }));
}

function checkEach(
  history: History,
  check: (operations: readonly Operation[], name: string) => { readonly verdict: Verdict; readonly of: Judge },
): Checked {
  const unknown: string[] = [];
  const violations: Violation[] = [];
  for (const [key, operations] of history) {
    const { verdict, of } = check(operations, key);
    if (verdict.type === "unknown") unknown.push(key);
    if (verdict.type !== "violated") continue;
    const lines = [...verdict.longest.slice(-5), ...verdict.stuckAt].map((operation) => `    ${textOf(operation)}`);
    violations.push({
      of,
      text: `${key}: no order explains what its clients and watchers saw. The end of the longest, and what does not fit:\n${lines.join("\n")}`,
    });
  }
  return { unknown, violations };
}

/** The operations, with unanswered writes only if a watcher saw them. These end with the first answer that has reached their revision. */
function withWhatWasTold(name: string, operations: readonly Operation[], seen: readonly Seen[]): readonly Operation[] {
  const revisions = new Map(seen.map(({ value, revision }) => [value, revision]));
  const deletions = deletionsTold(name, operations, seen);
  return operations.flatMap((operation): readonly Operation[] => {
    const { action, call } = operation;
    if (operation.end !== Infinity || action.type === "get") return [operation];
    const revision = action.type === "delete" ? deletions.get(operation) : revisions.get(action.value);
    if (revision === undefined) return [];
    const later = operations.filter((other) => (other.action.revision ?? 0) >= revision);
    const reached = later.reduce((first, other) => Math.min(first, other.end), Infinity);
    const end = Math.max(call, reached);
    if (action.type === "delete") return [{ ...operation, end, action: { ...action, existed: true, revision } }];
    if (action.type === "put") return [{ ...operation, end, action: { ...action, revision } }];
    return [{ ...operation, end, action: { ...action, succeeded: true, revision } }];
  });
}

/** The revisions of a register's unanswered deletions. These are all alike, so the earliest call gets the earliest event. */
function deletionsTold(
  name: string,
  operations: readonly Operation[],
  seen: readonly Seen[],
): ReadonlyMap<Operation, number | undefined> {
  const answered = new Set(
    operations.flatMap(({ action }) => (action.type === "delete" && action.existed === true ? [action.revision] : [])),
  );
  const events = seen.filter(({ key, value }) => value === null && (key === name || key.startsWith(`${name}/`)));
  const revisions = [...new Set(events.map(({ revision }) => revision))].filter((revision) => !answered.has(revision));
  const open = operations.filter(({ action, end }) => action.type === "delete" && end === Infinity);
  return new Map(open.toSorted((a, b) => a.call - b.call).map((operation, at) => [operation, revisions[at]]));
}

/** The operations, with unanswered puts only if their values were read, or lead to such a value by comparisons. */
function withWhatWasRead(operations: readonly Operation[]): readonly Operation[] {
  const needed = new Set(operations.flatMap(({ action }) => (action.type === "get" ? [action.value] : [])));
  for (const value of needed) {
    for (const { action } of operations)
      if (action.type === "cas" && action.value === value) needed.add(action.expected);
  }
  return operations.filter(
    ({ action, end }) => end !== Infinity || action.type === "delete" || needed.has(action.value),
  );
}

function textOf({ client, call, end, action }: Operation): string {
  const times = `${call.toFixed(1)} to ${end === Infinity ? "no answer" : end.toFixed(1)}`;
  return `client ${client}, ${times}: ${JSON.stringify(action)}`;
}

/** Checks that all watchers saw the same, that no acknowledged change is missing, and that a client asked for every change. */
export function checkWatchers(watchers: readonly Told[], written: Written): readonly Violation[] {
  const violations: Violation[] = watchers.flatMap(({ name, complaints }) =>
    complaints.map((text) => ({ of: "watch" as const, text: `the watcher of ${name}: ${text}` })),
  );
  const [first, ...others] = watchers;
  if (first === undefined) return violations;
  for (const other of others) {
    const difference = firstDifference(first.seen, other.seen);
    if (difference === null) continue;
    const text = `the watchers of ${first.name} and ${other.name} differ: ${difference}`;
    violations.push({ of: "agreement", text });
  }
  return [
    ...violations,
    ...missing(first, written),
    ...unwritten(first, written),
    ...undeleted(first, written),
    ...repeated(first),
  ];
}

/** No client changes a key twice in one revision. If all members repeat an event, their watchers still agree. */
function repeated({ name, seen }: Told): readonly Violation[] {
  const changes = new Set<string>();
  for (const { key, revision } of seen) {
    const change = `${key} at revision ${revision}`;
    if (changes.has(change)) return [{ of: "watch", text: `the watcher of ${name} was told twice of ${change}` }];
    changes.add(change);
  }
  return [];
}

/** Acknowledged changes that the watcher did not see, or saw differently. */
function missing({ name, seen }: Told, { changes }: Written): readonly Violation[] {
  const told = new Map(seen.map((event) => [`${event.revision} ${event.key}`, event]));
  return changes.flatMap(({ key, value, revision }): readonly Violation[] => {
    const event = told.get(`${revision} ${key}`);
    if (event !== undefined && event.value === value) return [];
    const was = event === undefined ? "nothing" : (event.value ?? "that it was deleted");
    const text = `${key} became ${value ?? "deleted"} by revision ${revision}, and the watcher of ${name} was told ${was}`;
    return [{ of: "watch", text }];
  });
}

function unwritten({ seen }: Told, { values }: Written): readonly Violation[] {
  const written = new Set(values);
  return seen.flatMap(({ value, key, revision }): readonly Violation[] => {
    if (value === null || written.has(value)) return [];
    return [{ of: "watch", text: `${value} was never written, but ${key} has it at revision ${revision}` }];
  });
}

function undeleted({ seen }: Told, written: Written): readonly Violation[] {
  return matchDeletions(seen, written).invented.map(({ key, revision }) => ({
    of: "watch",
    text: `no client deleted ${key}, but it disappears at revision ${revision}`,
  }));
}

/** The events that no deletion explains, and the keys of the deletions that have no event yet. */
export function matchDeletions(
  seen: readonly Seen[],
  { changes, deletions = [] }: Written,
): { readonly invented: readonly Seen[]; readonly unseen: readonly string[] } {
  const acknowledged = new Set(changes.map(({ key, revision }) => `${revision} ${key}`));
  const invented: Seen[] = [];
  const unseen = [...deletions];
  for (const event of seen) {
    if (event.value !== null || acknowledged.has(`${event.revision} ${event.key}`)) continue;
    const at = unseen.indexOf(event.key);
    if (at === -1) invented.push(event);
    else unseen.splice(at, 1);
  }
  return { invented, unseen };
}

/** The first place where two lists of events differ, or null. */
export function firstDifference(a: readonly Seen[], b: readonly Seen[]): string | null {
  const length = Math.max(a.length, b.length);
  for (let at = 0; at < length; at++) {
    const [here, there] = [a[at], b[at]].map((seen) => JSON.stringify(seen ?? "missing"));
    if (here !== there) return `event ${at} is ${here ?? ""} here, and ${there ?? ""} there`;
  }
  return null;
}

/**
 * The operations that still matter for a key once its history has been checked: the last read, and those without an answer.
 * Later reads must agree with them.
 */
export function residueOf(operations: readonly Operation[]): readonly Operation[] {
  const last = operations.findLast(({ action, end }) => action.type === "get" && end !== Infinity);
  if (last === undefined || last.action.type !== "get") return operations;
  const { value, revision } = last.action;
  const unanswered = operations.filter(({ end }) => end === Infinity);
  const known: Operation = { ...last, action: { type: "put", value: value ?? "", revision } };
  return value === null ? unanswered : [known, ...unanswered];
}
