/** `quorate member ...` and `quorate move-leader`. */

import { FLAGS } from "../config/flags.ts";
import { readUrl } from "../config/urls.ts";
import { ElsewhereError, withAnyMember, withMember, withoutScheme } from "./client.ts";
import type { Connection, MemberClient } from "./client.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { howToStart } from "./how-to-start.ts";
import { currentList, listMembers } from "./member-list.ts";
import { memberAdd, memberPromote, memberRemove, memberUpdate, moveLeader } from "./messages.ts";
import type { MemberRow } from "./messages.ts";
import { nextCommand, quoted } from "./next-command.ts";
import { findMembers, isLeader } from "./status-command.ts";
import { demandOneCluster } from "./survey.ts";
import { table } from "./table.ts";

export async function memberListCommand(connection: Connection, isJson: boolean): Promise<ExitCode> {
  const { members, leaderless } = await currentList(connection);
  if (leaderless !== null) {
    process.stderr.write(
      `quorate: warning: this is the list of ${withoutScheme(leaderless)}, which has no leader, and may have missed changes.\n`,
    );
  }
  if (isJson) {
    print(
      JSON.stringify(
        members.map(({ ID, ...rest }) => ({ id: ID, ...rest })),
        null,
        2,
      ),
    );
    return EXIT.ok;
  }
  const rows = members.map(({ ID, name, peerURLs, clientURLs, isLearner: learner }) => [
    ID,
    clientURLs.length === 0 ? "unstarted" : "started",
    name,
    peerURLs.join(","),
    clientURLs.join(","),
    String(learner),
  ]);
  print(table(["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"], rows));
  return EXIT.ok;
}

export async function memberAddCommand(
  connection: Connection,
  name: string,
  peerUrls: string,
  isLearner: boolean,
): Promise<ExitCode> {
  demandName(name);
  const urls = readUrls(peerUrls);
  await demandOneCluster(connection);
  const { header, member, members } = await withAnyMember(connection, async (client) => {
    try {
      return await client.call(memberAdd(urls, isLearner));
    } catch (error) {
      if (!(error instanceof UserError) || error instanceof ElsewhereError) throw error;
      throw await withHolder(error, client, { name, urls, connection });
    }
  });
  print(`Member ${member.ID} added to cluster ${header.cluster_id}${isLearner ? " as a learner" : ""}.

${howToStart(name, member, members, connection)}`);
  return EXIT.ok;
}

/** The error of an addition, and the member that has these URLs already: an earlier try may have added it without an answer. */
async function withHolder(
  error: UserError,
  client: MemberClient,
  {
    name,
    urls,
    connection,
  }: { readonly name: string; readonly urls: readonly string[]; readonly connection: Connection },
): Promise<UserError> {
  const members = await listMembers(client).then(
    (list) => list.members,
    () => [],
  );
  const holder = members.find(({ peerURLs }) => peerURLs.some((url) => urls.includes(url)));
  if (holder === undefined) return error;
  const more =
    holder.clientURLs.length === 0
      ? `The member ${holder.ID} was added with this URL, and has not started yet. ${howToStart(name, holder, members, connection)}`
      : `${labelOf(holder)} has this URL already. If you want to replace it, remove it first: ` +
        `\`${nextCommand(`member remove ${holder.ID}`, connection)}\`.`;
  return new UserError(error.exitCode, `${error.message}\n${more}`);
}

export async function memberRemoveCommand(connection: Connection, word: string): Promise<ExitCode> {
  return await change(connection, word, async (client, { ID }) => {
    const { header } = await client.call(memberRemove(ID));
    return `Member ${ID} removed from cluster ${header.cluster_id}.`;
  });
}

export async function memberUpdateCommand(connection: Connection, word: string, peerUrls: string): Promise<ExitCode> {
  const urls = readUrls(peerUrls);
  return await change(connection, word, async (client, { ID }) => {
    const { header } = await client.call(memberUpdate(ID, urls));
    return `Member ${ID} updated in cluster ${header.cluster_id}.`;
  });
}

export async function memberPromoteCommand(connection: Connection, word: string): Promise<ExitCode> {
  return await change(connection, word, async (client, { ID }) => {
    const { header } = await client.call(memberPromote(ID));
    return `Member ${ID} promoted in cluster ${header.cluster_id}.`;
  });
}

/** Only the leader can transfer leadership, so the command finds it first. */
export async function moveLeaderCommand(connection: Connection, word: string): Promise<ExitCode> {
  await demandOneCluster(connection);
  const found = await findMembers(connection);
  const to = memberCalled(
    word,
    found.map(({ member }) => member),
  );
  const leader = found.find(isLeader);
  if (leader === undefined) {
    throw new UserError(
      EXIT.unavailable,
      `None of the reachable members is the leader. \`${nextCommand("status", connection)}\` shows them.`,
    );
  }
  if (leader.member.ID === to.ID) {
    print(`${labelOf(to)} leads already.`);
    return EXIT.ok;
  }
  if (to.isLearner) {
    throw new UserError(
      EXIT.refused,
      `${labelOf(to)} is a learner, which can't lead. Promote it first: \`${nextCommand(`member promote ${to.ID}`, connection)}\`.`,
    );
  }
  await withMember(leader.endpoint, connection, (client) => client.call(moveLeader(to.ID)));
  print(`Leadership transferred from ${labelOf(leader.member)} to ${labelOf(to)}.`);
  return EXIT.ok;
}

async function change(
  connection: Connection,
  word: string,
  how: (client: MemberClient, member: MemberRow) => Promise<string>,
): Promise<ExitCode> {
  await demandOneCluster(connection);
  print(
    await withAnyMember(connection, async (client) => {
      const { members } = await listMembers(client);
      return await how(client, memberCalled(word, members));
    }),
  );
  return EXIT.ok;
}

/** The member with this id, in hexadecimal digits as etcdctl prints it, or with this name. */
function memberCalled(word: string, members: readonly MemberRow[]): MemberRow {
  const hex = /^(0x)?[\da-f]{1,16}$/i.test(word) ? word.replace(/^0x/i, "").toLowerCase().padStart(16, "0") : null;
  const byId = members.find(({ ID }) => ID === hex);
  if (byId !== undefined) return byId;
  const named = members.filter(({ name }) => name === word && name !== "");
  const [one] = named;
  if (one !== undefined && named.length === 1) return one;
  if (named.length > 1) {
    const ids = named.map(({ ID }) => ID).join(", ");
    throw new UserError(EXIT.refused, `${named.length} members are called ${word}: ${ids}. Give the id of one.`);
  }
  // Members' names are all alike, so a similar one is not suggested: it would be removed in place of one that is gone already.
  const hint = members.some(({ name }) => name === "") ? " One that has never run has no name yet: give its id." : "";
  throw new UserError(
    EXIT.refused,
    `There is no member ${quoted(word)}. The members are ${members.map(labelOf).join(", ")}.${hint}`,
  );
}

function labelOf({ ID, name }: MemberRow): string {
  return name === "" ? ID : `${name} (${ID})`;
}

/** A new voter counts for the quorum at once, so it must be able to start. */
function demandName(name: string): void {
  const [issue] = FLAGS.name.schema.safeParse(name).error?.issues ?? [];
  if (issue !== undefined)
    throw new UserError(EXIT.usage, `The new member is called "${name}": that has to be ${issue.message}.`);
}

function readUrls(text: string): readonly string[] {
  return text.split(",").map((part) => {
    const result = readUrl(part.trim());
    if (result.ok) return result.url;
    throw new UserError(EXIT.usage, `--peer-urls is "${text}": it has to be ${result.expected}.`);
  });
}

function print(text: string): void {
  process.stdout.write(`${text}\n`);
}
