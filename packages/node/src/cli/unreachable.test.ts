import { once } from "node:events";
import { createServer } from "node:net";
import type { AddressInfo, Server, Socket } from "node:net";
import { createServer as createTlsServer } from "node:tls";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePorts } from "../free-ports.ts";
import { closeAll, openMember } from "../peers/fixture.ts";
import { makeCa, makePair, tlsOf } from "../security/fixture.ts";
import type { Pair } from "../security/fixture.ts";
import { reasonOf } from "./unreachable.ts";
import type { Credentials } from "./unreachable.ts";

/** The settings with which a server of HTTP/2 answers. */
const SETTINGS = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);

const servers: Server[] = [];
const endpoints = { plain: "", tls: "", mutual: "", member: "", nothing: "", peers: "", peersTls: "" };
let ca: Pair;
let own: Pair;

async function listen(server: Server): Promise<string> {
  servers.push(server);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  ca = await makeCa();
  own = await makePair({ ca });
  const options = { ...own, ca: ca.cert, ALPNProtocols: ["h2"] };
  endpoints.plain = await listen(
    createServer((socket) => socket.on("error", () => {}).on("data", () => socket.end(SETTINGS))),
  );
  const greet = (socket: Socket): void => void socket.on("error", () => {}).write(SETTINGS);
  endpoints.tls = await listen(createTlsServer(options, greet));
  endpoints.mutual = await listen(createTlsServer({ ...options, requestCert: true, rejectUnauthorized: true }, greet));
  // As a member does: it accepts the handshake, and then ends the connection.
  const checked = { ...options, requestCert: true, rejectUnauthorized: false };
  endpoints.member = await listen(
    createTlsServer(checked, (socket) => (socket.authorized ? greet(socket) : void socket.destroy())),
  );
  const [peers, peersTls] = [await openMember("a"), await openMember("b", { tls: tlsOf(own, ca) })];
  endpoints.peers = new URL(peers.url).host;
  endpoints.peersTls = new URL(peersTls.url).host;
  endpoints.nothing = `127.0.0.1:${(await freePorts(1))[0]}`;
});
afterAll(async () => {
  for (const server of servers) server.close();
  await closeAll();
});

const trusting = (cert: string | null, pair: Pair | null = null): Credentials => ({
  ca: cert === null ? null : Buffer.from(cert),
  cert: pair === null ? null : Buffer.from(pair.cert),
  key: pair === null ? null : Buffer.from(pair.key),
  rejectUnauthorized: true,
});

test.each<readonly [string, keyof typeof endpoints, () => Credentials, RegExp | null]>([
  ["nothing listens", "nothing", () => null, /^nothing listens there$/],
  ["TLS is asked for", "tls", () => null, /^it speaks TLS\. Give .* as --cacert$/],
  [
    "TLS and a certificate are asked for",
    "mutual",
    () => null,
    /^it speaks TLS\. .* as --cacert, and --cert and --key/,
  ],
  ["there is no TLS", "plain", () => trusting(ca.cert), /^it does not speak TLS\. Leave out --cacert/],
  ["the CA is unknown", "tls", () => trusting(null), /^its certificate is not trusted \(\w+\)\. Give .* as --cacert$/],
  ["a certificate is asked for", "mutual", () => trusting(ca.cert), /^it asks clients for a certificate/],
  ["a member asks for a certificate", "member", () => trusting(ca.cert), /^it asks clients for a certificate/],
  ["a member asks for TLS and one", "member", () => null, /^it speaks TLS\. .* as --cacert, and --cert and --key/],
  ["a member accepts the certificate", "member", () => trusting(ca.cert, own), null],
  ["all is well with TLS", "mutual", () => trusting(ca.cert, own), null],
  ["all is well without", "plain", () => null, null],
  ["the port is for other members", "peers", () => null, /its port for other members$/],
  ["the port is for other members, with TLS", "peersTls", () => trusting(ca.cert, own), /its port for other members$/],
])("the reason is given if %s", async (_, endpoint, credentials, reason) => {
  const found = await reasonOf(endpoints[endpoint], credentials(), 60_000);
  if (reason === null) expect(found).toBeNull();
  else expect(found).toMatch(reason);
});

test("no reason is given for a member that accepts connections, but does not answer", async () => {
  const connected: Socket[] = [];
  const hung = await listen(createServer((socket) => connected.push(socket.on("error", () => {}))));
  expect(await reasonOf(hung, trusting(ca.cert), 100)).toBeNull();
  await expect.poll(() => connected.length).toBeGreaterThan(0);
  for (const socket of connected) socket.destroy();
});

test("the advice for an untrusted certificate fits the fault", async () => {
  const adviceFor = async (pair: Pair, trusted: Pair): Promise<string | null> => {
    const server = createTlsServer({ ...pair, ALPNProtocols: ["h2"] }, (socket) =>
      socket.on("error", () => {}).write(SETTINGS),
    );
    return await reasonOf(await listen(server), trusting(trusted.cert), 60_000);
  };
  const during = (year: number): Promise<Pair> =>
    makePair({ ca, notBefore: new Date(`${year}-01-01`), notAfter: new Date(`${year}-01-02`) });
  const mid = await makeCa("Mid", { ca });
  expect(await adviceFor(await makePair({ ca: mid }), mid)).toContain("Add the root CA");
  expect(await adviceFor(await during(2020), ca)).toContain("or a CA above it has expired");
  expect(await adviceFor(await during(2999), ca)).toContain("or a CA above it is not valid yet");
  expect(await adviceFor(await makePair({ ca, onlyHost: "other.test" }), ca)).toContain("It is for another host");
});
