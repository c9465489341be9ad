/**
 * A founder whose first start comes late, and which joins like a new member. It begins with the first voters, so it may lead.
 *
 * In a restored history the snapshot counts as committed, though no majority need have it. Empty founders could then elect one
 * of them, and serve without the data. So one only joins if each majority has a member with the snapshot: enough were restored, or
 * the history has its birth mark, which a majority has acknowledged. It is then a member that lags behind, unless it leads unasked.
 */

import { nodeId } from "@quorate/core";
import type { Signature } from "@quorate/core";
import type { Runnable } from "../protocols/runnable.ts";
import { firstVotersOf, IdentityError } from "../server/identity.ts";
import type { Identity } from "../server/identity.ts";
import type { Introduction } from "./introduction.ts";
import { isRestored, writeRecord } from "./record.ts";
import type { AdmissionRecord } from "./record.ts";
import { majorityOf } from "./rules.ts";

type Starting = Pick<Runnable<Signature>, "firstLeader"> & { readonly dataDir: string; readonly identity: Identity };

/**
 * The record of a starting member. That of a new late founder is bound to the history of the `others` now. If none of them tells it,
 * the history counts as one without data for this start, so that restored members refuse it.
 *
 * @throws IdentityError if the member must not join restored ones, or StorageError
 */
export function withHistory(
  record: AdmissionRecord,
  others: readonly Introduction[],
  { dataDir, identity, firstLeader }: Starting,
): AdmissionRecord {
  const voters = firstVotersOf(identity);
  const isLateFounder = identity.bootstrap.length === 0 && voters.length > 0;
  if (!isLateFounder || record.standing === "admitted" || record.source !== null) return record;
  const told = others.find(({ mark }) => mark !== null) ?? others.find(isRestored);
  if (told === undefined) return { ...record, source: "" };
  const restored = others.filter(({ source, standing }) => source === told.source && standing !== "joining");
  const isInEachMajority = told.mark !== null || voters.length - restored.length < majorityOf(voters.length);
  const isLeader = firstLeader?.(voters.map(nodeId)) === identity.memberId;
  if (isRestored(told) && (isLeader || !isInEachMajority)) {
    throw new IdentityError(
      `Other members were restored from a snapshot, and ${dataDir} was not. Delete it, and restore it from the same file ` +
        `(snapshot restore)${isLeader ? "" : "; or start this member again once a majority of restored ones runs"}.`,
    );
  }
  const bound = { ...record, source: told.source ?? "", mark: told.mark };
  writeRecord(dataDir, bound);
  return bound;
}
