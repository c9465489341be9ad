import { expect, test } from "vitest";
import { firstToExpire } from "./expiry.ts";
import { ExpiryWarnings } from "./expiry-warnings.ts";
import { filesIn, makePair } from "./fixture.ts";

const dayOf = (days: number): Date => new Date(Date.UTC(2020, 0, 1) + days * 86_400_000);

test.each([
  [365, 335],
  [90, 75],
  [3, 2.5],
])("a certificate for %i days gets a warning each day from day %d on, and one after its end", async (days, first) => {
  const { cert } = await makePair({ notBefore: dayOf(0), notAfter: dayOf(days) });
  const warned: [number, string][] = [];
  let day = 0;
  const warnings = new ExpiryWarnings(firstToExpire({ cert, ca: null }), filesIn("tls"), (details) => {
    warned.push([day, /expires|has expired/.exec(JSON.stringify(details))?.[0] ?? ""]);
  });
  for (; day < days + 3; day += 0.25) warnings.look(dayOf(day));

  const before = Array.from({ length: Math.floor(days - first) + 1 }, (_, later) => [first + later, "expires"]);
  expect(warned).toEqual([...before, [days + 0.25, "has expired"]]);
});
