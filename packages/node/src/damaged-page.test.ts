/** A page is damaged on the disk of a running member. */

import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import { Client, credentials } from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";
import { loadDefinition } from "./api/definition.ts";
import { restoreMember } from "./server/restore.ts";
import { dataFile } from "./storage/database.ts";
import { put } from "./store/testing/requests.ts";
import { after } from "./store/testing/run.ts";
import { LocalCluster } from "./testing/local-cluster.ts";

const MARK = "the value that is damaged";
const key = Buffer.from("key");

function damage(directory: string): void {
  const bytes = readFileSync(dataFile(directory));
  const file = openSync(dataFile(directory), "r+");
  for (let at = bytes.indexOf(MARK); at !== -1; at = bytes.indexOf(MARK, at + 1)) writeSync(file, "?", at);
  closeSync(file);
}

test.each([
  ["KV", "Range", { key, serializable: true }],
  ["Maintenance", "Snapshot", {}],
  ["Watch", "Watch", { create_request: { key, start_revision: 1 } }],
] as const)("the member ends when %s's %s reads it", async (service, method, request) => {
  // Other pages come after it, so that the member does not need this one to start.
  const others = Array.from({ length: 20 }, (_, at) => put(`other${at}`, "x".repeat(4_000)));
  const cluster = await LocalCluster.start(1, { recordingFile: null }, async (options) => {
    await restoreMember(after(put("key", MARK), ...others), options);
  });
  const client = new Client(cluster.endpoint("m1").replace("http://", ""), credentials.createInsecure());
  onTestFinished(async () => {
    client.close();
    await cluster.close();
  });
  await cluster.write("m1", "was written", "before");
  damage(cluster.optionsOf("m1").dataDir);
  const found = loadDefinition()[service][method];
  if (found === undefined) throw new Error(`${service} has no method ${method}.`);
  const call = client.makeBidiStreamRequest<object, object>(
    found.path,
    found.requestSerialize,
    found.responseDeserialize,
  );
  call.on("error", () => undefined).resume();
  call.write(request);
  if (!found.requestStream) call.end();
  expect(await cluster.node("m1").failed).toMatchObject({ fault: "corrupt" });
});
