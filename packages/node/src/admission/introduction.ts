/** The introduction with which a connection between members begins: the id and the history of each one's data directory. */

import type { Plain } from "@quorate/core";
import * as z from "zod";
import type { MemberId } from "../store/types.ts";
import type { AdmissionRecord } from "./record.ts";

/** A member with this feature reads an introduction that names the protocol. */
export const NAMED_PROTOCOL = "namedProtocol";

/** A member's description of its data directory. */
export type Introduction = Pick<AdmissionRecord, "directory" | "standing" | "source" | "mark"> & {
  readonly member: MemberId;
  /** Only in a question to a member with the feature `NAMED_PROTOCOL`, and in its answer. */
  readonly protocol?: string;
};

/**
 * The reason why two members must not communicate:
 *
 * - otherDirectory: one of them was known with another data directory, so it has lost that, or the cluster was created again
 * - otherHistory: their logs began separately
 */
export type Mismatch = "otherDirectory" | "otherHistory";

/** `wasFounding` if the answering member was founding when it first met the other. */
export type Reception = {
  readonly own: Introduction;
  readonly mismatch: Mismatch | null;
  readonly wasFounding: boolean;
  /**
   * Only in the refusal of a new restored directory, and only if the voters are still the first ones. Earlier versions don't send it, and
   * take such an answer for none.
   */
  readonly voters?: readonly MemberId[];
};

const introduction: z.ZodType<Introduction> = z.strictObject({
  member: z.string(),
  directory: z.string(),
  standing: z.enum(["founding", "joining", "admitted"]),
  source: z.string().nullable(),
  mark: z.string().nullable(),
  protocol: z.string().exactOptional(),
});
const question = z.strictObject({ type: z.literal("introduce"), introduction });
const reception: z.ZodType<Reception> = z.strictObject({
  own: introduction,
  mismatch: z.enum(["otherDirectory", "otherHistory"]).nullable(),
  wasFounding: z.boolean(),
  voters: z.array(z.string()).exactOptional(),
});

/** The introduction in another member's question, or null for other questions. */
export function readIntroduction(asked: Plain): Introduction | null {
  const read = question.safeParse(asked);
  return read.success ? read.data.introduction : null;
}

export function introductionOf(member: MemberId, { directory, standing, source, mark }: AdmissionRecord): Introduction {
  return { member, directory, standing, source, mark };
}

export function questionOf(of: Introduction): Plain {
  return { type: "introduce", introduction: of };
}

/** Null if `answer` has another form, since it comes from another machine. */
export function readReception(answer: Plain): Reception | null {
  const read = reception.safeParse(answer);
  return read.success ? read.data : null;
}

/** Members compare these texts, so those of released versions must stay unchanged. */
const EARLIER_VERSIONS: readonly string[] = [
  "This is no question of this version's.",
  "This version does not know the question.",
];

/** Whether a question has failed for this reason because the other member runs an earlier version, which does not know it. */
export function isOfEarlierVersion(reason: string): boolean {
  return EARLIER_VERSIONS.includes(reason);
}
