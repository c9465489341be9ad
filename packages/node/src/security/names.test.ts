import type { TLSSocket } from "node:tls";
import { describe, expect, test } from "vitest";
import { faultOf, makeCa, makePair, tlsOf } from "./fixture.ts";
import { ownTrustFault, trustFault } from "./names.ts";

const ca = await makeCa();
const good = tlsOf(await makePair({ ca }), ca);

const LACKS_ROOT = "the file of trusted CAs lacks the root above the signing CA";

test("an expired intermediate CA admits no client, with or without its root", async () => {
  const mid = await makeCa("Mid", { ca, notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") });
  const client = tlsOf(await makePair({ ca: mid }), ca);
  expect(await faultOf({ ...good, ca: mid.cert }, client)).toContain(LACKS_ROOT);
  expect(await faultOf({ ...good, ca: `${mid.cert}\n${ca.cert}` }, client)).toBe(
    "the certificate of CN=member has valid dates, but a CA above it has expired",
  );
});

test("an intermediate CA needs its root, and a member's check of its own certificate agrees", async () => {
  const mid = await makeCa("Mid", { ca });
  const pair = await makePair({ ca: mid });
  for (const cert of [pair.cert, [pair.cert, mid.cert, ca.cert].join("\n")]) {
    const own = tlsOf({ ...pair, cert }, ca);
    expect(await faultOf({ ...good, ca: mid.cert }, own)).toContain(LACKS_ROOT);
    expect(ownTrustFault({ ...own, ca: mid.cert })).toContain(LACKS_ROOT);
    const both = `${mid.cert}\n${ca.cert}`;
    expect(await faultOf({ ...good, ca: both }, own)).toBeNull();
    expect(ownTrustFault({ ...own, ca: both })).toBeNull();
  }
});

test("the reason for a server's certificate names the missing usage, and a member's check of its own agrees", async () => {
  const server = tlsOf(await makePair({ ca, onlyUsage: "serverAuth" }), ca);
  const reason = "the certificate of CN=member may not be used to connect, which needs the key usage clientAuth";
  expect(await faultOf(good, server)).toBe(reason);
  expect(ownTrustFault(server)).toBe(reason);
  expect(ownTrustFault({ ...server, ca: null, clientCertAuth: false })).toBeNull();
});

test("a member's check of its own certificate finds that it is only for clients", async () => {
  const client = tlsOf(await makePair({ ca, onlyUsage: "clientAuth" }), ca);
  await expect(faultOf(client, good)).rejects.toMatchObject({ code: "INVALID_PURPOSE" });
  expect(ownTrustFault(client)).toContain("may not be used to listen, which needs the key usage serverAuth");
});

test("a reason does not contain the current time, so that logs can leave out its repeats", async () => {
  const old = tlsOf(await makePair({ ca, notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") }), ca);
  expect(await faultOf(good, old)).toBe(
    "the certificate of CN=member has expired: it is valid from Jan  1 00:00:00 2020 GMT to Jan  2 00:00:00 2020 GMT",
  );
});

test.each([
  ["the name itself", { host: "peer.x.test" }, true],
  ["a wildcard", { host: "*.x.test" }, true],
  ["a partial wildcard", { host: "p*.x.test" }, false],
  ["only a common name", { name: "peer.x.test", hasOnlyAddress: true }, false],
])("whether %s counts for an allowed host name is as in etcd", async (_, wishes, isAccepted) => {
  const fault = ownTrustFault(tlsOf(await makePair({ ca, ...wishes }), ca, { allowedHostname: "peer.x.test" }));
  expect(fault).toEqual(isAccepted ? null : expect.stringContaining("needs DNS:peer.x.test in its subjectAltName"));
});

test.each(["fe80::1%lo", "a\0b"])("no certificate is valid for %j, which OpenSSL can't read", (allowedHostname) => {
  expect(ownTrustFault({ ...good, allowedHostname })).toContain("is not valid for the allowed host name");
});

test.each([
  ["peer.x.test.", true],
  [".x.test", false],
])("whether the allowed host name %s matches peer.x.test is as in etcd", async (allowedHostname, isAccepted) => {
  const fault = ownTrustFault(tlsOf(await makePair({ ca, host: "peer.x.test" }), ca, { allowedHostname }));
  expect(fault === null).toBe(isAccepted);
});

describe("a certificate without a subject", async () => {
  const nameless = tlsOf(await makePair({ ca, name: null }), ca);

  test("is accepted, unless a common name is required", async () => {
    expect([await faultOf(good, nameless), ownTrustFault(nameless)]).toEqual([null, null]);
    expect(ownTrustFault({ ...nameless, allowedCommonName: "member" })).toContain("allowed common name: DNS:localhost");
  });

  test("is refused by its other names if it is not trusted", async () => {
    const stranger = tlsOf(await makePair({ name: null }), ca);
    expect(await faultOf(good, stranger)).toMatch(
      /^the certificate of DNS:localhost, .* is not signed by a trusted CA/,
    );
    expect(ownTrustFault(stranger)).toContain("its issuer is (no name)");
  });
});

test("an error in reading a certificate only refuses its connection", () => {
  const getPeerX509Certificate = (): never => {
    throw new Error("bad name");
  };
  const socket = { authorized: true, getPeerX509Certificate } as unknown as TLSSocket;
  expect(trustFault(socket)).toBe("the certificate can't be read: Error: bad name");
});
