/** JSON over TLS: both versions of HTTP, at the same port and with the same certificates as gRPC. */

import { once } from "node:events";
import { connect } from "node:http2";
import { request } from "node:https";
import { connect as connectTls } from "node:tls";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { makeCa, makePair, tlsOf } from "../../security/fixture.ts";
import type { Pair } from "../../security/fixture.ts";
import { openHttp2 } from "../transport/http2.ts";
import type { Transport } from "../transport/transport.ts";
import { UNLIMITED_ROOM } from "../testing/unlimited.ts";

let ca: Pair;
let transport: Transport;
const turnedAway: string[] = [];
beforeEach(async () => {
  turnedAway.length = 0;
  ca = await makeCa();
  transport = await openHttp2({
    methods: new Map([
      ["/etcdserverpb.Cluster/MemberRemove", { kind: "unary", call: () => Promise.resolve(Buffer.alloc(0)) }],
    ]),
    listen: [{ host: "127.0.0.1", port: 0 }],
    tls: tlsOf(await makePair({ name: "server", ca }), ca, { clientCertAuth: true }),
    maxMessageBytes: 1_000,
    arrivalRoom: UNLIMITED_ROOM,
    maxConcurrentStreams: 10,
    gateway: { isEnabled: true, origins: [], probe: () => null },
    onCall: () => undefined,
    onTurnedAway: (_, reason) => void turnedAway.push(reason),
  });
});
afterEach(() => transport.close(0));

const path = "/v3/cluster/member/remove";
const address = (): string => `https://127.0.0.1:${transport.addresses[0]?.port}`;

async function overHttp1(client: Partial<Pair>): Promise<string> {
  const asked = request(address() + path, { method: "POST", agent: false, ca: ca.cert, ...client });
  asked.end('{"ID":1}');
  try {
    const [response] = await once(asked, "response");
    return `${response.statusCode} ${String((await once(response, "data"))[0])}`;
  } catch {
    return "refused";
  }
}

async function overHttp2(client: Partial<Pair>, body: string): Promise<string> {
  const session = connect(address(), { ca: ca.cert, ...client });
  const stream = session.request({ ":method": "POST", ":path": path });
  stream.end(body);
  const [headers] = await once(stream, "response");
  let text = "";
  for await (const piece of stream) text += String(piece);
  session.destroy();
  return `${headers[":status"]} ${text}`;
}

test("clients with a certificate are answered over HTTP/1.1 and HTTP/2, others are not", async () => {
  const client = await makePair({ name: "client", ca });
  expect(await overHttp1(client)).toBe("200 {}");
  expect(await overHttp2(client, '{"ID":1}')).toBe("200 {}");
  expect(await overHttp2(client, '{"ID":"a"}')).toMatch(/^400 .*ID has to be an integer/);
  expect(await overHttp1({})).toBe("refused");
  expect(turnedAway).toEqual(["a certificate is required, but there is none"]);
});

test("requests that arrive while many answers wait don't break the connection", async () => {
  const client = await makePair({ name: "client", ca });
  const socket = connectTls({ host: "127.0.0.1", port: transport.addresses[0]?.port, ca: ca.cert, ...client });
  onTestFinished(() => void socket.destroy());
  let received = "";
  socket.on("data", (piece) => (received += String(piece))).on("error", () => undefined);
  const requestWith = (fields: string): string =>
    `POST ${path} HTTP/1.1\r\nHost: member\r\n${fields}Content-Length: 8\r\n\r\n{"ID":1}`;
  // The first request loads the gateway.
  socket.write(requestWith(""));
  await once(socket, "data");
  // These fill several records of TLS. Most are refused at once, and the refusals wait behind the first answer.
  socket.write(requestWith("").repeat(600) + requestWith("Connection: close\r\n"));
  await new Promise((resolve) => socket.on("close", resolve));
  expect(received.match(/HTTP\/1\.1 (?:200|429)/g)).toHaveLength(602);
});

test("a client whose headers are too long is told so", async () => {
  const client = await makePair({ name: "client", ca });
  // The first connection loads the gateway.
  for (const _ of [1, 2]) {
    const socket = connectTls({ host: "127.0.0.1", port: transport.addresses[0]?.port, ca: ca.cert, ...client });
    let received = "";
    socket.on("data", (piece) => (received += String(piece)));
    await once(socket, "secureConnect");
    socket.write(`GET /version HTTP/1.1\r\nLong: ${"x".repeat(40_000)}\r\n\r\n`);
    await once(socket, "close");
    expect(received).toMatch(/^HTTP\/1\.1 431 /);
  }
});
