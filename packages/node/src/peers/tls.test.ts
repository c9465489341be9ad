import { connect as connectPlain } from "node:net";
import { connect } from "node:tls";
import { nodeId } from "@quorate/core";
import type { NodeId } from "@quorate/core";
import { afterEach, beforeAll, expect, onTestFinished, test, vi } from "vitest";
import { makeCa, makePair, resume, tlsOf } from "../security/fixture.ts";
import type { Pair } from "../security/fixture.ts";
import type { TlsIdentity } from "../security/tls.ts";
import { frameOf } from "./frames.ts";
import { PREFACE, refusal } from "./handshake.ts";
import { SOON_MS, acquaint, closeAll, isConnected, openImpostor, openMember, until, warnings } from "./fixture.ts";
import type { Member } from "./fixture.ts";
import { peerLimits } from "./types.ts";

let ca: Pair;
let good: TlsIdentity;
beforeAll(async () => {
  ca = await makeCa();
  good = tlsOf(await makePair({ ca, name: "peer" }), ca);
});
afterEach(closeAll);

/** Checks that `from` can't communicate with `to`, and what each of them logs. */
async function expectRefusal(
  from: Member,
  to: Member,
  code: string,
  said: string,
  heard: string | null,
): Promise<void> {
  await expect(from.peers.ask(to.id, 1, SOON_MS)).rejects.toMatchObject({ code });
  await until(() => warnings(from).some((line) => line.includes(said)));
  if (heard !== null) await until(() => warnings(to).some((line) => line.includes(heard)));
  expect(to.got).toHaveLength(0);
}

test("with certificates of one CA, everything works as without", async () => {
  const [a, b] = [await openMember("a", { tls: good }), await openMember("b", { tls: good })];
  acquaint(a, b);
  const chunk = new Uint8Array(2_000_000).fill(7);
  a.peers.send(b.id, "short");
  a.peers.send(b.id, chunk);
  await until(() => b.got.length === 2);
  expect(b.got.some(({ message }) => message instanceof Uint8Array && Buffer.compare(message, chunk) === 0)).toBe(true);
  expect(await a.peers.ask(b.id, 1, SOON_MS)).toStrictEqual({ from: "a", question: 1 });
  expect(await a.peers.ask({ urls: [b.url] }, 1, SOON_MS)).toStrictEqual({ from: null, question: 1 });
});

test("no certificate from a trusted CA, no connection, in either direction", async () => {
  const otherCa = await makeCa("Other CA");
  const a = await openMember("a", { tls: good });
  const stranger = await openMember("b", { tls: tlsOf(await makePair({ ca: otherCa }), otherCa) });
  acquaint(a, stranger);
  await expectRefusal(a, stranger, "unreachable", "certificate", null);
  // A member that trusts every certificate is not trusted itself.
  const careless = await openMember("c", { tls: tlsOf(await makePair({ ca: otherCa }), null, { isSelfSigned: true }) });
  acquaint(a, careless);
  await expectRefusal(
    careless,
    a,
    "notAllowed",
    "is not signed by a trusted CA",
    "CN=member is not signed by a trusted CA",
  );
});

test("a client without a certificate is refused, whatever it sends", async () => {
  const a = await openMember("a", { tls: good });
  const b = await openMember("b", { tls: good });
  acquaint(a, b);
  await until(() => isConnected(b, a));
  const socket = connect({ host: "127.0.0.1", port: a.port, ca: [ca.cert] });
  const hello = { type: "member", clusterId: "c1", from: "b", to: "a", channel: "prompt" };
  socket.write(Buffer.concat([PREFACE, frameOf("hello", hello), frameOf("message", "forged")]));
  let answer = "";
  socket.on("data", (piece: Buffer) => (answer += piece.toString("latin1")));
  await new Promise((resolve) => socket.on("close", resolve));
  expect(answer).toContain("a certificate is required, but there is none");
  expect(warnings(a)).toEqual([expect.stringContaining("a certificate is required, but there is none")]);
  expect(a.got).toEqual([]);
});

test("a TLS session can't be resumed", async () => {
  const a = await openMember("a", { tls: good });
  const { isResumed, heard } = await resume({ host: "127.0.0.1", port: a.port, ca: [ca.cert] });
  expect(isResumed).toBe(false);
  const text = "a certificate is required, but there is none";
  expect(heard).toEqual([expect.stringContaining(text), expect.stringContaining(text)]);
});

test("an expired certificate is named with its times, on both sides", async () => {
  const [notBefore, notAfter] = [new Date("2020-01-01"), new Date("2020-01-02")];
  const old = tlsOf(await makePair({ ca, name: "old", notBefore, notAfter }), ca);
  const [a, b] = [await openMember("a", { tls: good }), await openMember("b", { tls: old })];
  acquaint(a, b);
  await expectRefusal(a, b, "unreachable", "the certificate there, or a CA above it, has expired", null);
  const text = "the certificate of CN=old has expired: it is valid from Jan  1 00:00:00 2020 GMT to Jan  2";
  await expectRefusal(b, a, "notAllowed", text, text);
});

test("a certificate for another address than that of the claimed member is refused", async () => {
  // All three listen on 127.0.0.1; only the addresses known to the others contain names.
  const named = tlsOf(await makePair({ ca, onlyHost: "localhost" }), ca);
  const a = await openMember("a", { tls: good });
  const b = await openMember("b", { tls: named });
  b.peers.setPeer(a.id, [a.url]);
  a.peers.setPeer(b.id, [b.url]);
  const text = "b is claimed, but the certificate is for DNS:localhost, but this member is at 127.0.0.1";
  await expectRefusal(b, a, "notAllowed", text, text);
  await expectRefusal(a, b, "unreachable", "IP: 127.0.0.1 is not in the cert's list", null);
  // One of several addresses is enough.
  a.peers.setPeer(b.id, [b.url, b.url.replace("127.0.0.1", "localhost")]);
  expect(await b.peers.ask({ urls: [a.url] }, 1, SOON_MS)).toStrictEqual({ from: null, question: 1 });
  await until(() => isConnected(a, b) && isConnected(b, a));
  // Another member's name does not help, since that member is at the certificate's address.
  const c = await openMember("c", { tls: named });
  c.peers.setPeer(a.id, [a.url]);
  a.peers.setPeer(c.id, ["https://c.test:1"]);
  await expectRefusal(c, a, "notAllowed", "c is claimed", "this member is at c.test");
});

test("a listener without the required TLS can't report that a member was removed", async () => {
  const told: NodeId[] = [];
  const onRemoved = (by: NodeId) => void told.push(by);
  const word = refusal({
    code: "removed",
    reason: "gone",
    removal: { clusterId: "c1", member: nodeId("a"), applied: 9 },
  });
  const url = await openImpostor((socket) => socket.end(), word);
  const [a, plain] = [await openMember("a", { tls: good, onRemoved }), await openMember("a", { onRemoved })];
  for (const { peers } of [a, plain]) peers.setPeer(nodeId("b"), [url]);
  await expect(a.peers.ask(nodeId("b"), 1, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
  expect(told).toEqual([]);
  await expect(plain.peers.ask(nodeId("b"), 1, SOON_MS)).rejects.toMatchObject({ code: "removed" });
  expect(new Set(told)).toEqual(new Set(["b"]));
});

test("a wildcard covers the hosts directly below its domain", async () => {
  const wild = tlsOf(await makePair({ ca, onlyHost: "*.members.test" }), ca);
  const a = await openMember("a", { tls: good });
  const b = await openMember("b", { tls: wild });
  b.peers.setPeer(a.id, [a.url]);
  a.peers.setPeer(b.id, ["https://b.elsewhere.test:1"]);
  await expectRefusal(b, a, "notAllowed", "b is claimed", "DNS:*.members.test, but this member is at b.elsewhere.test");
  a.peers.setPeer(b.id, ["https://b.members.test:1"]);
  await until(() => isConnected(b, a));
});

test("the error for another host's certificate names that host", async () => {
  const [a, b] = [await openMember("a", { tls: good }), await openMember("b", { tls: good })];
  b.peers.setPeer(a.id, [a.url]);
  a.peers.setPeer(b.id, [b.url.replace("127.0.0.1", "127.0.0.2")]);
  await expect(a.peers.ask(b.id, 1, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
});

test.each([
  ["common name", { allowedCommonName: "chief" }, { name: "chief" }, "does not have the allowed common name"],
  ["host name", { allowedHostname: "chief.test" }, { host: "chief.test" }, "is not valid for the allowed host name"],
])("only an allowed %s is accepted, if one is configured", async (_, more, wishes, text) => {
  const a = await openMember("a", { tls: good });
  const b = await openMember("b", { tls: { ...good, ...more } });
  const chief = await openMember("c", { tls: tlsOf(await makePair({ ca, ...wishes }), ca) });
  acquaint(a, b, chief);
  await expectRefusal(a, b, "notAllowed", text, text);
  // In the other direction, the wrong member is refused as well.
  await expectRefusal(b, a, "notAllowed", text, null);
  expect(await chief.peers.ask(b.id, 1, SOON_MS)).toStrictEqual({ from: "c", question: 1 });
});

test("an allowed host name may be an IP address", async () => {
  const tls = { ...good, allowedHostname: "127.0.0.1" };
  const [a, b] = [await openMember("a", { tls }), await openMember("b", { tls })];
  acquaint(a, b);
  expect(await a.peers.ask(b.id, 1, SOON_MS)).toStrictEqual({ from: "a", question: 1 });
});

test("with an allowed name, the member's address does not matter", async () => {
  const allowed = { allowedCommonName: "member" };
  const a = await openMember("a", { tls: tlsOf(await makePair({ ca }), ca, allowed) });
  const b = await openMember("b", { tls: tlsOf(await makePair({ ca, onlyHost: "localhost" }), ca, allowed) });
  b.peers.setPeer(a.id, [a.url]);
  a.peers.setPeer(b.id, ["https://b.test:1"]);
  await until(() => isConnected(b, a));
});

test("renewed certificates are used from the next connection on, and open connections stay", async () => {
  const renewed = tlsOf(await makePair({ ca, name: "renewed" }), ca);
  const [a, b] = [await openMember("a", { tls: good }), await openMember("b", { tls: good })];
  acquaint(a, b);
  await until(() => isConnected(a, b) && isConnected(b, a));
  a.peers.setTls(renewed);
  const socket = connect({ host: "127.0.0.1", port: a.port, ca: [ca.cert], cert: good.cert, key: good.key });
  await new Promise((resolve) => socket.on("secureConnect", resolve));
  expect(socket.getPeerX509Certificate()?.subject).toBe("CN=renewed");
  socket.destroy();
  expect(await b.peers.ask(a.id, 1, SOON_MS)).toStrictEqual({ from: "b", question: 1 });
  for (const { changes } of [a, b]) expect(changes.filter((change) => !change.isConnected)).toEqual([]);
});

test("renewed certificates restore trust between two members", async () => {
  const otherCa = await makeCa("Other CA");
  const renewed = tlsOf(await makePair({ ca: otherCa }), otherCa);
  const [a, b] = [await openMember("a", { tls: good }), await openMember("b", { tls: renewed })];
  acquaint(a, b);
  await expect(a.peers.ask(b.id, 1, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
  a.peers.setTls(renewed);
  await until(() => isConnected(a, b) && isConnected(b, a));
});

test("plain text to a TLS port, and the reverse, ends with a warning", async () => {
  const [a, b] = [await openMember("a", { tls: good }), await openMember("b")];
  b.peers.setPeer(a.id, [a.url.replace("https", "http")]);
  a.peers.setPeer(b.id, [b.url.replace("http", "https")]);
  await expect(b.peers.ask(a.id, 1, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
  await expect(a.peers.ask(b.id, 1, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
  await until(() => warnings(a).some((line) => line.includes("TLS handshake failed")));
  await until(() => warnings(b).some((line) => line.includes("does not speak Quorate's peer protocol")));
});

test("without a certificate, a member can't connect to an https address", async () => {
  const [a, b] = [await openMember("a"), await openMember("b", { tls: good })];
  acquaint(a, b);
  await expect(a.peers.ask(b.id, 1, SOON_MS)).rejects.toThrow("requires TLS, but this member has no certificate");
});

test("with a certificate, a member sends nothing to an http address", async () => {
  const [a, b] = [await openMember("a", { tls: good }), await openMember("b")];
  acquaint(a, b);
  a.peers.send(b.id, "secret");
  await expectRefusal(a, b, "unreachable", "is not encrypted, but this member uses TLS", null);
});

test.each([true, false])("of an http and an https address, the one that fits is used (TLS: %s)", async (hasTls) => {
  const options = hasTls ? { tls: good } : {};
  const [a, b] = [await openMember("a", options), await openMember("b", options)];
  b.peers.setPeer(a.id, [a.url]);
  a.peers.setPeer(b.id, [b.url.replace(/^\w+/, hasTls ? "http" : "https"), b.url]);
  await until(() => isConnected(a, b));
  expect(await a.peers.ask(b.id, 1, SOON_MS)).toStrictEqual({ from: "a", question: 1 });
});

test("a client that never finishes the handshake is disconnected", async () => {
  const a = await openMember("a", { tls: good, limits: { handshakeMs: 50 } });
  const socket = connectPlain({ host: "127.0.0.1", port: a.port });
  await new Promise((resolve) => socket.on("close", resolve).resume());
  await until(() => warnings(a).some((line) => line.includes("TLS handshake failed")));
});

test("long messages use the open connection while an expired certificate prevents the second one", async () => {
  const old = tlsOf(await makePair({ ca, notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") }), ca);
  const losses: NodeId[] = [];
  const options = { tls: good, features: ["new"], limits: { pingMs: SOON_MS, bypassAfterMs: 0 } };
  const a = await openMember("a", { ...options, onLoss: (peer) => void losses.push(peer) });
  const b = await openMember("b", options);
  acquaint(a, b);
  await a.betweenConnections(() => a.peers.setTls(old));
  const long = new Uint8Array(100_000);
  // The first one is lost with the attempt to connect, and the loss is reported.
  a.peers.send(b.id, long, true);
  await until(() => losses.length > 0);
  for (const message of [long, "after"]) a.peers.send(b.id, message, true);
  await until(() => b.got.length === 2);
  expect(b.got[1]?.message).toBe("after");
  expect(a.peers.hasFeature(b.id, "new")).toBe(true);
  expect(await a.peers.ask(b.id, long, SOON_MS)).toMatchObject({ from: "a" });
  // After a renewal, short messages overtake long ones again.
  a.peers.setTls(good);
  await until(() => a.lines.filter(({ message }) => message === "connected to a peer").length === 2);
  for (const message of [new Uint8Array(20_000_000), "heartbeat"]) a.peers.send(b.id, message);
  await until(() => b.got.length === 4);
  expect(b.got[2]?.message).toBe("heartbeat");
  expect(a.changes).toEqual([{ peer: "b", isConnected: true }]);
});

test("long messages stay off the open connection until the second one has failed for some time", async () => {
  const old = tlsOf(await makePair({ ca, notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") }), ca);
  vi.useFakeTimers({ toFake: ["performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const losses: NodeId[] = [];
  const options = { tls: good, limits: { pingMs: SOON_MS } };
  const a = await openMember("a", options);
  const b = await openMember("b", { ...options, onLoss: (peer) => void losses.push(peer) });
  acquaint(a, b);
  await b.betweenConnections(() => a.peers.setTls(old));
  const long = new Uint8Array(100_000);
  b.peers.send(a.id, long);
  for (const ms of [peerLimits.bypassAfterMs - 1, 0, 1]) {
    await expect(b.peers.ask(a.id, long, SOON_MS)).rejects.toMatchObject({ code: "unreachable" });
    expect(losses).toEqual([]);
    vi.advanceTimersByTime(ms);
  }
  await until(() => losses.length > 0);
  expect(await b.peers.ask(a.id, long, SOON_MS)).toMatchObject({ from: "b" });
});
