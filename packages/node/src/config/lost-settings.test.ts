import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import type { FlagName } from "./flags.ts";
import { loadOptions } from "./load.ts";
import type { Sources } from "./load.ts";

function warningsOf(flags: readonly (readonly [FlagName, string])[], more: Partial<Sources> = {}): readonly string[] {
  const rest = { environment: {}, configFile: null, problems: [], protocols: ["raft"] };
  return loadOptions({ purpose: "serve", flags: new Map(flags), ...rest, ...more }).warnings;
}

test("a flag that has become the value of another one gets a warning", () => {
  expect(warningsOf([["data-dir", "--trusted-ca-file=ca.pem"]])).toEqual([
    '--data-dir has taken "--trusted-ca-file=ca.pem" as its value, so that flag has no effect. Give --data-dir a value.',
  ]);
  expect(warningsOf([["name", "--client-cert-auth"]])).toHaveLength(1);
  expect(
    warningsOf([
      ["name", "--a"],
      ["data-dir", "metrics"],
    ]),
  ).toEqual([]);
});

test.for(["trusted-ca-file", "peer-trusted-ca-file", "peer-cert-allowed-cn", "peer-cert-allowed-hostname"] as const)(
  "an empty --%s gets a warning",
  (name) => {
    expect(warningsOf([[name, ""]])).toEqual([`--${name} is empty, so this check of certificates is off.`]);
  },
);

const PEER_TLS =
  "listen-peer-urls: https://127.0.0.1:1\npeer-cert-file: a.crt\npeer-key-file: a.key\npeer-trusted-ca-file: ca.crt\n";
const TLS = "listen-client-urls: https://127.0.0.1:1\ncert-file: a.crt\nkey-file: a.key\n";

test.for([
  ["data-dir:", ["data-dir in FILE is empty, so the data are in default.quorate."]],
  [`initial-cluster: ""`, ["initial-cluster in FILE is empty, so a new member is a cluster of its own."]],
  [`${TLS}trusted-ca-file:`, ["trusted-ca-file in FILE is empty, so this check of certificates is off."]],
  [`${TLS}peer-trusted-ca-file:`, []],
  [`${PEER_TLS}peer-cert-allowed-cn: a\npeer-cert-allowed-hostname:`, []],
  ["initial-cluster:\ninitial-cluster-state: existing", []],
  ["# nothing", ["FILE has no settings."]],
] as const)("a file with %j gets %j", ([text, warnings]) => {
  const folder = mkdtempSync(join(tmpdir(), "quorate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const configFile = join(folder, "member.yaml");
  writeFileSync(configFile, text);
  expect(warningsOf([], { configFile }).map((warning) => warning.replace(configFile, "FILE"))).toEqual(warnings);
  expect(warningsOf([["data-dir", "given"]], { configFile }).join()).not.toContain("data-dir");
});

test("an empty --config-file gets a warning, unlike an empty variable", () => {
  expect(warningsOf([], { configFile: "" })).toEqual(["--config-file is empty, so no file is read."]);
  expect(warningsOf([], { environment: { QUORATE_CONFIG_FILE: "", QUORATE_TRUSTED_CA_FILE: "" } })).toEqual([]);
});

test.for(["https://a.org/", "https://A.org", "https://a.org:443", "a.org", "localhost:3000", "https://*.a.org"])(
  "--cors %s gets a warning, since no browser sends that",
  (origin) => {
    expect(warningsOf([["cors", origin]])).toEqual([expect.stringContaining(`${origin}, which matches no web page`)]);
  },
);

test("origins that browsers send get none", () => {
  expect(warningsOf([["cors", "*,null,https://a.org,http://[::1]:3000,chrome-extension://abc"]])).toEqual([]);
});
