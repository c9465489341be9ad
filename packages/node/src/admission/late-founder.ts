/**
 * A founder whose first start comes late, and which joins like a new member. It begins with the first voters, so it may lead.
 *
 * In a restored history the snapshot counts as committed, though no majority need have it. Empty founders could then elect one
 * of them, and serve without the data. So they are refused until the history has its birth mark: that is a command after the
 * snapshot, which a majority has acknowledged. From then on they are members that lag behind, except one that leads unasked.
 */

import { nodeId } from "@quorate/core";
import type { Signature } from "@quorate/core";
import type { Runnable } from "../protocols/runnable.ts";
import { firstVotersOf, IdentityError } from "../server/identity.ts";
import type { Identity } from "../server/identity.ts";
import type { Introduction } from "./introduction.ts";
import { isRestored, writeRecord } from "./record.ts";
import type { AdmissionRecord } from "./record.ts";

type Starting = Pick<Runnable<Signature>, "firstLeader"> & { readonly dataDir: string; readonly identity: Identity };

/**
 * The record of a starting member. That of a new late founder is bound to the history of the `others` now. If none of them tells it,
 * the history counts as one without data, and restored members refuse the directory later.
 *
 * @throws IdentityError if the member must not join restored ones, or StorageError
 */
export function withHistory(
  record: AdmissionRecord,
  others: readonly Introduction[],
  { dataDir, identity, firstLeader }: Starting,
): AdmissionRecord {
  if (record.standing === "admitted" || !isLateFounder(identity)) return record;
  const histories = [record, ...others];
  const marked = histories.find(({ mark }) => mark !== null);
  const bound = { ...record, source: marked?.source ?? "", mark: marked?.mark ?? null };
  const isLeader = firstLeader?.(firstVotersOf(identity).map(nodeId)) === identity.memberId;
  if (marked === undefined ? histories.some(isRestored) : isLeader && isRestored(marked)) {
    throw new IdentityError(
      `Other members were restored from a snapshot, and ${dataDir} was not. Delete it, and restore it from the same file ` +
        `(snapshot restore)${isLeader ? "" : "; or start this member again once the others serve"}.`,
    );
  }
  writeRecord(dataDir, bound);
  return bound;
}

function isLateFounder(identity: Identity): boolean {
  return identity.bootstrap.length === 0 && firstVotersOf(identity).length > 0;
}
