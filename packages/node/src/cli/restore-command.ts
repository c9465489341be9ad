/** `quorate snapshot restore` creates the data directory of a new cluster's member from a snapshot. */

import { loadOptions } from "../config/load.ts";
import { protocolNames } from "../protocols/load.ts";
import { restoreMember } from "../server/restore.ts";
import { EXIT } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import type { ServeWords } from "./serve-flags.ts";
import { withSnapshot } from "./snapshot-content.ts";

/** @throws SnapshotFileError, ConfigError, BootstrapError, IdentityError or StorageError (by rejection) */
export async function snapshotRestoreCommand(file: string, words: ServeWords): Promise<ExitCode> {
  const { options, warnings } = loadOptions({
    purpose: "restore",
    ...words,
    environment: process.env,
    protocols: protocolNames,
  });
  for (const warning of warnings) process.stderr.write(`quorate: warning: ${warning}\n`);
  const { revision, memberId, clusterId } = await withSnapshot(file, async ({ header, store }) => ({
    revision: header.revision,
    ...(await restoreMember(store, options)),
  }));
  process.stdout.write(
    `Revision ${revision} restored in ${options.dataDir}, for member ${memberId} of the new cluster ${clusterId}.\n` +
      `Do the same for each other member, and then start them: npx quorate serve with these flags and its own URLs.\n`,
  );
  return EXIT.ok;
}
