import { afterEach, expect, test, vi } from "vitest";
import { faultOf, makeCa, makePair, tlsOf } from "./fixture.ts";

const ca = await makeCa();
const good = tlsOf(await makePair({ ca }), ca);

afterEach(() => vi.useRealTimers());

test.each([
  ["2999-01-01", "has expired"],
  ["2001-01-01", "is not valid yet"],
])("the dates are checked even if TLS has accepted the certificate: on %s it %s", async (now, reason) => {
  expect(await faultOf(good, good)).toBeNull();
  // OpenSSL keeps the real time, so its verdict is out of date, as in a resumed session.
  vi.useFakeTimers({ toFake: ["Date"], now: new Date(now) });
  expect(await faultOf(good, good)).toContain(`the certificate of CN=member ${reason}: it is valid from`);
});

test("an intermediate CA is trusted without its root, for its own certificates only", async () => {
  const [mid, sibling] = [await makeCa("Mid", { ca }), await makeCa("Sibling", { ca })];
  const [pair, other] = [await makePair({ ca: mid }), await makePair({ ca: sibling })];
  const tls = tlsOf(pair, mid);
  expect(await faultOf(tls, tls)).toBeNull();
  expect(await faultOf(tls, { ...tls, cert: [pair.cert, mid.cert, ca.cert].join("\n") })).toBeNull();
  for (const refused of [good, { ...other, cert: [other.cert, sibling.cert, ca.cert].join("\n") }]) {
    expect(await faultOf(tls, tlsOf(refused, mid))).toContain("is not signed by a trusted CA");
  }
});

test("an intermediate CA for servers does not admit clients", async () => {
  const mid = await makeCa("Mid", { ca, isServerOnly: true });
  const tls = tlsOf(await makePair({ ca: mid }), mid);
  expect(await faultOf(tls, tls)).toContain("the certificate of CN=member");
});

test("the reason for a server's certificate names the missing usage", async () => {
  const server = tlsOf(await makePair({ ca, isServerOnly: true }), ca);
  expect(await faultOf(good, server)).toContain("may not be used to connect, which needs the key usage clientAuth");
});
