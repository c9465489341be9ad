import { expect, test } from "vitest";
import { FLAGS } from "./flags.ts";
import { duration } from "./values.ts";

test("a time has units, and may be as long as the user likes", () => {
  expect(["100ms", "1m30s", "8760h"].map((text) => duration(100).parse(text))).toEqual([100, 90_000, 31_536_000_000]);
});

test.each(["500", "99ms", "0", "-5s", ""])("%j is refused as a time, with the right form", (text) => {
  const messages = duration(100)
    .safeParse(text)
    .error?.issues.map(({ message }) => message);
  expect(messages).toEqual(["a time such as 5s or 10m, at least 100ms"]);
});

test("an allowed host name can't be an address with a zone, or a whole domain", () => {
  const { schema } = FLAGS["peer-cert-allowed-hostname"];
  expect(["", "fe80::1", "peer.test"].map((text) => schema.parse(text))).toEqual([null, "fe80::1", "peer.test"]);
  expect(schema.safeParse("fe80::1%lo").error?.message).toContain("an IP address without a zone");
  expect(schema.safeParse(".x.test").error?.message).toContain("does not begin with a dot");
});
