/** Whole nodes get TLS, or renewed certificates, while their cluster runs. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { afterEach, expect, test } from "vitest";
import { filesIn, folderWith, makeCa, makePair } from "./security/fixture.ts";
import type { Pair } from "./security/fixture.ts";
import { put } from "./store/testing/requests.ts";
import { LocalCluster, STEADY } from "./testing/local-cluster.ts";

let cluster: LocalCluster;
const folders: string[] = [];
afterEach(async () => {
  await cluster.close();
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

/** The name in the certificate at a port, for a client with `pair`. */
function shownAt(port: number, pair: Pair): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: "127.0.0.1", port, ...pair, rejectUnauthorized: false }, () => {
      resolve(socket.getPeerX509Certificate()?.subject ?? "none");
      socket.destroy();
    });
    socket.on("error", reject);
  });
}

test("a cluster changes to another CA, one file after the other, without losing a connection or a write", async () => {
  const [before, after] = await Promise.all([makeCa("Before"), makeCa("After")]);
  const end = new Date(Math.floor(Date.now() / 1000) * 1000 + 9 * 86_400_000);
  const [old, renewed] = await Promise.all([
    makePair({ ca: before, name: "old" }),
    makePair({ ca: after, name: "renewed", notAfter: end }),
  ]);
  const folder = folderWith({ "cert.pem": old.cert, "key.pem": old.key, "ca.pem": before.cert });
  folders.push(folder);
  const files = filesIn(folder, { clientCertAuth: true });
  cluster = await LocalCluster.start(3, { ...STEADY, peerTls: files, clientTls: files });
  const leader = await cluster.leader();
  const { member } = cluster.node(leader);
  const ports = cluster.names.flatMap((name) => {
    const { peerAddresses, clientAddresses } = cluster.node(name);
    return [...peerAddresses, ...clientAddresses].map(({ port }) => port);
  });
  const renew = async (taken: number, changed: Readonly<Record<string, string>>): Promise<void> => {
    for (const [name, text] of Object.entries(changed)) writeFileSync(join(folder, name), text);
    await cluster.until("all have renewed their certificates and CAs", () => {
      return cluster.log.filter((line) => line.includes("took a renewed certificate")).length >= taken * ports.length;
    });
    await member.propose(put("key", `${taken}`));
  };
  await renew(1, { "ca.pem": `${before.cert}\n${after.cert}` });
  await renew(2, { "key.pem": renewed.key, "cert.pem": renewed.cert });
  await renew(3, { "ca.pem": after.cert });
  for (const port of ports) expect(await shownAt(port, renewed)).toBe("CN=renewed");
  expect(cluster.node(leader).certificateEnds?.()).toEqual([
    { use: "peer", end },
    { use: "client", end },
  ]);
  expect(cluster.log.filter((line) => line.includes("lost the connection"))).toEqual([]);
  // A restarted member has to connect again, with the new certificates.
  const away = cluster.names.find((name) => name !== leader) ?? "";
  await cluster.stop(away);
  await cluster.run(away);
  await cluster.node(away).member.linearize();
  expect(cluster.node(away).member.leader).not.toBeNull();
});

test("peers go from http to https one at a time, although each then misses the moves of others", async () => {
  const ca = await makeCa();
  const { cert, key } = await makePair({ ca });
  const folder = folderWith({ "cert.pem": cert, "key.pem": key, "ca.pem": ca.cert });
  folders.push(folder);
  cluster = await LocalCluster.start(3);
  for (const name of cluster.names) await cluster.write(name, name, "plain");
  for (const name of ["m1", "m2", "m3"]) {
    const peerUrls = cluster.optionsOf(name).advertisePeerUrls.map((url) => url.replace("http", "https"));
    const move = { type: "memberUpdate", id: cluster.node(name).member.memberId, peerUrls } as const;
    // m2 is always in the larger group.
    await cluster.eventually(`${name} has moved`, async () => (await cluster.node("m2").member.propose(move)).ok);
    await cluster.stop(name);
    await cluster.run(name, { peerTls: filesIn(folder), listenPeerUrls: peerUrls, advertisePeerUrls: peerUrls });
  }
  for (const name of cluster.names) await cluster.write(name, name, "encrypted");
});
