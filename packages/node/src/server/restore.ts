/**
 * Creates a data directory from a snapshot. Each member of a new cluster begins with the same data, and with new members in
 * place of those in the snapshot.
 */

import { createHash } from "node:crypto";
import { nodeId } from "@quorate/core";
import type { Signature } from "@quorate/core";
import { newRecord, writeRecord } from "../admission/record.ts";
import { encode } from "../codec.ts";
import type { NodeOptions } from "../config/options.ts";
import { encodedEntriesOf, Page } from "../pages/page.ts";
import { loadProtocol } from "../protocols/load.ts";
import type { Runnable } from "../protocols/index.ts";
import { openStorage } from "../storage/index.ts";
import { lessorTermOf, storeMachine, withMembers } from "../store/index.ts";
import type { StoreState } from "../store/state.ts";
import type { Member } from "../store/types.ts";
import { BootstrapError, foundCluster } from "./bootstrap.ts";
import { readIdentity, writeIdentity } from "./identity.ts";
import type { Identity } from "./identity.ts";

/** The identity for the restored member. */
export type RestoreOptions = Pick<NodeOptions, "name" | "dataDir" | "protocol" | "initialCluster" | "token">;

/**
 * Creates the data directory of the member `options.name` with the content of `store`.
 *
 * @throws BootstrapError, IdentityError or StorageError (by rejection) if there is one already, or it can't be created
 */
export async function restoreMember(store: StoreState, options: RestoreOptions): Promise<Identity> {
  const protocol = await loadProtocol(options.protocol);
  if (protocol === null) throw new BootstrapError(`There is no protocol ${options.protocol}.`);
  if (readIdentity(options.dataDir) !== null) {
    throw new BootstrapError(`${options.dataDir} belongs to a member already. Give a directory that is not there yet.`);
  }
  const identity = foundCluster(options);
  await protocol((runnable) => write(runnable, forNewCluster(store, identity.members), options, identity));
  writeRecord(options.dataDir, newRecord("founding", sourceOf(store)));
  writeIdentity(options.dataDir, identity);
  return identity;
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
  const storage = await openStorage({
    directory: dataDir,
    identity: { clusterId, memberId },
    layout: runnable.layout,
    sync: true,
  });
  try {
    if (storage.durable !== null) {
      throw new BootstrapError(`${dataDir} has data already. Give a directory that is not there yet.`);
    }
    const chunks = storeMachine.toChunks(store).map((chunk) => (chunk instanceof Page ? Page.copyOf(chunk) : chunk));
    // A leader manages leases from its term on, which must be above that of the previous leader.
    await storage.write(runnable.restored(chunks, lessorTermOf(store), bootstrap.map(nodeId)));
  } finally {
    await storage.close();
  }
}

/**
 * From here on, terms come from protocols that count changes of members in the upper digits. A new member of another protocol
 * would need thousands of steps to get there.
 */
const TERM_MAX = 2 ** 32;

/** The data with other members. No leader of the previous cluster is left, so terms can begin again. */
function forNewCluster(store: StoreState, members: readonly Member[]): StoreState {
  return withMembers(lessorTermOf(store) < TERM_MAX ? store : { ...store, lessorTerm: 1 }, members);
}
