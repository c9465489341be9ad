import { replacing } from "../replacing.ts";
import { IdentityError } from "../server/identity.ts";
import type { MemberId } from "../store/types.ts";
import type { Mismatch } from "./introduction.ts";
import { isRestored } from "./record.ts";
import type { AdmissionRecord } from "./record.ts";

/** A member can't take part in its cluster with its data directory. */
export class AdmissionError extends Error {
  /**
   * @param by the other members that have refused it; none if the list of members shows the reason
   * @param isFixed whether the cluster's members never change
   */
  constructor(mismatch: Mismatch, member: MemberId, dataDir: string, by: readonly MemberId[] = [], isFixed = false) {
    const reason = mend(mismatch, by.join(" and "), replacing("this member", isFixed));
    super(`The member ${member} can't take part with the data in ${dataDir}: ${reason}.`);
    this.name = "AdmissionError";
  }
}

function mend(mismatch: Mismatch, by: string, replace: string): string {
  switch (mismatch) {
    case "otherDirectory":
      return (
        `it has served this cluster before, from a directory that is gone${by === "" ? "" : `, says ${by}`}. A member that has ` +
        `lost acknowledged data can lose the cluster's data. Put that directory back, but no older copy of it; or ${replace}`
      );
    case "otherHistory":
      return (
        `its data have another history than those of ${by}. The cluster was created again or restored from a snapshot, and not ` +
        `all members with it. If the data of ${by} are right, ${replace}. If not, stop ${by}, and restore all ` +
        "members from the same snapshot, which this one can save while it runs alone. Writes that only the others have are lost then"
      );
  }
}

/** The refusal of a new directory by the majority `by`, which runs the protocol `theirs`. */
export function otherProtocolError(
  {
    dataDir,
    protocol,
    record,
  }: { readonly dataDir: string; readonly protocol: string; readonly record: AdmissionRecord },
  theirs: string,
  by: readonly MemberId[],
): IdentityError {
  return new IdentityError(
    `This member runs --protocol ${protocol}, but a majority runs ${theirs}: ${by.join(", ")}. ` +
      `${changingProtocol(dataDir, record, theirs)} Otherwise stop all members, and begin again with new directories.`,
  );
}

/** How a member whose directory has not taken part gets another protocol. */
export function changingProtocol(dataDir: string, record: AdmissionRecord, protocol: string): string {
  const steps = isRestored(record) ? "restore and start" : "start";
  return `If the cluster is to run ${protocol}, delete ${dataDir}, which has not taken part yet, and ${steps} this member with --protocol ${protocol}.`;
}

/** The reason for the log when a connection is closed. `who` is the member with an unexpected directory. */
export function reasonOf(mismatch: Mismatch, who: MemberId): string {
  switch (mismatch) {
    case "otherDirectory":
      return `the member ${who} was known with another data directory: it has lost that and has to be replaced, or the cluster was created again`;
    case "otherHistory":
      return "the data of the two members have different histories: the cluster was created again, or restored from a snapshot, without one of them";
  }
}
