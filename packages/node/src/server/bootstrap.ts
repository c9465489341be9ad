/** Determines a member's identity: from its data directory, from its flags, or from the cluster that it joins. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import type { Plain } from "@quorate/core";
import { errorText } from "@quorate/core/words";
import { clusterIdOf, memberIdOf } from "../config/ids.ts";
import type { InitialMember, NodeOptions } from "../config/options.ts";
import { readUrl } from "../config/urls.ts";
import { hasFixedMembers, replacing } from "../replacing.ts";
import { isSameSet } from "../same-set.ts";
import { DATA_FILE, IDENTITY_FILE } from "../storage/file-names.ts";
import type { Member } from "../store/types.ts";
import type { Identity } from "./identity.ts";
import { answers } from "./member-words.ts";

/** The member can't be started with these flags. The message names them and a remedy. */
export class BootstrapError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "BootstrapError";
  }
}

/** The cluster knows the member, and its directory is empty. */
export class ServedBeforeError extends BootstrapError {}

type BootstrapOptions = Pick<
  NodeOptions,
  "name" | "dataDir" | "protocol" | "token" | "initialCluster" | "initialClusterState" | "advertisePeerUrls"
>;

/** Asks a member of the cluster at these addresses. */
export type AskCluster = (urls: readonly string[], question: Plain) => Promise<Plain>;

/** The identity of a member that starts for the first time. */
export async function newIdentity(options: BootstrapOptions, ask: AskCluster): Promise<Identity> {
  demandNoEtcd(options.dataDir);
  if (options.initialClusterState === "existing") {
    return await joinCluster(options, ask).catch((error: unknown) => {
      if (error instanceof BootstrapError && hasDatabase(options.dataDir))
        error.message += ` ${withoutIdentity(options.dataDir)}`;
      throw error;
    });
  }
  const identity = foundCluster(options);
  await demandUnknown(identity, options, ask);
  return identity;
}

/** Even without an identity: that was deleted, or the first start has ended before it was written. */
function hasDatabase(dataDir: string): boolean {
  return existsSync(join(dataDir, DATA_FILE));
}

function withoutIdentity(dataDir: string): string {
  return `${dataDir} has a database, but no ${IDENTITY_FILE}. If that file was lost, keep the directory and put it back: any copy of this member's will do.`;
}

/** With etcd's flags and its directory, a member would begin with an empty store beside the data that the user expects. */
function demandNoEtcd(dataDir: string): void {
  if (!existsSync(join(dataDir, "member", "wal"))) return;
  throw new BootstrapError(
    `${dataDir} has the data of an etcd member, which can't be read. Give another --data-dir, and copy the keys from the running ` +
      "etcd: etcdctl make-mirror --endpoints <etcd> <this cluster>",
  );
}

/**
 * Checks that the other members don't know this one. Otherwise its promises and acknowledged data were in a directory that is
 * lost. Ignores members that can't be reached, since at the beginning of a cluster none can.
 *
 * @throws BootstrapError if it has served this cluster before, or the cluster has begun with another protocol
 */
async function demandUnknown(
  { clusterId, memberId, protocol }: Identity,
  { initialCluster, name, dataDir, token, advertisePeerUrls }: BootstrapOptions,
  ask: AskCluster,
): Promise<void> {
  const others = initialCluster.filter((member) => member.name !== name);
  const answered = await Promise.allSettled(
    others.map(async (other) => ({
      ...answers.cluster(await ask(other.peerUrls, { type: "cluster" })),
      by: other.name,
    })),
  );
  for (const answer of answered) {
    if (answer.status === "rejected") continue;
    const { clusterId: told, protocol: theirs, members, by } = answer.value;
    const isSameCluster = told === clusterId;
    // The id of a member that joined later does not follow from its flags, and its flags name other founders. The others
    // recognise this cluster by the token, since the founders' ids depend on it.
    if (!isSameCluster && !members.some(({ id, peerUrls }) => id === memberIdOf(peerUrls, token))) continue;
    const known = members.find(({ id, peerUrls }) =>
      isSameCluster ? id === memberId : isAt(peerUrls, advertisePeerUrls),
    );
    if (known === undefined) continue;
    // The others know a member's client URLs only from that member itself.
    if (known.clientUrls.length > 0) {
      if (hasDatabase(dataDir)) {
        throw new ServedBeforeError(
          `The member ${name} (${known.id}) has served this cluster before, says ${by}. ${withoutIdentity(dataDir)} Otherwise ${replacing("the member", hasFixedMembers(theirs))}.`,
        );
      }
      throw new ServedBeforeError(
        `The member ${name} (${known.id}) has served this cluster before, says ${by}, but ${dataDir} is empty. A member that ` +
          `has lost its acknowledged data can lose the cluster's data. Put the lost directory back, but no older copy of it; ` +
          `or ${replacing("the member", hasFixedMembers(theirs))}. ` +
          `To begin a new cluster instead, stop ${by} and delete its data as well.`,
      );
    }
    if (!isSameCluster) {
      throw new BootstrapError(
        `The member ${name} (${known.id}) was added to a cluster that is running: start it with --initial-cluster-state existing.`,
      );
    }
    // Before the cluster has begun, the other member may be the wrong one. The admission decides then.
    if (theirs !== protocol && members.some(({ clientUrls }) => clientUrls.length > 0)) {
      throw new BootstrapError(`The cluster runs ${theirs}, says ${by}, not ${protocol}: give --protocol ${theirs}.`);
    }
  }
}

/**
 * The identity of a member in a cluster that begins with `initialCluster`.
 *
 * @throws BootstrapError if it is not one of them
 */
export function foundCluster({
  initialCluster,
  name,
  token,
  protocol,
}: Pick<NodeOptions, "initialCluster" | "name" | "token" | "protocol">): Identity {
  const members = initialCluster.map((member) => memberOf(member, token));
  const own = members.find((member) => member.name === name);
  if (own === undefined) {
    throw new BootstrapError(`--name is ${name}, which --initial-cluster does not name: ${namesOf(initialCluster)}.`);
  }
  const ids = members.map(({ id }) => id);
  return { version: 1, protocol, clusterId: clusterIdOf(ids), memberId: own.id, bootstrap: ids, members };
}

/**
 * Whether the flags name other founders than those with which a data directory was made. Its identity counts, not the flags, so
 * a user who has corrected them would wonder why nothing has changed.
 */
export function namesOtherFounders(
  { initialCluster, initialClusterState, token }: Pick<NodeOptions, "initialCluster" | "initialClusterState" | "token">,
  { bootstrap, clusterId }: Identity,
): boolean {
  // Without --initial-cluster, the options name this member alone.
  if (bootstrap.length === 0 || initialClusterState === "existing" || initialCluster.length === 1) return false;
  return clusterIdOf(initialCluster.map(({ peerUrls }) => memberIdOf(peerUrls, token))) !== clusterId;
}

function memberOf({ name, peerUrls }: InitialMember, token: string): Member {
  return { id: memberIdOf(peerUrls, token), name, peerUrls, clientUrls: [], isLearner: false };
}

async function joinCluster(options: BootstrapOptions, ask: AskCluster): Promise<Identity> {
  const { initialCluster, advertisePeerUrls, name, protocol } = options;
  const others = initialCluster.filter((member) => member.name !== name);
  if (others.length === 0) {
    throw new BootstrapError("--initial-cluster names no other member. To join a cluster, name those that are there.");
  }
  const complaints: string[] = [];
  let earlier: Identity | null = null;
  for (const { peerUrls, name: asked } of others) {
    try {
      const cluster = answers.cluster(await ask(peerUrls, { type: "cluster" }));
      const own = cluster.members.find(({ peerUrls: urls }) => isAt(urls, advertisePeerUrls));
      if (own === undefined) {
        complaints.push(`${asked} knows of no member at ${advertisePeerUrls.join(", ")}: add it first (member add)`);
        continue;
      }
      if (cluster.protocol !== protocol)
        throw new Error(`it runs ${cluster.protocol}: give --protocol ${cluster.protocol}`);
      const identity: Identity = {
        version: 1,
        protocol,
        clusterId: cluster.clusterId,
        memberId: own.id,
        bootstrap: [],
        members: cluster.members,
      };
      if (own.clientUrls.length === 0 && own.id !== earlier?.memberId) return identity;
      // This member has started before. If it was removed and added again, another member may have a newer list.
      earlier ??= identity;
    } catch (error) {
      complaints.push(`${asked}: ${errorText(error)}`);
    }
  }
  if (earlier !== null) return earlier;
  throw new BootstrapError(`The cluster could not be joined. ${complaints.join("; ")}.`);
}

/** The list has a member's URLs as the client that added it wrote them, and flags have them in the form of `readUrl`. */
function isAt(listed: readonly string[], advertised: readonly string[]): boolean {
  const urls = listed.map((text) => {
    const result = readUrl(text);
    return result.ok ? result.url : text;
  });
  return isSameSet([...new Set(urls)], advertised);
}

function namesOf(members: readonly InitialMember[]): string {
  return members.map(({ name }) => name).join(", ");
}
