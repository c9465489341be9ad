import { expect, test } from "vitest";
import { faultOf, makeCa, makePair, tlsOf } from "./fixture.ts";
import { ownTrustFault } from "./names.ts";

const ca = await makeCa();
const good = tlsOf(await makePair({ ca }), ca);

const LACKS_ROOT = "the file of trusted CAs lacks the root above the signing CA";

test("an expired intermediate CA admits no client, with or without its root", async () => {
  const mid = await makeCa("Mid", { ca, notBefore: new Date("2020-01-01"), notAfter: new Date("2020-01-02") });
  const client = tlsOf(await makePair({ ca: mid }), ca);
  expect(await faultOf({ ...good, ca: mid.cert }, client)).toContain(LACKS_ROOT);
  expect(await faultOf({ ...good, ca: `${mid.cert}\n${ca.cert}` }, client)).toContain("has expired");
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

test("the reason for a server's certificate names the missing usage", async () => {
  const server = tlsOf(await makePair({ ca, isServerOnly: true }), ca);
  expect(await faultOf(good, server)).toContain("may not be used to connect, which needs the key usage clientAuth");
});
