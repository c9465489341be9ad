/** Small files on a disk without room, for which a limit on the size of files stands in. */

import { execFileSync } from "node:child_process";
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, onTestFinished, test } from "vitest";
import { inFolder } from "../storage/harness.ts";
import { LocalCluster } from "../testing/local-cluster.ts";

const IDENTITY = `
  const { writeIdentity } = await import("./server/identity.ts");
  const write = () => writeIdentity(directory, { version: 1, protocol: "raft", bootstrap: [], members: [] });`;
const CERTIFICATE = `
  const { makeCertificate } = await import("./cli/auto-tls.ts");
  const clientTls = { certFile: directory + "/cert.pem", keyFile: directory + "/key.pem" };
  const write = () => makeCertificate({ clientTls, listenClientUrls: [], advertiseClientUrls: [], name: "a" });`;

test.runIf(process.platform === "linux").each([
  ["member.json", IDENTITY],
  ["cert.pem", CERTIFICATE],
])("if only a part of %s has room, the disk counts as full and the file is not created", (file, prepare) =>
  inFolder(async (directory) => {
    const script = `
      import { execFileSync } from "node:child_process";
      const directory = ${JSON.stringify(directory)};
      ${prepare}
      execFileSync("prlimit", ["--pid", String(process.pid), "--fsize=20"]);
      try { await write(); } catch (error) { console.log(error.fault, error.message); }`;
    const words = ["--import", "tsx", "--input-type=module", "--eval", script];
    const cwd = fileURLToPath(new URL("..", import.meta.url));
    const output = execFileSync(process.execPath, words, { encoding: "utf8", cwd });
    expect(output).toContain(`full No room in ${directory}: writing ${file} failed`);
    expect(existsSync(join(directory, file))).toBe(false);
  }),
);

test("a recording that can't be created is an error of the disk too", async () => {
  const cluster = await LocalCluster.plan(1, { recordingFile: null });
  onTestFinished(() => rmSync(cluster.directory, { recursive: true }));
  const recordingFile = join(cluster.optionsOf("m1").dataDir, "data.mdb", "recording");
  await expect(cluster.run("m1", { recordingFile })).rejects.toMatchObject({ fault: "unusable" });
});
