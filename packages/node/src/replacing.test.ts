import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import * as z from "zod";
import { readJson } from "./admission/record.ts";
import { readIdentity } from "./server/identity.ts";
import { IDENTITY_FILE } from "./storage/file-names.ts";
import { corrupt } from "./storage/error.ts";

const ADVICE = /member remove.*member add.*With fixed-leader or paxos-rounds, save a snapshot/s;

test("the advice for a damaged directory also covers clusters whose members never change", () => {
  const directory = mkdtempSync(join(tmpdir(), "quorate-test-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, IDENTITY_FILE);
  writeFileSync(file, "{");
  expect(() => readIdentity(directory)).toThrow(ADVICE);
  expect(() => readJson(file, z.object({}))).toThrow(ADVICE);
  expect(corrupt(directory, "a page is missing").message).toMatch(ADVICE);
});
