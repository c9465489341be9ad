/** `snapshot save` with a member that stops sending, and with a reader that is slow or gives up. */

import { mkdirSync, readdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import type { ServerWritableStream } from "@grpc/grpc-js";
import { expect, onTestFinished, test, vi } from "vitest";
import { loadDefinition } from "../api/definition.ts";
import { EXIT } from "../exit.ts";
import { inFolder } from "../storage/harness.ts";
import { MemberClient } from "./client.ts";
import type { Connection } from "./client.ts";
import { snapshot } from "./messages.ts";
import { snapshotSaveCommand } from "./snapshot-command.ts";

type Sending = ServerWritableStream<object, object>;

const PIECE = { blob: Buffer.from("piece"), remaining_bytes: 1 };

/** A member that sends the pieces `first`, and leaves the rest to the test. */
async function stalling(
  commandMs: number,
  first = [PIECE],
): Promise<{ connection: Connection; call: Promise<Sending> }> {
  const server = new Server();
  const call = new Promise<Sending>((resolve) => {
    server.addService(loadDefinition().Maintenance, {
      Snapshot: (sending: Sending) => {
        for (const piece of first) sending.write(piece);
        resolve(sending);
      },
    });
  });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync("127.0.0.1:0", ServerCredentials.createInsecure(), (error, bound) => {
      if (error === null) resolve(bound);
      else reject(error);
    });
  });
  onTestFinished(() => server.forceShutdown());
  const files = { caFile: null, certFile: null, keyFile: null, skipVerification: false };
  return { connection: { ...files, endpoints: [`127.0.0.1:${port}`], dialMs: 60_000, commandMs }, call };
}

function clientOf(connection: Connection): MemberClient {
  const client = new MemberClient(connection.endpoints.join(), connection);
  onTestFinished(() => client.close());
  return client;
}

async function withFakeTimers(connection: Connection): Promise<MemberClient> {
  const client = clientOf(connection);
  await client.connect();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  return client;
}

test("a member that stops sending ends the command, and leaves no file", () =>
  inFolder(async (directory) => {
    mkdirSync(directory);
    const { connection } = await stalling(200);
    await expect(snapshotSaveCommand(connection, join(directory, "backup"))).rejects.toMatchObject({
      exitCode: EXIT.unavailable,
      message: expect.stringContaining("has sent nothing for 200 ms") as unknown,
    });
    expect(readdirSync(directory)).toEqual([]);
  }));

test("a link that leads nowhere is not replaced", () =>
  inFolder(async (path) => {
    symlinkSync("unmounted/backup", path);
    await expect(snapshotSaveCommand((await stalling(200)).connection, path)).rejects.toThrow("is not overwritten");
  }));

test("no proxy is asked for a member on this machine", async () => {
  const [member, noProxy] = [await stalling(60_000), await stalling(60_000)];
  vi.stubEnv("grpc_proxy", `http://${noProxy.connection.endpoints.join()}`).stubEnv("no_grpc_proxy", "none");
  onTestFinished(() => void vi.unstubAllEnvs());
  await expect(clientOf(member.connection).connect()).resolves.toBeUndefined();
});

test("a reader that gives up cancels the call, which would keep the process running", async () => {
  const { connection, call } = await stalling(60_000);
  const pieces = clientOf(connection).stream(snapshot());
  await pieces.next();
  const sending = await call;
  const cancelled = new Promise((resolve) => sending.once("cancelled", resolve));
  await pieces.return(undefined);
  await cancelled;
  expect(sending.cancelled).toBe(true);
});

test("the limit is for each piece, and does not count the reader's time", async () => {
  const { connection, call } = await stalling(60_000);
  const pieces = (await withFakeTimers(connection)).stream(snapshot());
  await pieces.next();
  for (let count = 0; count < 3; count++) {
    await vi.advanceTimersByTimeAsync(100_000);
    const next = pieces.next();
    await vi.advanceTimersByTimeAsync(50_000);
    (await call).write(PIECE);
    expect((await next).done).toBe(false);
  }
  await pieces.return(undefined);
});

test("a pause of this process does not count as the member's silence", async () => {
  const { connection, call } = await stalling(5_000);
  const pieces = (await withFakeTimers(connection)).stream(snapshot());
  await pieces.next();
  const next = pieces.next();
  await vi.advanceTimersByTimeAsync(0);
  // After a pause of any length, the overdue timer fires once before the data are read.
  vi.advanceTimersToNextTimer();
  (await call).write(PIECE);
  expect((await next).done).toBe(false);
  await pieces.return(undefined);
});

test("the first piece may take 10 s longer", async () => {
  const { connection, call } = await stalling(5_000, []);
  const first = (await withFakeTimers(connection)).stream(snapshot()).next();
  await call;
  vi.advanceTimersByTime(15_000);
  await expect(first).rejects.toThrow("has sent nothing for 15000 ms");
});

test.each([2 ** 31, 9_999 * 3_600_000, 1e30])(
  "timeouts of %d ms, too long for Node's timers, don't end early",
  async (ms) => {
    const warned = vi.spyOn(process, "emitWarning");
    onTestFinished(() => warned.mockRestore());
    const { connection, call } = await stalling(ms);
    const client = clientOf({ ...connection, dialMs: ms });
    const pieces = client.stream(snapshot());
    await pieces.next();
    const next = pieces.next();
    (await call).write(PIECE);
    expect((await next).done).toBe(false);
    await pieces.return(undefined);
    // This member has no other method, and says so.
    await expect(client.call({ ...snapshot(), method: "Status" })).rejects.toThrow("does not implement");
    expect(warned).not.toHaveBeenCalled();
  },
);
