import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { keyCountOf } from "../store/index.ts";
import { LocalCluster } from "../testing/local-cluster.ts";
import { snapshotSaveCommand } from "./snapshot-command.ts";
import { withSnapshot } from "./snapshot-content.ts";

test("a member that has no data yet gives no backup, and the next endpoint does", async () => {
  const [waiting, working] = [await LocalCluster.plan(3, { recordingFile: null }), await LocalCluster.start(1)];
  onTestFinished(async () => {
    await Promise.all([waiting.close(), working.close()]);
  });
  await waiting.run("m1");
  await working.write("m1", "key", "kept");
  const files = { caFile: null, certFile: null, keyFile: null, skipVerification: false };
  const save = (file: string, ...endpoints: readonly string[]) =>
    snapshotSaveCommand({ ...files, endpoints, dialMs: 60_000, commandMs: 60_000 }, file);
  const [none, whole] = [join(working.directory, "none"), join(working.directory, "whole")];
  await Promise.all([
    expect(save(none, waiting.endpoints)).rejects.toThrow("has no data yet, and no leader"),
    save(whole, waiting.endpoints, working.endpoints),
  ]);
  expect(existsSync(none)).toBe(false);
  expect(await withSnapshot(whole, ({ store }) => keyCountOf(store))).toBe(1);
});
