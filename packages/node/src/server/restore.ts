/**
 * Creates a data directory from a snapshot. Each member of a new cluster begins with the same data, and with new members in
 * place of those in the snapshot.
 */

import { createHash } from "node:crypto";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { nodeId } from "@quorate/core";
import type { Signature } from "@quorate/core";
import { newRecord, readRecord, writeRecord } from "../admission/record.ts";
import { encode } from "../codec.ts";
import type { NodeOptions } from "../config/options.ts";
import { encodedEntriesOf, Page } from "../pages/page.ts";
import { loadProtocol } from "../protocols/load.ts";
import type { Runnable } from "../protocols/index.ts";
import { readContents } from "../storage/contents.ts";
import { systemError, withLastStep } from "../storage/error.ts";
import { MEMBER_FILES } from "../storage/file-names.ts";
import { holdDirectory, openHeld } from "../storage/storage.ts";
import { lessorTermOf, storeMachine, withMembers } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { Member } from "../store/types.ts";
import { BootstrapError, foundCluster } from "./bootstrap.ts";
import { readIdentity, writeIdentity } from "./identity.ts";
import type { Identity } from "./identity.ts";
import { adviceOnMark, isRestoring, markRestoring, unmarkRestoring } from "./restore-mark.ts";

/** The identity for the restored member. */
export type RestoreOptions = Pick<NodeOptions, "name" | "dataDir" | "protocol" | "initialCluster" | "token">;

/**
 * Creates the data directory of the member `options.name` with the content of `store`. If this does not finish, the member
 * does not start there, and a restore can begin again.
 *
 * @throws BootstrapError, IdentityError or StorageError (by rejection) if there is one already, or it can't be created
 */
export async function restoreMember(store: StoreState, options: RestoreOptions): Promise<Identity> {
  const protocol = await loadProtocol(options.protocol);
  if (protocol === null) throw new BootstrapError(`There is no protocol ${options.protocol}.`);
  const { dataDir } = options;
  // Before the lock as well, for the better message if that member is running.
  demandNoMember(dataDir);
  const identity = foundCluster(options);
  try {
    const held = await holdDirectory(dataDir);
    try {
      begin(dataDir);
      await protocol((runnable) => write(runnable, forNewCluster(store, identity.members), options, identity));
      writeRecord(dataDir, newRecord("founding", sourceOf(store)));
      writeIdentity(dataDir, identity);
      unmarkRestoring(dataDir);
    } finally {
      await held.release();
    }
  } catch (error) {
    throw withLastStep(error, "run quorate snapshot restore again");
  }
  return identity;
}

/** The mark does not count if a member has taken part since: earlier versions start in spite of it. */
function demandNoMember(dataDir: string): void {
  const hasIdentity = readIdentity(dataDir) !== null;
  const standing = readRecord(dataDir)?.standing;
  const isUnfinished = isRestoring(dataDir) && standing === "founding";
  if (standing === "admitted" || (hasIdentity && !isUnfinished)) {
    const advice = isRestoring(dataDir) ? ` ${adviceOnMark(dataDir)}` : "";
    throw new BootstrapError(
      `${dataDir} belongs to a member already. Give a directory that is not there yet.${advice}`,
    );
  }
}

/** Marks the directory, and removes the files of an unfinished restore, which may be torn. The caller has the lock. */
function begin(dataDir: string): void {
  demandNoMember(dataDir);
  if (!isRestoring(dataDir) && (readContents(dataDir)?.written ?? null) !== null) {
    throw new BootstrapError(`${dataDir} has data already. Give a directory that is not there yet.`);
  }
  markRestoring(dataDir);
  try {
    for (const name of MEMBER_FILES) rmSync(join(dataDir, name), { force: true });
  } catch (error) {
    throw systemError(dataDir, "removing the files of an unfinished restore", error);
  }
}

/**
 * The hash of the snapshot. It lets members detect that they were restored from different snapshots, or that one was not
 * restored.
 */
function sourceOf(store: StoreState): string {
  const hash = createHash("sha256");
  for (const chunk of storeMachine.toChunks(store))
    hash.update(chunk instanceof Page ? encodedEntriesOf(chunk) : encode(chunk));
  return hash.digest("hex");
}

async function write<S extends Signature>(
  runnable: Runnable<S>,
  store: StoreState,
  { dataDir }: RestoreOptions,
  { clusterId, memberId, bootstrap }: Identity,
): Promise<void> {
  const storage = await openHeld(
    { directory: dataDir, identity: { clusterId, memberId }, layout: runnable.layout, sync: true },
    () => Promise.resolve(),
  );
  try {
    const chunks = storeMachine.toChunks(store).map((chunk) => (chunk instanceof Page ? Page.copyOf(chunk) : chunk));
    // A leader manages leases from its term on, which must be above that of the previous leader.
    await storage.write(runnable.restored(chunks, lessorTermOf(store), bootstrap.map(nodeId)));
  } finally {
    await storage.close();
  }
}

/**
 * A message raises a new member's term by this much at most, so it could need minutes for a higher one. These come from protocols that
 * count rounds, or changes of members in the upper digits.
 */
const TERM_MAX = 2 ** 20;

/** The data with other members. No leader of the previous cluster is left, so terms can begin again. */
function forNewCluster(store: StoreState, members: readonly Member[]): StoreState {
  return withMembers(lessorTermOf(store) < TERM_MAX ? store : { ...store, lessorTerm: 1 }, members);
}
