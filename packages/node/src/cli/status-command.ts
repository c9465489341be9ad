/** `quorate status`: show the state of each member. */

import { currentList, listMembers } from "./member-list.ts";
import { memberStatus, NO_ID } from "./messages.ts";
import type { MemberList, MemberRow, StatusRow } from "./messages.ts";
import { UnreachableError, withAnyMember, withMember, withoutScheme } from "./client.ts";
import type { Connection } from "./client.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { withStatuses } from "./survey.ts";
import type { Surveyed } from "./survey.ts";
import { readableSize, table } from "./table.ts";

/** A member with its status, or the reason why there is none. */
export type Found = {
  /** Empty if the member's own address is unknown. */
  readonly endpoint: string;
  readonly member: MemberRow;
  readonly status: StatusRow | null;
  readonly problem: string | null;
};

export async function statusCommand(connection: Connection, isJson: boolean): Promise<ExitCode> {
  const endpoints = connection.endpoints.length > 1 ? connection.endpoints : [];
  const [{ clusterId, found }, answers] = await withStatuses({ ...connection, endpoints }, async () =>
    findCluster(await currentList(connection), connection),
  );
  process.stdout.write(isJson ? `${JSON.stringify(found.map(toJson), null, 2)}\n` : `${tableOf(found)}\n`);
  for (const { endpoint, status } of answers.filter((one) => one.status.header.cluster_id !== clusterId)) {
    process.stderr.write(
      `quorate: warning: ${withoutScheme(endpoint)} belongs to another cluster (${status.header.cluster_id}) than the members shown ` +
        `(${clusterId}). Check --endpoints, and the members' --initial-cluster.\n`,
    );
  }
  return found.every(({ status }) => status !== null) ? EXIT.ok : EXIT.unavailable;
}

/** All members in the list of the first endpoint that answers, each with its own status. */
export async function findMembers(connection: Connection): Promise<readonly Found[]> {
  return (await findCluster(await withAnyMember(connection, listMembers), connection)).found;
}

async function findCluster(
  { header, members }: MemberList,
  connection: Connection,
): Promise<{ readonly clusterId: string; readonly found: readonly Found[] }> {
  const clusterId = header.cluster_id;
  if (members.some(({ clientURLs }) => clientURLs.length > 0))
    return {
      clusterId,
      found: await Promise.all(members.map((member) => ask(member, members, clusterId, connection))),
    };
  // Members announce their URLs through the log, so a restored cluster has none before its first leader.
  const answers = (await askEndpoints(connection)).filter(({ status }) => status.header.cluster_id === clusterId);
  const found = members.map((member): Found => {
    const answer = answers.find(({ status }) => status.header.member_id === member.ID);
    return answer === undefined
      ? { endpoint: "", member, status: null, problem: "it has not started yet, or is not among --endpoints" }
      : { ...answer, member, problem: null };
  });
  return { clusterId, found };
}

/** The status of each given endpoint that answers. */
export async function askEndpoints(connection: Connection): Promise<readonly Surveyed[]> {
  const answers = await Promise.all(connection.endpoints.map((endpoint) => askAt(endpoint, connection)));
  return answers.flatMap(({ endpoint, status }) => (status === null ? [] : [{ endpoint, status }]));
}

async function ask(
  member: MemberRow,
  members: readonly MemberRow[],
  clusterId: string,
  connection: Connection,
): Promise<Found> {
  const [endpoint] = member.clientURLs;
  if (endpoint === undefined) return { endpoint: "", member, status: null, problem: "it has not started yet" };
  const isOwn = ({ header }: StatusRow): boolean => header.member_id === member.ID && header.cluster_id === clusterId;
  const answer = await askAt(endpoint, connection);
  // Such as localhost, or a load balancer, which may choose another member for the next request.
  const isShared = members.some((other) => other !== member && other.clientURLs.includes(endpoint));
  if (!isShared && (answer.status === null || isOwn(answer.status))) return { ...answer, member };
  const own = [...(await askEndpoints(connection)), answer].find(({ status }) => status !== null && isOwn(status));
  if (own !== undefined) return { ...own, member, problem: null };
  const header = answer.status?.header;
  const other = header?.cluster_id === clusterId ? header.member_id : "another cluster";
  const problem = answer.problem ?? `${other} answers at ${endpoint}: add this member to --endpoints`;
  // Its address counts as unknown, since it may well run.
  return { endpoint: "", member, status: null, problem };
}

async function askAt(endpoint: string, connection: Connection): Promise<Omit<Found, "member">> {
  try {
    const status = await withMember(endpoint, connection, (client) => client.call(memberStatus()));
    return { endpoint, status, problem: null };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const problem = error instanceof UnreachableError ? "it can't be reached" : error.message;
    return { endpoint, status: null, problem };
  }
}

export function isLeader({ status }: Found): boolean {
  return status !== null && status.leader !== NO_ID && status.leader === status.header.member_id;
}

const TITLES = [
  "NAME",
  "ENDPOINT",
  "ID",
  "VERSION",
  "DB SIZE",
  "LEADER",
  "LEARNER",
  "TERM",
  "INDEX",
  "APPLIED",
  "ERRORS",
];

function shownEndpoint({ endpoint, member }: Found): string {
  return endpoint === "" ? (member.clientURLs[0] ?? "") : endpoint;
}

function tableOf(found: readonly Found[]): string {
  const rows = found.map((one) => {
    const { member, status, problem } = one;
    const head = [member.name, withoutScheme(shownEndpoint(one)), member.ID];
    const learner = String(member.isLearner);
    if (status === null) return [...head, "", "", "", learner, "", "", "", problem ?? ""];
    const { version, dbSize, raftTerm, raftIndex, raftAppliedIndex, errors } = status;
    const figures = [raftTerm, raftIndex, raftAppliedIndex].map(String);
    return [...head, version, readableSize(dbSize), String(isLeader(one)), learner, ...figures, errors.join(", ")];
  });
  return table(TITLES, rows);
}

function toJson(found: Found): object {
  const { member, status, problem } = found;
  const who = { endpoint: shownEndpoint(found), id: member.ID, name: member.name, isLearner: member.isLearner };
  if (status === null) return { ...who, isReachable: false, errors: [problem] };
  const { version, dbSize, dbSizeInUse, raftTerm, raftIndex, raftAppliedIndex, leader, errors } = status;
  return {
    ...who,
    isReachable: true,
    version,
    dbSize,
    dbSizeInUse,
    isLeader: isLeader(found),
    leader: leader === NO_ID ? null : leader,
    term: raftTerm,
    index: raftIndex,
    applied: raftAppliedIndex,
    errors,
  };
}
