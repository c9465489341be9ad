import { expect, test } from "vitest";
import { howToStart } from "./how-to-start.ts";

const old = { ID: "a", name: "a", peerURLs: ["https://a:2380"], clientURLs: ["https://a:2379"], isLearner: false };
const added = { ID: "b", name: "", peerURLs: ["https://b:2380"], clientURLs: [], isLearner: true };

test("the new member asks its clients for certificates if the operator has shown one", () => {
  const printed = (certFile: string | null) => howToStart("b", added, [old, added], { certFile });
  expect(printed("operator.crt")).toContain(" --cert-file ... --key-file ... --trusted-ca-file ...\n");
  expect(printed(null)).toContain(" --cert-file ... --key-file ...\n");
});

test("another member with the same name is listed by its id, since a repeated name means one member", () => {
  expect(howToStart("same", added, [{ ...old, name: "same" }, added], { certFile: null })).toContain(
    "--initial-cluster a=https://a:2380,same=https://b:2380 ",
  );
});
