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
