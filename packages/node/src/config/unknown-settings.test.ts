import { expect, test } from "vitest";
import { ETCD_ONLY } from "./etcd-flags.ts";
import { isFlagName } from "./flags.ts";
import { loadOptions } from "./load.ts";

/** With the flag --name. */
function warningsOn(environment: Record<string, string>): readonly string[] {
  const flags = new Map([["name", "a"] as const]);
  return loadOptions({ purpose: "serve", flags, environment, configFile: null, problems: [], protocols: ["raft"] })
    .warnings;
}

test("an unknown variable is reported", () => {
  expect(warningsOn({ QUORATE_NAMES: "a", QUORATE_ENDPOINTS: "b" })).toEqual([
    "The variable QUORATE_NAMES belongs to no flag and is ignored. Did you mean QUORATE_NAME?",
  ]);
});

test("a variable of etcd is reported, unless its flag is given or there is no such flag", () => {
  const environment = {
    ETCD_NAME: "a",
    ETCD_TRUSTED_CA_FILE: "ca.pem",
    ETCD_CONFIG_FILE: "etcd.yaml",
    ETCD_DATA_DIR: "",
    ETCD_SERVICE_HOST: "10.0.0.1",
  };
  expect(warningsOn(environment)).toEqual([
    "The variable ETCD_TRUSTED_CA_FILE is etcd's and is ignored. Set QUORATE_TRUSTED_CA_FILE instead.",
    "The variable ETCD_CONFIG_FILE is etcd's and is ignored. Set QUORATE_CONFIG_FILE instead.",
  ]);
});

test("no flag that exists is said to have no counterpart", () => {
  expect([...ETCD_ONLY.keys()].filter(isFlagName)).toEqual([]);
});

test.for(["ETCD_CLIENT_CRL_FILE", "QUORATE_CLIENT_CRL_FILE"])("%s is reported with the advice for its flag", (key) => {
  expect(warningsOn({ [key]: "revoked.pem", ETCD_WAL_DIR: "" })).toEqual([
    `The variable ${key} is ignored, since only etcd has --client-crl-file; to shut out a certificate, change the CA, and restart the members one at a time.`,
  ]);
});
