/** The questions and answers between members, besides the protocol's messages. */

import { isRecord } from "@quorate/core";
import type { Plain } from "@quorate/core";
import * as z from "zod";
import { memberSchema } from "../store/commands.ts";
import type { LeaseId, Member, MemberId } from "../store/types.ts";
import type { LeaseLife, MemberFault } from "./backend.ts";
import type { ForwardVerdict } from "./taken-lots.ts";

const plain = z.custom<Plain>((value) => value !== undefined);
const id = z.string().regex(/^[0-9a-f]{16}$/);

/** A change of the membership that only the leader can judge. */
export type MembershipChange =
  | { readonly type: "addVoter" }
  | { readonly type: "remove"; readonly id: MemberId }
  | { readonly type: "promote"; readonly id: MemberId };

export type LeaseQuestion = { readonly type: "renewLease" | "leaseLife"; readonly id: LeaseId };

export type Question =
  /** Put these commands into the order. Only members may ask this. */
  | { readonly type: "propose"; readonly commands: readonly Plain[] }
  | LeaseQuestion
  /** Several of these, for a member with the feature `LEASE_LOTS`. */
  | { readonly type: "leases"; readonly questions: readonly LeaseQuestion[] }
  | { readonly type: "mayChange"; readonly change: MembershipChange }
  /** Asks a leader for the last entry that the member has acknowledged to it. */
  | { readonly type: "acknowledged" }
  /** Asks for a member's term, and the last entry that it knows as committed. A leader asks this before it starts. Earlier versions don't know it. */
  | { readonly type: "committed" }
  /** Tells a member where the asking one is. Earlier versions don't know it. */
  | { readonly type: "addresses"; readonly peerUrls: readonly string[] }
  /** Tells a member that messages from it were dropped. Earlier versions don't know it. */
  | { readonly type: "dropped" }
  /** Tells a member that a ballot waits for a long message. Earlier versions don't know it. */
  | { readonly type: "slowBallot" }
  /** Asks for the member's leader, or null. The one that asks counts as that while commands are on their way to it. Earlier versions don't know it. */
  | { readonly type: "leader" }
  /** Asks for the cluster's identity. A joining member asks this, since it only knows addresses. */
  | { readonly type: "cluster" };

const change: z.ZodType<MembershipChange> = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("addVoter") }),
  z.strictObject({ type: z.literal("remove"), id }),
  z.strictObject({ type: z.literal("promote"), id }),
]);

const leaseQuestion = z.strictObject({ type: z.enum(["renewLease", "leaseLife"]), id: z.string() });

const question: z.ZodType<Question> = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("propose"), commands: z.array(plain) }),
  leaseQuestion,
  z.strictObject({ type: z.literal("leases"), questions: z.array(leaseQuestion) }),
  z.strictObject({ type: z.literal("mayChange"), change }),
  z.strictObject({ type: z.literal("acknowledged") }),
  z.strictObject({ type: z.literal("committed") }),
  z.strictObject({ type: z.literal("addresses"), peerUrls: z.array(z.string()) }),
  z.strictObject({ type: z.literal("dropped") }),
  z.strictObject({ type: z.literal("slowBallot") }),
  z.strictObject({ type: z.literal("leader") }),
  z.strictObject({ type: z.literal("cluster") }),
]);

/** Whether a question has the type of those with commands. The rest of it is not checked. */
export function isProposal(value: Plain): boolean {
  return isRecord(value) && value["type"] === "propose";
}

export function readQuestion(value: Plain): Question | null {
  const read = question.safeParse(value);
  return read.success ? read.data : null;
}

const verdict: z.ZodType<ForwardVerdict> = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("applied") }),
  z.strictObject({ type: z.literal("refused"), reason: z.string() }),
]);

/** `notLeader` if another member has to be asked. */
export type LeaseAnswer = { readonly type: "life"; readonly life: LeaseLife | null } | { readonly type: "notLeader" };

const leaseAnswer: z.ZodType<LeaseAnswer> = z.discriminatedUnion("type", [
  z.strictObject({
    type: z.literal("life"),
    life: z.strictObject({ ttl: z.number(), grantedTtl: z.number() }).nullable(),
  }),
  z.strictObject({ type: z.literal("notLeader") }),
]);

const leaseAnswers = z.array(leaseAnswer);

export type ChangeAnswer =
  | { readonly type: "yes" }
  | { readonly type: "no"; readonly fault: MemberFault }
  | { readonly type: "notLeader" };

const changeAnswer: z.ZodType<ChangeAnswer> = z.discriminatedUnion("type", [
  z.strictObject({ type: z.literal("yes") }),
  z.strictObject({ type: z.literal("no"), fault: z.enum(["unhealthyCluster", "learnerNotReady", "memberChanging"]) }),
  z.strictObject({ type: z.literal("notLeader") }),
]);

type ClusterAnswer = {
  readonly clusterId: string;
  readonly protocol: string;
  readonly members: readonly Member[];
};

const clusterAnswer: z.ZodType<ClusterAnswer> = z.strictObject({
  clusterId: id,
  protocol: z.string(),
  members: z.array(memberSchema),
});

/** An entry that a member has acknowledged in a term. */
export type Acknowledged = { readonly term: number; readonly index: number };

const position = z.strictObject({ term: z.number(), index: z.number() });
const acknowledged: z.ZodType<Acknowledged | null> = position.nullable();

type Answers = {
  readonly verdict: (value: Plain) => ForwardVerdict;
  readonly lease: (value: Plain) => LeaseAnswer;
  readonly leases: (value: Plain) => readonly LeaseAnswer[];
  readonly change: (value: Plain) => ChangeAnswer;
  readonly cluster: (value: Plain) => ClusterAnswer;
  /** Null if the asked member does not lead, or does not know the other yet. */
  readonly acknowledged: (value: Plain) => Acknowledged | null;
  readonly committed: (value: Plain) => { readonly term: number; readonly index: number };
};

/**
 * The parsers of the answers.
 *
 * @throws ZodError if the answer is invalid: the other member is of another version, or faulty
 */
export const answers: Answers = {
  verdict: (value) => verdict.parse(value),
  lease: (value) => leaseAnswer.parse(value),
  leases: (value) => leaseAnswers.parse(value),
  change: (value) => changeAnswer.parse(value),
  cluster: (value) => clusterAnswer.parse(value),
  acknowledged: (value) => acknowledged.parse(value),
  committed: (value) => position.parse(value),
};
