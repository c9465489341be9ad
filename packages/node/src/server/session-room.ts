/**
 * The space for client sessions, and which ones expire when there is none left. Sessions in use stay: only those unused for
 * `IDLE_MS` make space for another one.
 *
 * All of this follows from the order. The commands that open sessions contain the time. Sessions are sorted by their last use,
 * the earliest first, so two counts are enough to tell which were unused for how long.
 */

import type { Plain } from "@quorate/core";
import type { ClientCommand, SessionLimits } from "../store/types.ts";
import type { Addressed } from "./command-origin.ts";

/** After this time without a request, a session may expire if another needs its space. */
export const IDLE_MS: number = 5 * 60 * 1000;

/** The default limits. */
export const SESSIONS_MAX = 10_000;
export const SESSION_BYTES_MAX: number = 128 * 1024 * 1024;

/** The fixed limit before there were settings, which still applies to commands from that time. */
export const FORMER_SESSIONS_MAX = 1024;

export type SessionRoom = {
  /** The maximum size of the stored answers. */
  readonly bytesMax: number;
  /** The first `quiet` sessions were unused since then; in milliseconds. */
  readonly since: number;
  readonly quiet: number;
  /** The first `idle` sessions were unused for `IDLE_MS`. */
  readonly idle: number;
};

export const INITIAL_ROOM: SessionRoom = { bytesMax: SESSION_BYTES_MAX, since: 0, quiet: 0, idle: 0 };

/** The space after the session at `position` was used, and so became the last one. */
export function used(room: SessionRoom, position: number): SessionRoom {
  if (position >= room.quiet && position >= room.idle) return room;
  const without = (first: number): number => (position < first ? first - 1 : first);
  return { ...room, quiet: without(room.quiet), idle: without(room.idle) };
}

/**
 * Space for one more than `count` sessions; the first `expired` of them expire for it. Null if all are in use. Without limits,
 * the command is from the time when the least recently used session always expired.
 */
export function withRoom(
  room: SessionRoom,
  count: number,
  limits: SessionLimits | null,
): { readonly room: SessionRoom; readonly expired: number | null } {
  const counted = limits === null ? room : countedAt(room, count, limits.now);
  const expired = Math.max(0, count + 1 - (limits?.sessionsMax ?? FORMER_SESSIONS_MAX));
  if (limits !== null && expired > counted.idle) return { room: counted, expired: null };
  const left = (first: number): number => Math.max(0, first - expired);
  const bytesMax = limits?.bytesMax ?? room.bytesMax;
  return { room: { ...counted, bytesMax, quiet: left(counted.quiet), idle: left(counted.idle) }, expired };
}

/**
 * A command with the time of the member that puts it into the order. With the times of their senders, each step from a clock that is
 * behind to one that is ahead would look like time in which no session was used.
 */
export function withOwnTime(addressed: Addressed<ClientCommand>): Addressed<ClientCommand> {
  const { command } = addressed;
  if (command.type !== "sessionOpen") return addressed;
  // Commands of earlier versions lack the field.
  const limits = command.limits ?? null;
  if (limits === null) return addressed;
  return { ...addressed, command: { ...command, limits: { ...limits, now: Date.now() } } };
}

/** Members' clocks differ. A clock that is far behind the others restarts the count, and makes no session idle. */
function countedAt(room: SessionRoom, count: number, now: number): SessionRoom {
  if (Math.abs(now - room.since) < IDLE_MS) return room;
  return { ...room, since: now, quiet: count, idle: now > room.since ? room.quiet : room.idle };
}

/** The limits in a snapshot, or the initial ones if it has none because it is older. Null if they are invalid. */
export function readRoom(value: Plain | undefined): SessionRoom | null {
  if (value === undefined) return INITIAL_ROOM;
  if (value === null || typeof value !== "object" || !("bytesMax" in value)) return null;
  const { bytesMax, since, quiet, idle } = value;
  return isNatural(bytesMax) && isNatural(since) && isNatural(quiet) && isNatural(idle)
    ? { bytesMax, since, quiet, idle }
    : null;
}

export function isNatural(value: Plain | undefined): value is number {
  return typeof value === "number" && Number.isSafeInteger(value) && value >= 0;
}
