/** The output and the exit codes of `quorate-check recording`. */

import { spawn } from "node:child_process";
import { readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, expect, test } from "vitest";
import { nodes, RecordedCluster } from "./cluster.ts";
import { edit, editStep } from "./edit.ts";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
const [n1, n2, n3] = nodes;

type Ended = { readonly stdout: string; readonly stderr: string; readonly code: number | null };

async function checkRecording(...words: readonly string[]): Promise<Ended> {
  const command = [join(ROOT, "packages/checker/bin/check.mjs"), "recording", ...words];
  const child = spawn(process.execPath, command, {
    cwd: ROOT,
    env: { PATH: process.env["PATH"] },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const code = new Promise<number | null>((resolve, reject) => child.on("close", resolve).on("error", reject));
  const [stdout, stderr, exit] = await Promise.all([text(child.stdout), text(child.stderr), code]);
  return { stdout, stderr, code: exit };
}

const clusters: RecordedCluster[] = [];
beforeAll(async () => {
  for (let made = 0; made < 3; made++) {
    const cluster = new RecordedCluster();
    clusters.push(cluster);
    await cluster.startAll();
    cluster.elect(n1);
    cluster.broadcast(n1, "a");
    cluster.settle();
    await cluster.stopAll();
  }
});
afterAll(() => {
  for (const cluster of clusters) cluster.remove();
});

function made(at: number): RecordedCluster {
  const cluster = clusters[at];
  if (cluster === undefined) throw new Error(`There is no cluster ${at}.`);
  return cluster;
}

test("0 if there is no error, as text and as JSON", async () => {
  const picture = join(made(0).folder, "picture.html");
  const [words, json] = await Promise.all([
    checkRecording(...made(0).files),
    checkRecording("--json", ...made(0).files, "--html", picture),
  ]);
  expect(words).toMatchObject({ code: 0, stderr: "" });
  expect(words.stdout).toMatch(
    /^raft: 3 nodes, 3 lives, \d+ steps, \d+ messages, [\d,]+ steps\/s\n {2}held: termMonotonic, /,
  );
  expect(words.stdout).toMatch(/All steps match core, all messages were sent, and all properties hold\.\n$/);
  expect(json.code).toBe(0);
  expect(JSON.parse(json.stdout)).toMatchObject({ protocol: "raft", verdict: "holds", deviation: null, html: picture });
  expect(readFileSync(picture, "utf8")).toContain("requestVoteReply");
  expect(json.stdout.trim().split("\n").length).toBe(1);
});

test("10 if a node's step differs from core's, 12 if it breaks the contract", async () => {
  const digest = editStep(made(1).file(n2), (step) => (step.n === 2 ? { ...step, digest: "0".repeat(16) } : null));
  edit(made(2).file(n1), (record) => (record.type === "flushed" ? { ...record, n: 99 } : null));
  const [code, shell] = await Promise.all([
    checkRecording(...made(1).files),
    checkRecording("--json", ...made(2).files),
  ]);
  expect(code.code).toBe(10);
  expect(code.stdout).toContain(`state: node n2, ${made(1).file(n2)} line ${digest}, step 2: the digest of the state`);
  expect(code.stdout).toContain("If the nodes ran another version");
  expect(shell.code).toBe(12);
  expect(JSON.parse(shell.stdout)).toMatchObject({
    verdict: "violated",
    deviation: { kind: "shell", rule: "flushedUnknown", node: "n1", life: 1 },
  });
});

test("2 if the recordings of a node are missing, 64 and 150 if there is nothing to check", async () => {
  const cluster = made(0);
  const diary = join(cluster.folder, "diary");
  writeFileSync(diary, "dear diary\n");
  const [some, none, missing, folder, wrong, nobody] = await Promise.all([
    checkRecording(cluster.file(n1)),
    checkRecording(),
    checkRecording("nowhere.ndjson"),
    checkRecording(ROOT),
    checkRecording(diary),
    checkRecording(...cluster.files, "--specs", join(ROOT, "specs/paxos")),
  ]);
  expect(some.code).toBe(2);
  expect(some.stdout).toMatch(/messages from nodes whose logs are not here: \d+\n/);
  expect(none.code).toBe(64);
  expect(missing).toMatchObject({ code: 150, stderr: "quorate-check: There is no file nowhere.ndjson.\n" });
  expect(folder.stderr).toMatch(/ is a folder\. Name the recordings in it/);
  expect(wrong.code).toBe(150);
  expect(wrong.stderr).toMatch(/diary line 1 is not a record of a recording/);
  expect(nobody.stderr).toMatch(/No recording\.ts below .* is for the protocol raft; there is none\./);
  expect(nobody.code).toBe(150);
});

/** A copy of the first lines of a node's recording, as if it had been killed then. */
function beginning(node: (typeof nodes)[number], lines: number): string {
  const file = join(made(0).folder, `${node}-${lines}-lines`);
  writeFileSync(file, `${readFileSync(made(0).file(node), "utf8").split("\n").slice(0, lines).join("\n")}\n`);
  return file;
}

test("2 if messages come from a node without a life, or if none is in its sender's recording", async () => {
  const [header, start] = await Promise.all([
    checkRecording(made(0).file(n1), made(0).file(n2), beginning(n3, 1)),
    checkRecording(made(0).file(n1), beginning(n2, 2), beginning(n3, 2)),
  ]);
  expect(header.stdout).toMatch(/those of other nodes are missing or empty\.\n$/);
  expect(start.stdout).toContain("no message between these nodes is in its sender's recording");
  expect([header.code, start.code]).toEqual([2, 2]);
});

test("the last sentence claims only what was checked", async () => {
  const [torn, stopped] = await Promise.all([
    checkRecording(made(0).file(n1), made(0).file(n2), beginning(n3, 2)),
    checkRecording(beginning(n1, 2)),
  ]);
  expect(torn.stdout).toMatch(
    /All steps match core, \d+ of \d+ messages were sent, and \d+ of \d+ properties hold\. The rest could not be checked\.\n$/,
  );
  expect(stopped.stdout).toMatch(/There are no errors, but no node has taken a step\.\n$/);
  expect([torn.code, stopped.code]).toEqual([0, 0]);
});

test("a last part that is missing gets a warning", async () => {
  const cluster = new RecordedCluster({ rotateAt: 1500 });
  clusters.push(cluster);
  await cluster.startAll();
  cluster.elect(n1);
  cluster.settle();
  await cluster.stopAll();
  expect(await checkRecording(...cluster.files)).toMatchObject({ code: 0, stderr: "" });
  const parts = readdirSync(cluster.folder).filter((name) => name.startsWith("n1.ndjson."));
  for (const part of parts) renameSync(join(cluster.folder, part), join(cluster.folder, `${part}.gz`));

  const { stderr } = await checkRecording(...cluster.files);

  expect(stderr.match(/the part after \S+ is missing/g)).toEqual([`the part after ${cluster.file(n1)} is missing`]);
});
