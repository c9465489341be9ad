/** Refuses to start a member whose database lacks what it had acknowledged. */

import type { Signature } from "@quorate/core";
import { introductionOf, questionOf, readReception } from "../admission/introduction.ts";
import type { AdmissionRecord } from "../admission/record.ts";
import type { NodeOptions } from "../config/options.ts";
import type { ProtocolSetup, Resumption, Runnable } from "../protocols/runnable.ts";
import { hasFixedMembers, replacing } from "../replacing.ts";
import type { Storage } from "../storage/index.ts";
import type { AskCluster } from "./bootstrap.ts";
import { IdentityError } from "./identity.ts";
import type { Identity } from "./identity.ts";
import { answers } from "./member-words.ts";
import type { Question } from "./member-words.ts";
import { OlderCopyError } from "./older-copy.ts";

/**
 * Makes sure that the disk has some content. A member that has served before must not start with an empty disk, since its
 * promises would be lost.
 */
export async function demandDurable<S extends Signature>(
  runnable: Runnable<S>,
  setup: ProtocolSetup,
  storage: Storage<S["durable"]>,
  hasServed: boolean,
  { dataDir }: NodeOptions,
): Promise<void> {
  if (storage.durable !== null) return;
  if (hasServed) {
    throw new IdentityError(
      `${dataDir} belongs to the member ${setup.self}, but its database is gone. A member that has lost its ` +
        `acknowledged data can lose the cluster's data: ${replacing("this member", runnable.changeMembership === null)}.`,
    );
  }
  await storage.write(runnable.protocol.initial(runnable.config(setup)));
}

/**
 * A member that leads again without an election must have all committed entries, or it would put others in their places. It asks before
 * its protocol starts, since new entries would hide the gap. Members that don't answer are ignored.
 *
 * @throws OlderCopyError (by rejection)
 */
export async function demandCommitted(
  { lastIndex, replacedIn }: Resumption,
  { memberId, members, protocol }: Identity,
  record: AdmissionRecord,
  ask: AskCluster,
): Promise<void> {
  // Without the mark, members of an earlier history could not be told apart, as after a restore.
  if (record.mark === null) return;
  const others = members.filter(({ id }) => id !== memberId);
  const findings = await Promise.allSettled(
    others.map(async ({ id, peerUrls }) => {
      const { term, index } = answers.committed(await ask(peerUrls, { type: "committed" } satisfies Question));
      if (index <= lastIndex || term >= replacedIn) return null;
      const reception = readReception(await ask(peerUrls, questionOf(introductionOf(memberId, record))));
      if (reception?.own.mark !== record.mark) return null;
      const lost = { from: lastIndex + 1, through: index };
      return new OlderCopyError(memberId, id, lost, hasFixedMembers(protocol), true);
    }),
  );
  for (const finding of findings) if (finding.status === "fulfilled" && finding.value !== null) throw finding.value;
}
