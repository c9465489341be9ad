/** The identity of a data directory, which is determined when it is created. Later starts use this instead of their flags. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "@quorate/core/words";
import * as z from "zod";
import { clusterIdOf } from "../config/ids.ts";
import { REPLACING_ANY } from "../replacing.ts";
import { memberSchema } from "../store/commands.ts";
import type { Member, MemberId } from "../store/types.ts";
import { IDENTITY_FILE } from "../storage/file-names.ts";
import { writeWhole } from "./whole-file.ts";

const memberId = z.string().regex(/^[0-9a-f]{16}$/);

/** The identity of a data directory. */
export type Identity = {
  readonly version: 1;
  readonly protocol: string;
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** The cluster's first voters, if this member was one of them; empty if it joined later. */
  readonly bootstrap: readonly MemberId[];
  /** The first members of the cluster, as clients see them; for a joining member, the members that it knows. */
  readonly members: readonly Member[];
};

const identitySchema: z.ZodType<Identity> = z.strictObject({
  version: z.literal(1),
  protocol: z.string(),
  clusterId: memberId,
  memberId,
  bootstrap: z.array(memberId),
  members: z.array(memberSchema),
});

/**
 * The voters with which the protocol begins. A founder may have started late and joined like a new member. If the members had not
 * changed by then, no configuration in the log names them; the cluster's id shows that its list has the first voters.
 */
export function firstVotersOf({ bootstrap, clusterId, members }: Identity): readonly MemberId[] {
  const listed = members.map(({ id }) => id);
  return bootstrap.length === 0 && clusterIdOf(listed) === clusterId ? listed : bootstrap;
}

/** The data directory can't be used. The message names a remedy. */
export class IdentityError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "IdentityError";
  }
}

/** An older copy of the directory would not do: it lacks what this member has promised and acknowledged since. */
const REPLACE = `To go on, ${REPLACING_ANY}.`;

/** The identity in `directory`, or null if there is none yet. */
export function readIdentity(directory: string): Identity | null {
  const path = join(directory, IDENTITY_FILE);
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return null;
    throw new IdentityError(`${path} can't be read: ${errorText(error)}.`);
  }
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    throw new IdentityError(`${path} is not JSON. ${REPLACE}`);
  }
  const read = identitySchema.safeParse(value);
  if (!read.success) {
    throw new IdentityError(
      `${path} is not what this version of quorate writes (${z.prettifyError(read.error)}). Use the version that made it.`,
    );
  }
  demandConsistent(read.data, path);
  return read.data;
}

/**
 * The database also contains the ids of cluster and member. Only this file has the first voters, from which the cluster's id
 * follows.
 */
function demandConsistent({ clusterId, memberId, bootstrap }: Identity, path: string): void {
  if (bootstrap.length === 0) return;
  if (clusterIdOf(bootstrap) === clusterId && bootstrap.includes(memberId)) return;
  throw new IdentityError(
    `${path} is damaged: the cluster ${clusterId} did not begin with ${bootstrap.join(", ")}. ${REPLACE}`,
  );
}

/** Writes the identity so that a crash leaves either the complete file or none. */
export function writeIdentity(directory: string, identity: Identity): void {
  writeWhole(join(directory, IDENTITY_FILE), identity);
}
