import { expect, test } from "vitest";
import { cipherListFault } from "./ciphers.ts";

test.for([
  ["TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "ECDHE-RSA-AES256-GCM-SHA384"],
  ["TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "ECDHE-ECDSA-AES128-SHA"],
  ["TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "ECDHE-RSA-CHACHA20-POLY1305"],
  ["TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "ECDHE-RSA-CHACHA20-POLY1305"],
  ["TLS_RSA_WITH_AES_128_GCM_SHA256", "AES128-GCM-SHA256"],
  ["TLS_RSA_WITH_RC4_128_SHA", "not available"],
] as const)("%s is reported, also beside a right name", ([name, advice]) => {
  expect(cipherListFault(`AES256-SHA:${name}`)).toContain(`${name} is ${advice}.`);
});

test("names of TLS 1.3 are reported only with commas between them", () => {
  expect(cipherListFault("TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384")).toContain("colons");
  expect(cipherListFault("TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:HIGH,!aNULL")).toBeNull();
  expect(cipherListFault()).toBeNull();
});
