import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { nodeId } from "@quorate/core";
import type { Effect, Protocol, Signature } from "@quorate/core";
import { expect, onTestFinished, test } from "vitest";
import { cluster } from "../cluster/cluster.ts";
import { run } from "../run.ts";

type Work = Signature & { readonly volatile: string; readonly config: string };

const [off, boss, worker] = [nodeId("off"), nodeId("boss"), nodeId("worker")];
const send = (type: string): Effect<Work> => ({ type: "send", to: worker, message: { type }, after: "now" });
const at = (volatile: string, ...effects: Effect<Work>[]) => ({ state: { durable: null, volatile }, effects });

/** The worker ignores a job that comes before its start. A request to `off` ends the run at once. */
const protocol: Protocol<Work> = {
  name: "work",
  initial: () => null,
  start: () => at("new"),
  step(self, { volatile }, input) {
    if (input.type === "request") return self === off ? at("ended") : at("sent", send("start"), send("job"));
    if (input.type !== "receive") return at(volatile);
    if (input.message.type === "start") return at("ready");
    return at(volatile === "ready" ? "done" : volatile);
  },
};

test("a property that has read the messages before a checkpoint is not judged again after it", async () => {
  const subject = cluster<Work, Record<never, never>>({
    nodes: Object.fromEntries([off, boss, worker].map((id) => [id, { protocol, config: id }])),
    clients: { client: { to: [off, boss], requests: [{ type: "go" }] } },
    quiescent: {
      ends: (s) =>
        s.node(off).state?.volatile === "ended" ? s.messages.length === 0 : s.node(worker).state?.volatile === "done",
    },
  });
  const folder = mkdtempSync(join(tmpdir(), "quorate-kept-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const checkpoint = { file: join(folder, "search"), identity: {} };
  const { verdict, properties } = await run(subject);
  expect(verdict).toBe("holds");
  for (const depthMax of [2, 3]) expect((await run(subject, { checkpoint, depthMax })).limit).toBe("max-depth");
  expect(await run(subject, { checkpoint })).toMatchObject({ verdict, properties });
});

test("runs with little time come to an end, although the second search is not saved", async () => {
  const subject = cluster<Work, Record<never, never>>({
    nodes: Object.fromEntries([boss, worker].map((id) => [id, { protocol, config: id }])),
    clients: { client: { to: [boss], requests: [{ type: "go" }] } },
    quiescent: { begins: (s) => s.node(worker).state?.volatile !== "new" },
  });
  const folder = mkdtempSync(join(tmpdir(), "quorate-kept-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const limits = { checkpoint: { file: join(folder, "search"), identity: {} }, millisecondsMax: 0 };
  const { distinct, properties } = await run(subject);
  let last = await run(subject, limits);
  // Each run expands at least one state.
  for (let runs = 0; last.limit !== null && runs < distinct; runs++) last = await run(subject, limits);
  expect(last).toMatchObject({ verdict: "holds", limit: null, distinct, properties });
});
