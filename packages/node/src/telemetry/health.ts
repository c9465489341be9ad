/** A member's health in etcd's terms (`server/etcdserver/api/etcdhttp/health.go`, github etcd-io/etcd). */

import { errorText } from "@quorate/core/words";
import type { Backend } from "../server/backend.ts";
import { alarmsOf, membersOf } from "../store/index.ts";

export type HealthSource = {
  /** Whether a leader is known. */
  hasLeader(): boolean;
  /** The raised alarms of all members, by etcd's names: `NOSPACE`, `CORRUPT`. */
  alarms(): readonly string[];
  /** Resolves when this member has everything that any member had; rejects if that can't be determined in time. */
  linearize(): Promise<void>;
  /** Whether this member is a learner. Without this function, it is not. */
  isLearner?(): boolean;
};

/** The health of this member. */
export function healthSourceOf(
  member: Pick<Backend, "leader" | "store" | "linearize"> & Partial<Pick<Backend, "memberId">>,
): HealthSource {
  return {
    hasLeader: () => member.leader !== null,
    alarms: () => alarmsOf(member.store()).map(({ alarm }) => (alarm === "noSpace" ? "NOSPACE" : "CORRUPT")),
    linearize: () => member.linearize(),
    isLearner: () => membersOf(member.store()).some(({ id, isLearner }) => id === member.memberId && isLearner),
  };
}

export type Health = { readonly isHealthy: true } | { readonly isHealthy: false; readonly reason: string };

/** With `serializable`, only this member is checked; `exclude` lists alarms and checks to ignore. */
export type HealthQuestion = { readonly serializable: boolean; readonly exclude: readonly string[] };

export async function healthOf(source: HealthSource, { serializable, exclude }: HealthQuestion): Promise<Health> {
  const alarm = source.alarms().find((name) => !exclude.includes(name));
  if (alarm !== undefined) return { isHealthy: false, reason: `ALARM ${alarm}` };
  if (serializable) return { isHealthy: true };
  if (!source.hasLeader()) return { isHealthy: false, reason: "RAFT NO LEADER" };
  try {
    await source.linearize();
  } catch (error) {
    return { isHealthy: false, reason: `QGET ERROR:${errorText(error)}` };
  }
  return { isHealthy: true };
}

/**
 * Whether clients should be sent to this member, as in etcd 3.5. Without space it still serves reads and deletions, which make
 * room, so it stays in service. A learner refuses most calls.
 */
export async function readinessOf(source: HealthSource, { serializable, exclude }: HealthQuestion): Promise<Health> {
  const health = await healthOf(source, { serializable, exclude: [...exclude, "NOSPACE"] });
  if (!health.isHealthy || exclude.includes("non_learner")) return health;
  // This comes last, since a new member only finds itself in the list once it has caught up.
  return source.isLearner?.() === true ? { isHealthy: false, reason: "LEARNER" } : health;
}
