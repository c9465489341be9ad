import { expect, onTestFinished, test } from "vitest";
import { EXIT } from "../exit.ts";
import { memberAddCommand } from "./member-command.ts";
import { startStub } from "./testing/stub-cluster.ts";

test.for(["", "my node", "a=b"])("no member is added under the name %j, with which it can't start", async (name) => {
  const stub = await startStub({});
  onTestFinished(() => stub.stop());
  const files = { caFile: null, certFile: null, keyFile: null, skipVerification: false };
  const connection = { endpoints: [stub.endpoint], ...files, dialMs: 60_000, commandMs: 60_000 };
  await expect(memberAddCommand(connection, name, "http://127.0.0.1:2380", false)).rejects.toMatchObject({
    exitCode: EXIT.usage,
  });
  expect(stub.asked).toEqual([]);
});
