/** Checks a data directory before its member starts. */

import type { Plain } from "@quorate/core";
import type { NodeOptions } from "../config/options.ts";
import { placeOf } from "../config/urls.ts";
import { hasFixedMembers, replacing } from "../replacing.ts";
import { IdentityError } from "../server/identity.ts";
import type { PeerLog } from "../peers/index.ts";
import type { Identity } from "../server/identity.ts";
import type { Member, MemberId } from "../store/types.ts";
import { AdmissionError, changingProtocol } from "./error.ts";
import { isRestored, newRecord, readRecord, writeRecord } from "./record.ts";
import type { AdmissionRecord } from "./record.ts";
import { introductionOf, questionOf, readReception } from "./introduction.ts";
import type { Introduction } from "./introduction.ts";
import { mayBeginWithout, mismatchOfDirectory } from "./rules.ts";
import type { Listing } from "./rules.ts";

/** Sends a question to the member at these addresses. */
type Ask = (urls: readonly string[], question: Plain) => Promise<Plain>;

/**
 * The record of `dataDir`, which is created if there is none. A directory with an identity but no record comes from an earlier
 * version and already takes part. A record without an identity may be left from a refused start with other flags, and is then
 * replaced: no member has noted it.
 *
 * @throws IdentityError if the record can't be used
 */
export function recordOf(dataDir: string, { bootstrap }: Identity, isKnown: boolean): AdmissionRecord {
  const found = readRecord(dataDir);
  if (found !== null && (isKnown || found.standing === "admitted" || isRestored(found))) return found;
  const isJoining = bootstrap.length === 0;
  const made = isKnown
    ? newRecord("admitted", "")
    : newRecord(isJoining ? "joining" : "founding", isJoining ? null : "");
  writeRecord(dataDir, made);
  return made;
}

/** @throws IdentityError if the directory belongs to another protocol */
export function demandProtocol(
  { protocol, bootstrap }: Identity,
  options: Pick<NodeOptions, "dataDir" | "protocol">,
): void {
  if (protocol === options.protocol) return;
  // A member that has joined has compared its protocol with the cluster's.
  const record = bootstrap.length === 0 ? null : readRecord(options.dataDir);
  const advice =
    record === null || record.standing === "admitted"
      ? `Give --protocol ${protocol}, or another --data-dir for a new cluster.`
      : `${changingProtocol(options.dataDir, record, options.protocol)} Otherwise keep it, and give --protocol ${protocol}.`;
  throw new IdentityError(`${options.dataDir} was made by --protocol ${protocol}, not ${options.protocol}. ${advice}`);
}

/**
 * Refuses a new directory if its member has started before. The members that knew the other directory may be gone, but the
 * cluster's list of members, which `identity` has from the directory's creation, tells that there was one. This comes before
 * anything is written, so that the member's replacement finds the directory empty.
 *
 * @throws AdmissionError, or IdentityError if the record can't be used
 */
export function demandFirst(dataDir: string, { memberId, members, protocol }: Identity, isKnown: boolean): void {
  const own = members.find(({ id }) => id === memberId);
  if (own === undefined || !hasStarted(own)) return;
  const standing = readRecord(dataDir)?.standing ?? (isKnown ? "admitted" : "joining");
  const mismatch = mismatchOfDirectory(standing === "admitted");
  if (mismatch !== null) throw new AdmissionError(mismatch, memberId, dataDir, [], hasFixedMembers(protocol));
}

/**
 * Refuses another member's directory, or a copy of it: with one member's promises in two processes, acknowledged data could be
 * lost. The flags show it, since the name and an address are those of another member in the list.
 *
 * @param listed the members in the store; none before the cluster has begun
 * @throws IdentityError
 */
export function demandOwn(
  { dataDir, name, advertisePeerUrls }: Pick<NodeOptions, "dataDir" | "name" | "advertisePeerUrls">,
  { memberId, members: first, protocol }: Identity,
  listed: readonly Member[],
): void {
  const members = listed.length === 0 ? first : listed;
  const own = members.find(({ id }) => id === memberId);
  const other = members.find(
    ({ id, peerUrls }) => id !== memberId && peerUrls.some((url) => advertisePeerUrls.includes(url)),
  );
  // A member may get another name, and two may exchange their addresses, but hardly both at once.
  if (own === undefined || other === undefined || own.name === "" || own.name === name) return;
  throw new IdentityError(
    `${dataDir} has the data of the member ${own.name} (${memberId}), but --name is ${name}, and its address belongs to ${other.id}. ` +
      `Never start two members with one's data, nor with a copy: acknowledged data could be lost. Give ${name} its own directory. ` +
      `If that is lost, ${replacing(other.id, hasFixedMembers(protocol))}.`,
  );
}

/** Tells the user if the others look for this member at other addresses than its flags have: they can't reach it then. */
export function warnOfMove(
  { name, advertisePeerUrls }: Pick<NodeOptions, "name" | "advertisePeerUrls">,
  { memberId }: Identity,
  listed: readonly Member[],
  log: Pick<PeerLog, "warn">,
): void {
  const own = listed.find(({ id }) => id === memberId);
  const places = new Set(advertisePeerUrls.map(placeOf));
  if (own === undefined || own.peerUrls.some((url) => places.has(placeOf(url)))) return;
  log.warn(
    { listed: own.peerUrls, advertised: advertisePeerUrls },
    "the list of members has another address for this one. If it has moved, tell the others: " +
      `quorate member update ${name} --peer-urls ${advertisePeerUrls.join(",")}. That needs a quorum: if most members have ` +
      "moved at once, save a snapshot of one, and restore all from it",
  );
}

/** Tells the user if this member has begun a cluster alone and is still alone, although its flags name others. */
export function warnIfAlone(
  { name, initialCluster }: Pick<NodeOptions, "name" | "initialCluster">,
  { bootstrap }: Identity,
  { source }: AdmissionRecord,
  listed: readonly Member[],
  log: Pick<PeerLog, "warn">,
): void {
  if (bootstrap.length !== 1 || listed.length > 1 || initialCluster.length <= 1) return;
  const together =
    source === ""
      ? ""
      : ". If all were to be restored together, stop this member before clients write, and restore all with --initial-cluster: " +
        "writes since the snapshot are lost then";
  log.warn(
    { others: initialCluster.map((member) => member.name).filter((other) => other !== name) },
    "this member serves as a cluster of its own, apart from the others that --initial-cluster names, since its data directory " +
      `was made for it alone. Add them with quorate member add, and start them with empty directories${together}`,
  );
}

/**
 * Asks the other members whether they would refuse this directory, so that a mistake is reported at once. Members that can't be
 * reached are asked later; until then the directory does not take part. Returns the introductions of those that have answered.
 *
 * @throws AdmissionError (by rejection)
 */
export async function demandWelcome(
  dataDir: string,
  { memberId, members, protocol }: Identity,
  record: AdmissionRecord,
  ask: Ask,
): Promise<readonly Introduction[]> {
  if (record.standing === "admitted") return [];
  const question = questionOf(introductionOf(memberId, record));
  const others = members.filter(({ id }) => id !== memberId);
  const answers = await Promise.allSettled(
    others.map(async ({ peerUrls }) => readReception(await ask(peerUrls, question))),
  );
  const receptions = answers.flatMap((answer) => (answer.status === "fulfilled" ? (answer.value ?? []) : []));
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ id }) => id);
  const refusals = receptions.filter(({ own, mismatch }) => mismatch !== null && own.standing === "admitted");
  const final = refusals.find((refusal) => !mayBeginWithout(refusal, record, voters, refusals.length));
  if (final !== undefined && final.mismatch !== null)
    throw new AdmissionError(final.mismatch, memberId, dataDir, [final.own.member], hasFixedMembers(protocol));
  return receptions.map(({ own }) => own);
}

/**
 * The other members that decide whether a new directory takes part. Learners don't, since the cluster does not depend on them. A
 * joining member does not wait for others that were added and have not started either.
 */
export function othersOf(identity: Identity): readonly MemberId[] {
  const others = otherVotersOf(identity);
  const started = identity.bootstrap.length === 0 ? others.filter(hasStarted) : [];
  return (started.length > 0 ? started : others).map(({ id }) => id);
}

function otherVotersOf({ memberId, members }: Identity): readonly Member[] {
  return members.filter(({ id, isLearner }) => id !== memberId && !isLearner);
}

/** What a list of members means for a new directory of the member `memberId`. */
export function listingOf(identity: Identity): Listing {
  const own = identity.members.find(({ id }) => id === identity.memberId);
  const others = { voters: otherVotersOf(identity).map(({ id }) => id), deciding: othersOf(identity) };
  return own === undefined ? { own: "missing", ...others } : { own: hasStarted(own) ? "started" : "new", ...others };
}

/** The other members know a member's client URLs only from that member itself. */
function hasStarted({ clientUrls }: Member): boolean {
  return clientUrls.length > 0;
}
