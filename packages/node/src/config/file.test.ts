import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { readConfigFile } from "./file.ts";

function read(text: string): ReturnType<typeof readConfigFile> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-config-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, "member.yaml");
  writeFileSync(path, text);
  return readConfigFile(path);
}

test("a section may be empty", () => {
  const text = "client-transport-security:\n  # cert-file: c.pem\npeer-transport-security:\n";
  expect(read(text)).toEqual({ given: [], problems: [] });
});

test("auto-tls in the section for peers gets the advice for --peer-auto-tls", () => {
  expect(read("peer-transport-security: { auto-tls: true }").problems).toEqual([
    expect.stringMatching(/^peer-transport-security\.auto-tls in .* give --peer-cert-file/),
  ]);
});
