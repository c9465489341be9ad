/** The transport over TLS: which clients are accepted. */

import { once } from "node:events";
import { connect } from "node:http2";
import { connect as connectSocket, Socket } from "node:net";
import { setImmediate as turn } from "node:timers/promises";
import { TLSSocket } from "node:tls";
import { afterEach, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { tlsOf, makeCa, makePair } from "../../security/fixture.ts";
import type { Pair } from "../../security/fixture.ts";
import type { TlsIdentity } from "../../security/tls.ts";
import { PacedWork } from "../../paced-work.ts";
import { UNLIMITED_ROOM } from "../testing/unlimited.ts";
import { framed } from "./frames.ts";
import { openHttp2 } from "./http2.ts";
import type { Transport } from "./transport.ts";

let ca: Pair;
let server: Pair;
beforeAll(async () => {
  ca = await makeCa();
  server = await makePair({ name: "server", ca });
});

const turnedAway: string[] = [];
afterEach(() => void turnedAway.splice(0));

function open(tls: Partial<TlsIdentity>): Promise<Transport> {
  return openHttp2({
    methods: new Map([["/test/Echo", { kind: "unary", call: (bytes) => Promise.resolve(bytes) }]]),
    listen: [{ host: "127.0.0.1", port: 0 }],
    tls: tlsOf(server, ca, { clientCertAuth: false, ...tls }),
    maxMessageBytes: 100,
    arrivalRoom: UNLIMITED_ROOM,
    maxConcurrentStreams: 10,
    onCall: () => undefined,
    onTurnedAway: (address, reason) => void turnedAway.push(`${address} ${reason}`),
  });
}

/** The echo's answer, or "refused". */
async function echo({ addresses }: Transport, client: Pair | null): Promise<string> {
  const [{ port } = { port: 0 }] = addresses;
  const session = connect(`https://127.0.0.1:${port}`, { ca: ca.cert, ...client });
  try {
    const failed = once(session, "close").then(() => "refused");
    session.on("error", () => undefined);
    const stream = session.request({
      ":method": "POST",
      ":path": "/test/Echo",
      "content-type": "application/grpc",
      te: "trailers",
    });
    stream.on("error", () => undefined);
    stream.end(framed(Buffer.from("echo")));
    const data = once(stream, "data").then(
      ([piece]: Buffer[]) => piece?.subarray(5).toString() ?? "",
      () => "refused",
    );
    return await Promise.race([data, failed]);
  } finally {
    session.destroy();
  }
}

test("if only the server has a certificate, every client is accepted", async () => {
  const transport = await open({});
  expect(await echo(transport, null)).toBe("echo");
  await transport.close(0);
});

test("a client that never begins its handshake does not keep the member from stopping", async () => {
  const transport = await open({});
  const [{ port } = { port: 0 }] = transport.addresses;
  const silent = connectSocket(port, "127.0.0.1");
  silent.on("error", () => undefined);
  await once(silent, "connect");
  // A later client shows that the server has accepted this one.
  expect(await echo(transport, null)).toBe("echo");
  const gone = once(silent, "close");
  await transport.close(0);
  await gone;
  expect(turnedAway).toEqual([]);
});

test("a handshake that takes too long ends its connection", async () => {
  const transport = await open({});
  // Node's limit is two minutes.
  const shortened = vi.spyOn(TLSSocket.prototype, "setTimeout").mockImplementation(function (
    this: TLSSocket,
    _,
    onTimeout,
  ) {
    return Socket.prototype.setTimeout.call(this, 50, onTimeout) as TLSSocket;
  });
  onTestFinished(() => shortened.mockRestore());
  const stalled = connectSocket(transport.addresses[0]?.port ?? 0, "127.0.0.1");
  // A whole record with the beginning of a hello.
  stalled.resume().write(Buffer.from("160301000401000200", "hex"));
  await once(stalled, "close");
  expect(turnedAway).toEqual(["127.0.0.1 TLS handshake failed: TLS handshake timeout"]);
  await transport.close(0);
});

/**
 * Clients that the server has accepted, with what they send `early`. All of them then send something that is not TLS, which its
 * handshake notices at once.
 */
async function crowdAt(transport: Transport, count: number, early = ""): Promise<readonly Socket[]> {
  const port = transport.addresses[0]?.port ?? 0;
  const clients = Array.from({ length: count }, () => connectSocket(port, "127.0.0.1").on("error", () => undefined));
  onTestFinished(() => clients.forEach((client) => client.destroy()));
  await Promise.all(clients.map((client) => once(client, "connect")));
  for (const client of clients) client.write(early, "hex");
  expect(await echo(transport, null)).toBe("echo");
  for (const client of clients) client.write("no hello of TLS");
  return clients;
}

test.for([
  ["nothing", ""],
  ["a part of a record's head", "1603"],
  ["the head of a record", "160301000f"],
])("only a few handshakes begin in each turn, and all clients have theirs, if they had sent %s", async ([, early]) => {
  const transport = await open({});
  await crowdAt(transport, 40, early);
  const late = echo(transport, null);
  while (turnedAway.length < 40) {
    const before = turnedAway.length;
    await turn();
    // This loop may see parts of two turns.
    expect(turnedAway.length - before).toBeLessThanOrEqual(4);
  }
  expect(await late).toBe("echo");
  await transport.close(0);
});

test("clients that leave while they wait for their handshakes take no turn from others", async () => {
  const transport = await open({});
  const line = { joined: 0, served: 0 };
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its own `this` below
  const { add } = PacedWork.prototype;
  const counted = vi.spyOn(PacedWork.prototype, "add").mockImplementation(function (this: PacedWork, work) {
    line.joined += 1;
    return add.call(this, () => ((line.served += 1), work()));
  });
  onTestFinished(() => counted.mockRestore());
  const clients = await crowdAt(transport, 200);
  while (line.joined < 200) await turn();
  for (const client of clients) client.resetAndDestroy();
  expect(await echo(transport, null)).toBe("echo");
  expect(line.served).toBeLessThan(100);
  await transport.close(0);
});

test("a member that stops begins no more handshakes", async () => {
  const transport = await open({});
  await crowdAt(transport, 40);
  await transport.close(60_000);
  expect(turnedAway).toEqual([]);
});

test("with client certificates, only those signed by the CA are accepted", async () => {
  const transport = await open({ clientCertAuth: true });
  expect(await echo(transport, await makePair({ name: "client", ca }))).toBe("echo");
  expect(await echo(transport, null)).toBe("refused");
  expect(await echo(transport, await makePair({ name: "client", ca: await makeCa("Another CA") }))).toBe("refused");
  const [notBefore, notAfter] = [new Date("2020-01-01"), new Date("2020-01-02")];
  expect(await echo(transport, await makePair({ name: "client", ca, notBefore, notAfter }))).toBe("refused");
  await transport.close(0);
  expect(turnedAway).toEqual([
    "127.0.0.1 a certificate is required, but there is none",
    expect.stringContaining("127.0.0.1 the certificate of CN=client is not signed by a trusted CA"),
    expect.stringContaining(
      "127.0.0.1 the certificate of CN=client has expired: it is valid from Jan  1 00:00:00 2020",
    ),
  ]);
});

test("renewed certificates apply to new connections, and open ones stay", async () => {
  const transport = await open({ clientCertAuth: true });
  const [{ port } = { port: 0 }] = transport.addresses;
  const client = await makePair({ name: "client", ca });
  const before = connect(`https://127.0.0.1:${port}`, { ca: ca.cert, ...client });
  await once(before, "connect");
  const [otherCa, other] = await Promise.all([makeCa("Other CA"), makePair({ name: "server", ca })]);
  transport.setTls(tlsOf(other, otherCa));
  // The old CA is not trusted any more.
  expect(await echo(transport, client)).toBe("refused");
  expect(await echo(transport, await makePair({ name: "client", ca: otherCa }))).toBe("echo");
  await new Promise((resolve, reject) => {
    before.ping((error) => (error === null ? resolve(null) : reject(error)));
  });
  before.destroy();
  await transport.close(0);
});

test("with an allowed name, only certificates with that name are accepted", async () => {
  const transport = await open({ clientCertAuth: true, allowedCommonName: "client" });
  expect(await echo(transport, await makePair({ name: "client", ca }))).toBe("echo");
  expect(await echo(transport, await makePair({ name: "other", ca }))).toBe("refused");
  await transport.close(0);
});
