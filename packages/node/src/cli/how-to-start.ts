/** The command that starts a member which was just added. */

import type { Connection } from "./client.ts";
import type { MemberRow } from "./messages.ts";

type Shown = Pick<Connection, "certFile">;

export function howToStart(
  name: string,
  { ID, peerURLs }: MemberRow,
  members: readonly MemberRow[],
  connection: Shown,
): string {
  // The cluster does not know the new member's name yet, nor those of others that have not started. These are not needed.
  const cluster = members
    // A repeated name would mean one member with several URLs.
    .map((other) => (other.name === name ? { ...other, name: other.ID } : other))
    .map((other) => (other.ID === ID ? { ...other, name } : other))
    .filter((other) => other.name !== "")
    .flatMap((other) => other.peerURLs.map((url) => `${other.name}=${url}`));
  const urls = peerURLs.join(",");
  return `Start it with:
  npx quorate serve --name ${name} --initial-cluster-state existing \\
    --initial-cluster ${cluster.join(",")} \\
    --initial-advertise-peer-urls ${urls} --listen-peer-urls ${urls} \\
    --listen-client-urls ...${certificateFlags(peerURLs, members, connection)}

Add the further flags of the other members, such as --protocol and those that check certificates.`;
}

/** The certificate flags for a member, if the cluster uses TLS. If this command has shown a certificate, all clients have to. */
function certificateFlags(peerUrls: readonly string[], members: readonly MemberRow[], { certFile }: Shown): string {
  const isTls = (url: string): boolean => url.startsWith("https:");
  const forPeers = "--peer-cert-file ... --peer-key-file ... --peer-trusted-ca-file ...";
  const forClients = `--cert-file ... --key-file ...${certFile === null ? "" : " --trusted-ca-file ..."}`;
  return [
    ...(peerUrls.some(isTls) ? [forPeers] : []),
    ...(members.some(({ clientURLs }) => clientURLs.some(isTls)) ? [forClients] : []),
  ]
    .map((flags) => ` \\\n    ${flags}`)
    .join("");
}
