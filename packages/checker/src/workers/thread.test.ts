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
