import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { loadOptions } from "./load.ts";

const folder = mkdtempSync(join(tmpdir(), "quorate-config-"));
afterAll(() => rmSync(folder, { recursive: true }));

function load(yaml: string, dataDir?: string) {
  const configFile = join(folder, "a.yaml");
  writeFileSync(configFile, yaml);
  const flags = new Map(dataDir === undefined ? [] : [["data-dir", dataDir] as const]);
  return loadOptions({ purpose: "serve", flags, environment: {}, configFile, problems: [], protocols: ["raft"] });
}

test.for([
  [
    "client-cert-auth: true\nclient-transport-security: { client-cert-auth: false }",
    `is ignored, since client-transport-security.client-cert-auth is "false"`,
  ],
  ["name: 01", `is read as the number 1. If "01" is meant`],
  ["initial-cluster-token: 2026.10", "is read as the number 2026.1."],
  ["data-dir: !env HOME", "Unresolved tag: !env at line 1, column 11."],
] as const)("there is a warning for %j", ([yaml, warning]) => {
  expect(load(yaml).warnings).toEqual([expect.stringContaining(warning)]);
});

test.for([
  `name: "01"`,
  "name: &n 1\ndata-dir: *n",
  "quota-backend-bytes: 8e9",
  "auto-tls: false\nclient-transport-security: { auto-tls: false }",
])("there is none for %j", (yaml) => {
  expect(load(yaml).warnings).toEqual([]);
});

test("an empty flag for the data directory gets a warning", () => {
  expect(load("name: a\ndata-dir: mine", "").warnings).toEqual(["--data-dir is empty, so the data are in a.quorate."]);
});

test("the data directory does not depend on where a link before .. leads", () => {
  expect(load("", "app/current/../data").options.dataDir).toBe(join("app", "data"));
});
