import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { expect, test } from "vitest";
import { model, value } from "../model/model.ts";
import { run } from "../run.ts";
import { sendable } from "./thread.ts";

test("a failure can be sent by a thread with its message and stack, whatever the spec has thrown", async () => {
  const thrown = new Error("bad state", { cause: () => "a function can't be copied" });
  const next = (): never => {
    throw thrown;
  };
  const result = await run(model({ x: value(0) }, { actions: (action) => ({ fail: action(next) }) }));
  const sent = structuredClone(sendable(result)).failure?.error;
  expect(sent?.message).toBe("action fail threw Error: bad state");
  expect(sent?.cause).toMatchObject({ stack: thrown.stack });
});

test("a thread that may not exit still ends in order after an uncaught error", async () => {
  const source = `
    require("tsx/cjs");
    require(${JSON.stringify(fileURLToPath(new URL("thread.ts", import.meta.url)))}).forbidExit();
    setImmediate(() => { throw new Error("my own mistake"); });`;
  const thread = new Worker(source, { eval: true });
  const code = new Promise((resolve) => thread.on("exit", resolve));
  expect([await once(thread, "error"), await code]).toMatchObject([[{ message: "my own mistake" }], 1]);
});
