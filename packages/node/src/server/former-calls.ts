/** A member's arguments and results as the first release had them, so that programs for it keep working. */

import { membersOf } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { ClientCommand, SessionOpen } from "../store/types.ts";
import { MemberError } from "./backend.ts";
import type { Backup, MemberStatus } from "./backend.ts";
import { snapshotFile } from "./snapshot-file.ts";

/** The opening of a session had no limits. */
export type FormerCommand = Omit<SessionOpen, "limits">;

export function commandOf(given: ClientCommand | FormerCommand): ClientCommand {
  return given.type === "sessionOpen" ? { limits: null, ...given } : given;
}

/** The former names of `term`, `index` and `appliedIndex`. */
export type FormerStatus = { readonly raftTerm: number; readonly raftIndex: number; readonly raftAppliedIndex: number };

export function withFormerNames(status: MemberStatus): MemberStatus & FormerStatus {
  return { raftTerm: status.term, raftIndex: status.index, raftAppliedIndex: status.appliedIndex, ...status };
}

/** A snapshot that is used without `await`. Deletions are finished and unsaved pages encoded in one turn, so other clients may have to wait. */
export type FormerBackup = Pick<Backup, "size" | "chunks">;

/** Gives a promised snapshot the fields of a snapshot of `store`, which is only made if one of them is read. */
export function withFormerFields(
  promised: Promise<Backup>,
  store: StoreState,
  header: Parameters<typeof snapshotFile>[1],
): Promise<Backup> & FormerBackup {
  // If the caller does not wait for the promise, its error would end the process.
  promised.catch(() => undefined);
  let backup: Backup | null = null;
  const atOnce = (): Backup => {
    if (membersOf(store).length === 0) throw new MemberError("noLeader");
    return (backup ??= snapshotFile(store, header));
  };
  const fields = {
    size: { enumerable: true, get: () => atOnce().size },
    chunks: { enumerable: true, get: () => atOnce().chunks },
  };
  return Object.defineProperties(promised, fields) as Promise<Backup> & FormerBackup;
}
