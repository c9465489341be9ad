import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Servers } from "./servers.ts";
import { measureSurvival, survivalRow } from "./small-heaps.ts";

const folder = () => mkdtempSync(join(tmpdir(), "small-heaps-"));

test("a member that survives has a row with the calls of every client, however short the time", async () => {
  const of = { name: "alone", size: 1, heapMiB: 256 };
  const seen = await measureSurvival(of, 0, folder());
  expect(survivalRow(of, seen)).toMatch(/^alone +256 +0 +[1-9]\d* +[01]\.\d\d +[1-9]\d* of 550 +\d of 2 +\d of 1$/);
});

test("a member that ends by itself is counted, and one that the benchmark has killed is not", async () => {
  const directory = folder();
  const servers = await Servers.start("quorate", directory, { size: 1, sync: false });
  onTestFinished(() => servers.close());
  await servers.kill(0);
  expect(servers.endedCount).toBe(0);
  writeFileSync(join(directory, "m1", "member.json"), "damaged");
  servers.restart(0);
  await expect.poll(() => servers.endedCount).toBe(1);
  expect(servers.memoryOf(0)).toBeNull();
});
