import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { run } from "../run.ts";
import { scriptedCluster, send, set } from "../testing/scripted.ts";

const SCRIPTS = {
  ann: { start: [set("go")], go: [send("bob", "z"), send("bob", "a")], y: [send("bob", "x")] },
  bob: { z: [send("ann", "y")], a: [send("ann", "b")], x: [set("alarm")] },
};

test.each([
  ["none", "holds"],
  ["none", "violated"],
  ["fifo", "holds"],
  ["fifo", "violated"],
] as const)("after a prefix, a search finds the same in pieces and on the disk: %s, %s", async (order, verdict) => {
  const subject = scriptedCluster(SCRIPTS, {
    prefix: [{ node: "ann", timeout: "go" }, { restart: "ann" }],
    network: { order },
    eventually: {},
    always: { runs: (s) => s.node("ann").up },
    nodeSteps: { quiet: (_, after) => verdict === "holds" || !after.disk },
    sometimes: { rings: (s) => s.node("bob").disk },
  });
  const folder = mkdtempSync(join(tmpdir(), "quorate-prefix-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const checkpoint = { file: join(folder, "search"), identity: {} };
  const { distinct, generated, depth, properties } = await run(subject);
  const oddOptions = [expect.stringContaining("always.runs does not hold in prefix[1]")];
  const whole = { verdict, distinct, generated, depth, properties, oddOptions, hasPrefix: true };
  for (const last of [{}, { disk: { folder, statesInMemory: 2 } }]) {
    for (let depthMax = 1; depthMax < depth; depthMax++) await run(subject, { checkpoint, depthMax });
    expect(existsSync(checkpoint.file)).toBe(true);
    expect(await run(subject, { checkpoint, ...last })).toMatchObject(whole);
  }
});
