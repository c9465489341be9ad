/** Creates the admission of a starting node. */

import { join } from "node:path";
import { nodeId } from "@quorate/core";
import { errorText } from "@quorate/core/words";
import type { PeerLog, Peers } from "../peers/index.ts";
import type { NodeOptions } from "../config/options.ts";
import { hasFixedMembers, replacing } from "../replacing.ts";
import { namesOtherFounders } from "../server/bootstrap.ts";
import type { Identity } from "../server/identity.ts";
import { writeWhole } from "../server/whole-file.ts";
import { HEARD_FILE } from "../storage/file-names.ts";
import type { MemberId } from "../store/types.ts";
import { Admission } from "./admission.ts";
import { HeardDirectories, readHeard } from "./heard.ts";
import { othersOf } from "./prepare.ts";
import { writeRecord } from "./record.ts";
import type { AdmissionRecord } from "./record.ts";

/** How long an exchange of directories may take. */
const EXCHANGE_MS = 5_000;

/**
 * A receiver for unknown members that are turned away. It logs one hint while this member is not admitted: if all members that it
 * knows were replaced, none of them can admit or refuse it.
 */
export function hintOnUnknown(
  admission: Pick<Admission, "isAdmitted">,
  { members, protocol }: Identity,
  log: Pick<PeerLog, "warn">,
): (peer: MemberId) => void {
  let hasWarned = false;
  return (peer) => {
    // A known member may connect before the transport has its address.
    if (hasWarned || admission.isAdmitted || members.some(({ id }) => id === peer)) return;
    hasWarned = true;
    log.warn(
      { peer },
      "this member is not admitted yet, and turns away members that it does not know. If it keeps waiting, name the present " +
        `members in --initial-cluster, and start it again. If it has lost its disk, ${replacing("this member", hasFixedMembers(protocol))}`,
    );
  };
}

/**
 * @param place the data directory, which may be renamed while the member runs
 * @param peers null until the transport is open
 * @throws IdentityError if the file can't be used
 */
export function openHeard(
  place: () => string,
  record: AdmissionRecord,
  peers: () => Pick<Peers, "ask" | "status"> | null,
  log: Pick<PeerLog, "debug" | "warn">,
): HeardDirectories {
  let isFailing = false;
  return new HeardDirectories({
    record,
    heard: readHeard(place()),
    write: (heard) => {
      const file = join(place(), HEARD_FILE);
      try {
        writeWhole(file, heard);
        isFailing = false;
      } catch (error) {
        const text = "a file can't be written: until it can, this member may not join, or help others to join";
        if (!isFailing) log.warn({ file, reason: errorText(error) }, text);
        isFailing = true;
        throw error;
      }
    },
    ask: (to, question) =>
      peers()?.ask(nodeId(to), question, EXCHANGE_MS) ?? Promise.reject(new Error("the member is starting")),
    connected: () => (peers()?.status() ?? []).filter(({ isConnected }) => isConnected).map(({ peer }) => peer),
    onFailure: (peer, reason) => {
      log.debug({ peer, reason }, "the ids of data directories could not be exchanged");
    },
  });
}

export function openAdmission(given: {
  readonly options: Pick<
    NodeOptions,
    "dataDir" | "initialCluster" | "initialClusterState" | "initialClusterQuorum" | "token"
  >;
  readonly identity: Identity;
  readonly admission: AdmissionRecord;
  readonly heard: HeardDirectories;
  /** As for `openHeard`. */
  readonly place: () => string;
  readonly peers: () => Pick<Peers, "ask" | "status"> | null;
  readonly log: PeerLog;
  readonly voters: () => readonly MemberId[];
  readonly onAdmitted: () => void;
  readonly onRefused: (error: Error) => void;
}): Admission {
  const { options, identity, admission: record, heard, log, voters, onAdmitted, onRefused } = given;
  const { dataDir } = options;
  const waitsForAll = options.initialClusterQuorum === "all";
  if (record.standing !== "admitted") {
    const text =
      waitsForAll && record.standing === "founding"
        ? "with --initial-cluster-quorum all, a new cluster begins once all its members run"
        : "this member takes part once enough of the others have noted that";
    log.info({ dataDir }, `the data directory is new: ${text}`);
    // An only founder takes part at once, so its directory must not be deleted later: `warnIfAlone` has the advice for it.
    if (identity.bootstrap.length > 1 && namesOtherFounders(options, identity)) {
      const remedy = record.source === "" ? "delete it" : "delete it, restore the snapshot again with these flags";
      const founders = identity.members.map(({ name, peerUrls }) => `${name}=${peerUrls.join(",")}`).join(",");
      log.warn(
        { dataDir, founders },
        "--initial-cluster or --initial-cluster-token have changed since the data directory was made, and are ignored. It has not " +
          `taken part yet: ${remedy}, and start this member again`,
      );
    }
  }
  let hasWarned = false;
  let loggedLists = "";
  let loggedMissing = "";
  const admission: Admission = new Admission({
    self: identity.memberId,
    dataDir,
    protocol: identity.protocol,
    record,
    write: (changed) => {
      writeRecord(given.place(), changed);
      heard.onRecord(changed);
    },
    hasHeardOfOther: (member, directory) => heard.hasOther(member, directory),
    others: othersOf(identity),
    isFixed: hasFixedMembers(identity.protocol),
    waitsForAll,
    voters,
    onAdmitted: () => {
      log.info({ dataDir }, "this member is admitted to the cluster");
      onAdmitted();
    },
    onWaiting: (listings) => {
      const lists = [...listings].map(([id, listing]) => `${id} names ${listing.voters.join(", ")}`).join("; ");
      if (lists === loggedLists) return;
      loggedLists = lists;
      log.info(
        { lists },
        "this member waits until a majority of the other voters runs, and all of these name the same voters",
      );
    },
    onMissing: (ids) => {
      const missing = identity.members
        .filter(({ id }) => ids.includes(id))
        .map(({ name }) => name)
        .join(", ");
      if (missing === loggedMissing) return;
      loggedMissing = missing;
      log.warn(
        { missing },
        "with --initial-cluster-quorum all, the cluster waits until these members run, with --initial-cluster-state new",
      );
    },
    onUnable: () => {
      if (hasWarned) return;
      hasWarned = true;
      log.warn(
        {},
        "other members run an earlier version, which can't admit this one: it takes part once a majority of them is upgraded",
      );
    },
    onOldMember: (peer) => {
      const condition = waitsForAll ? "all are restored and run" : "a majority of restored members runs";
      log.warn(
        { peer },
        `another member still has the data from before the restore. This one takes part once ${condition}. If ` +
          "the other's data are later, stop all before clients write, and restore all from a snapshot of that member",
      );
    },
    onMarked: () => spreadMark(admission, given.peers(), log),
    onRefused,
  });
  return admission;
}

/** A snapshot does not contain the mark. A member that gets one instead of the entry would make a second mark when it leads. */
function spreadMark(admission: Admission, peers: Pick<Peers, "ask" | "status"> | null, log: PeerLog): void {
  for (const { peer } of peers?.status() ?? []) {
    peers?.ask(peer, admission.question(), EXCHANGE_MS).catch((error: unknown) => {
      log.debug({ peer, reason: errorText(error) }, "a member will get the history's mark with the next connection");
    });
  }
}
