/** Checks the histories of clients and the events of watchers. */

import type { Seen } from "./client.ts";
import { checkRegister } from "./linearizability.ts";
import type { Operation } from "./linearizability.ts";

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
export type Written = { readonly changes: readonly Seen[]; readonly values: readonly string[] };

/** The events that one member's watcher saw, and the faults that it noticed itself. */
export type Told = { readonly name: string; readonly seen: readonly Seen[]; readonly complaints: readonly string[] };

const STEPS_MAX = 2_000_000;

/** `unknown` are the registers whose histories take too long to check. */
export function checkHistories(
  judge: Judge,
  history: History,
  seen: readonly Seen[],
): { readonly unknown: readonly string[]; readonly violations: readonly Violation[] } {
  const unknown: string[] = [];
  const violations: Violation[] = [];
  for (const [key, operations] of history) {
    // An order that leaves out some unanswered operations is valid, since they may never have happened. So the search first
    // includes only those that a watcher saw. If that finds no order, it includes all.
    const told = checkRegister(withWhatWasTold(operations, seen), STEPS_MAX);
    const verdict = told.type === "ok" ? told : checkRegister(operations, STEPS_MAX);
    if (verdict.type === "unknown") unknown.push(key);
    if (verdict.type !== "violated") continue;
    const lines = [...verdict.longest.slice(-5), ...verdict.stuckAt].map((operation) => `    ${textOf(operation)}`);
    violations.push({
      of: judge,
      text: `${key}: no order explains what its clients saw. The end of the longest, and what does not fit:\n${lines.join("\n")}`,
    });
  }
  return { unknown, violations };
}

/** The operations, with unanswered ones only if a watcher saw them, and then with their revisions. */
function withWhatWasTold(operations: readonly Operation[], seen: readonly Seen[]): readonly Operation[] {
  const revisions = new Map(seen.map(({ value, revision }) => [value, revision]));
  return operations.flatMap((operation): readonly Operation[] => {
    const { action, end } = operation;
    if (end !== Infinity || action.type === "get" || action.type === "delete") return [operation];
    const revision = revisions.get(action.value);
    if (revision === undefined) return [];
    if (action.type === "put") return [{ ...operation, action: { ...action, revision } }];
    return [{ ...operation, action: { ...action, succeeded: true, revision } }];
  });
}

function textOf({ client, call, end, action }: Operation): string {
  const times = `${call.toFixed(1)} to ${end === Infinity ? "no answer" : end.toFixed(1)}`;
  return `client ${client}, ${times}: ${JSON.stringify(action)}`;
}

/** Checks that all watchers saw the same, that no acknowledged change is missing, and that a client wrote every value. */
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
  return [...violations, ...missing(first, written), ...unwritten(first, written)];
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
