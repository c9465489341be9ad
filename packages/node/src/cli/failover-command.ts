/** `quorate failover`: replace a lost leader, where the protocol does not do so by itself. */

import { NoDataError, withMember } from "./client.ts";
import type { Connection } from "./client.ts";
import { EXIT, UserError } from "../exit.ts";
import type { ExitCode } from "../exit.ts";
import { failover, NO_ID } from "./messages.ts";
import { nextCommand } from "./next-command.ts";
import { askEndpoints, findMembers, isLeader } from "./status-command.ts";
import type { Found } from "./status-command.ts";
import { demandOneCluster } from "./survey.ts";

/** Asks the reachable member with the most entries. Refuses while the leader answers, unless `isForced`. */
export async function failoverCommand(connection: Connection, isForced: boolean): Promise<ExitCode> {
  await demandOneCluster(connection);
  const found = await findEvenWithoutData(connection);
  const leader = found.find(isLeader);
  const others = found.filter((one) => one.status !== null && one !== leader);
  const [asked] = others.sort((a, b) => (b.status?.raftIndex ?? 0) - (a.status?.raftIndex ?? 0));
  if (leader !== undefined && !isForced) {
    const to = asked === undefined ? "another member" : asked.member.name;
    throw new UserError(
      EXIT.refused,
      `${labelOf(leader)} leads, and answers. This command is only for --protocol fixed-leader: the other protocols replace ` +
        "a lost leader by themselves. With fixed-leader, hand its role over without a loss: " +
        `\`${nextCommand(`move-leader ${to}`, connection)}\`; or add --force to replace it all the same.`,
    );
  }
  const reachable = found.filter(({ status }) => status !== null).length;
  // Members without a known address may run too. The asked member counts its own connections.
  const unknown = found.filter(({ endpoint }) => endpoint === "").length;
  if (asked === undefined || reachable + unknown <= found.length / 2) {
    throw new UserError(
      EXIT.unavailable,
      `a majority of the ${found.length} members has to agree on a new leader, and ${reachable} can be reached. ` +
        `\`${nextCommand("status", connection)}\` shows them.`,
    );
  }
  if (!isForced) demandNoUnaskedLeader(found);
  const { leader: id } = await withMember(asked.endpoint, connection, (client) => client.call(failover()));
  const next = found.find(({ member }) => member.ID === id);
  process.stdout.write(`${next === undefined ? id : labelOf(next)} leads now.\n`);
  return EXIT.ok;
}

/** A new cluster has no list of members before its first leader. Then the members are those that answer at the endpoints. */
async function findEvenWithoutData(connection: Connection): Promise<readonly Found[]> {
  try {
    return await findMembers(connection);
  } catch (error) {
    const answers = error instanceof NoDataError ? await askEndpoints(connection) : [];
    if (answers.length === 0) throw error;
    return answers.map(({ endpoint, status }) => {
      const member = { ID: status.header.member_id, name: "", peerURLs: [], clientURLs: [], isLearner: false };
      return { endpoint, member, status, problem: null };
    });
  }
}

/** A leader without a known address may work, so it counts as lost only when the others have given it up. */
function demandNoUnaskedLeader(found: readonly Found[]): void {
  for (const one of found) {
    const leader = one.status?.leader ?? NO_ID;
    if (leader === NO_ID || found.some(({ member, endpoint }) => member.ID === leader && endpoint !== "")) continue;
    throw new UserError(
      EXIT.unavailable,
      `${labelOf(one)} still follows ${leader}, whose address is not known yet. If that one is down, try again after an election timeout.`,
    );
  }
}

function labelOf({ member: { ID, name } }: Found): string {
  return name === "" ? ID : `${name} (${ID})`;
}
