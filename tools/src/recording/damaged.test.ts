/** The errors for files that are damaged, empty or not recordings, and files that are named in several ways. */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { checkRecordings, nodeFiles, RecordingError } from "@quorate/checker/recording";
import type { RecordingResult, RecordingSpec } from "@quorate/checker/recording";
import raftRecording from "@quorate/specs/raft/recording.ts";
import { afterEach, beforeEach, expect, test } from "vitest";
import { nodes, RecordedCluster } from "./cluster.ts";

const [n1, n2] = nodes;
let cluster: RecordedCluster;
beforeEach(async () => {
  cluster = new RecordedCluster();
  await cluster.startAll();
  cluster.elect(n1);
  cluster.broadcast(n1, "a");
  cluster.settle();
  await cluster.stop(n2);
  await cluster.start(n2);
  await cluster.stopAll();
});
afterEach(() => cluster.remove());

async function check(
  files: readonly string[] = cluster.files,
  spec: RecordingSpec = raftRecording,
): Promise<RecordingResult> {
  return await checkRecordings(nodeFiles(files), spec, () => undefined, new AbortController().signal);
}

/** The message of the RecordingError. */
async function refusal(files?: readonly string[]): Promise<string> {
  const error: unknown = await check(files).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(RecordingError);
  return error instanceof Error ? error.message : "";
}

/** Replaces the first match in the file of n1, and returns its line. */
function damage(find: string | RegExp, replacement: string): number {
  const lines = readFileSync(cluster.file(n1), "utf8").split("\n");
  const at = lines.findIndex((line) => line.replace(find, replacement) !== line);
  writeFileSync(cluster.file(n1), lines.with(at, lines[at]?.replace(find, replacement) ?? "").join("\n"));
  return at + 1;
}

const START = /^\{"type":"start".*/;

function resume(state: unknown, durables: readonly unknown[] = []): string {
  return JSON.stringify({ type: "resume", n: 0, state, timers: [], durables, flushed: 0, digest: "" });
}

test.each<readonly [field: string, find: string | RegExp, replacement: string]>([
  ["input.message", '"message":{', '"message":{"x":1.5,'],
  ["input.message", '"message":{', '"message":{"x":{"#":5},'],
  ["input.request", '"request":{', '"request":{"x":1.5,'],
  ["config", '"config":{', '"config":{"x":1.5,'],
  ["durable", '"durable":null', '"durable":{"value":1.5}'],
  ["state", START, resume(null)],
  ["state.volatile", START, resume({ durable: 1 })],
  ["state", START, resume({ durable: 1.5, volatile: 1 })],
  ["durables", START, resume({ durable: 1, volatile: 1 }, [{ n: 0, durable: { value: 1.5 } }])],
  ["format", '"format":1', '"format":2'],
  ["node", '"node":"n1",', ""],
  ["n", '"type":"step","n":1,', '"type":"step",'],
  ["input.timer", '"type":"timeout","timer":"election"', '"type":"timeout"'],
  ["input.type", '"type":"timeout"', '"type":"alarm"'],
  ["type", '"type":"flushed"', '"type":"flashed"'],
])("a fault in %s is named with its file and line (case %#)", async (field, find, replacement) => {
  const line = damage(find, replacement);
  expect(await refusal()).toContain(`${cluster.file(n1)} line ${line} is not a record of a recording: \n  ${field}: `);
});

test("a configuration for which the protocol throws is named with its file and line", async () => {
  const initial = (): never => {
    throw new TypeError("no voters");
  };
  const spec = { ...raftRecording, protocol: { ...raftRecording.protocol, initial } };
  await expect(check(cluster.files, spec)).rejects.toThrow(`${cluster.file(n1)} line 2`);
});

test("a header alone, or an empty file, is not a success", async () => {
  const file = cluster.file(n1);
  writeFileSync(file, `${readFileSync(file, "utf8").split("\n")[0]}\n`);
  expect(await refusal([file])).toMatch(/end before any node has started/);
  writeFileSync(file, "");
  expect(await refusal([file])).toContain(`there are no records in ${file}`);
});

test.each(["dear diary", '{"name":"x"}', '{"type":"step"', '{"type":"flushed","n":1}\n'])(
  "a file with %j is not a recording",
  async (text) => {
    const file = join(cluster.folder, "other");
    writeFileSync(file, text);
    expect(await refusal([...cluster.files, file])).toMatch(/other is not a recording: .* with --record\.$/);
  },
);

test("a header that is cut short is a life without a recording", () => {
  const file = cluster.latestFile(n2);
  const [header = ""] = readFileSync(file, "utf8").split("\n");
  const cuts = [0, 1, 5, 12, 16, 17, 100, header.length].map((length) => header.slice(0, length));
  for (const text of [...cuts, '{ "format": 1, "ty']) {
    writeFileSync(file, text);
    expect(nodeFiles([cluster.file(n2)])).toMatchObject([{ hasLostLife: true }]);
  }
});

test("a file counts once, whatever its path looks like", () => {
  symlinkSync(cluster.folder, join(cluster.folder, "link"));
  const first = `${cluster.folder}/./n2.ndjson`;
  const words = [first, `${first}.1`, relative(".", first), join(cluster.folder, "link/n2.ndjson")];
  expect(nodeFiles(words)).toMatchObject([{ files: [{ path: first }, { header: { life: 2 } }] }]);
  writeFileSync(`${first}.1`, "");
  expect(nodeFiles([first])).toMatchObject([{ hasLostLife: true }]);
});

test.each<readonly [string, (part: string) => void]>([
  ["is a folder", (part) => mkdirSync(part)],
  ["is a link to a file that does not exist", (part) => symlinkSync("nowhere", part)],
  ["can't be opened", (part) => symlinkSync(part, part)],
])("a part that %s is named", async (fault, make) => {
  const file = cluster.file(n1);
  make(`${file}.1`);
  expect(await refusal([file])).toContain(`${file}.1 is named like a part of ${file}, but ${fault}`);
});
