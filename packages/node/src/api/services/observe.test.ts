/** The method Observe of the service Election. */

import { describe, expect, onTestFinished, test, vi } from "vitest";
import { del, put } from "../../store/testing/requests.ts";
import type { ClientCommand, PutOp } from "../../store/types.ts";
import { SharedBytes } from "../shared-bytes.ts";
import { call, campaign, encoded, header, name, openCalls, served } from "../testing/contending.ts";
import { useContenders, waiters, waiting, watching } from "../testing/contending.ts";
import { serve } from "../testing/serve.ts";
import { lines, open } from "../testing/web.ts";
import * as timeSlices from "../time-slices.ts";
import { ERROR, frameOf, numberFrame, TYPE } from "../transport/h2/framing.ts";
import { data, headers, RawClient } from "../transport/h2/raw-client.ts";

useContenders();

test("an observer sees each new leader and value", async () => {
  const [request, answered] = open(served.address, "/v3/election/observe");
  request.end(JSON.stringify({ name }));
  await watching(1);
  await campaign(10, "one");
  const response = await answered;
  const seen = lines(response);
  const value = async (): Promise<unknown> => (await seen.next()).value;
  expect(await value()).toMatchObject({ result: { header: header(2), kv: { value: encoded("one") } } });
  await campaign(10, "uno");
  expect(await value()).toMatchObject({ result: { kv: { value: encoded("uno"), create_revision: "2" } } });
  const next = campaign(11, "two");
  await waiting(1);
  served.backend.apply([{ type: "leaseRevoke", id: "10" }]);
  await next;
  expect(await value()).toMatchObject({ result: { kv: { value: encoded("two") } } });
  response.destroy();
});

test("a line that is too long to read at once keeps its order", async () => {
  const others = Array.from({ length: 1_000 }, (_, at) => put(`job/x${999 - at}`, `${at}`));
  served.backend.apply(others);
  const [request, answered] = open(served.address, "/v3/election/observe");
  request.end(JSON.stringify({ name }));
  const response = await answered;
  const seen = lines(response);
  const shows = async (value: string): Promise<void> => {
    expect((await seen.next()).value).toMatchObject({ result: { kv: { value: encoded(value) } } });
    expect(await call("election/leader", { name })).toMatchObject({ kv: { value: encoded(value) } });
  };
  await shows("0");
  const last = campaign(10, "last");
  await waiting(1);
  served.backend.apply(others.slice(0, 900).map(({ key }) => del(key)));
  await shows("900");
  expect(waiters).toBe(1);
  served.backend.apply([del("job/x", "job/y")]);
  await shows("last");
  expect(await last).toMatchObject({ status: 200 });
  response.destroy();
});

const OBSERVE = "/v3electionpb.Election/Observe";
/** A gRPC message with a name of three letters. */
const requestOf = (text: string): Buffer => Buffer.from(`\0\0\0\0\x05\x0a\x03${text}`);

test("an observer that has gone before its member could answer leaves nothing behind", async () => {
  let answer = (): void => undefined;
  const answering = new Promise<void>((resolve) => (answer = resolve));
  const asked = vi.spyOn(served.backend, "linearize").mockReturnValue(answering);
  const client = await RawClient.greet(Number(served.address.split(":")[1]));
  onTestFinished(() => client.close());
  client.write(headers(1, OBSERVE), data(1, requestOf("job")));
  await expect.poll(() => asked).toHaveBeenCalled();
  // The answer to the ping shows that the member has read the cancellation.
  client.write(numberFrame(TYPE.rstStream, 1, ERROR.cancel), frameOf(TYPE.ping, 0, 0, Buffer.alloc(8)));
  await client.wait(TYPE.ping, 0);
  answer();
  await new Promise(setImmediate);
  expect([served.watches().watchers, openCalls()]).toEqual([0, 0]);
});

test("an observer's second request replaces the first one, also during its search", async () => {
  served.backend.apply([...Array.from({ length: 100 }, (_, at) => put(`old/${at}`, "")), put("new/1", "shown")]);
  const client = await RawClient.greet(Number(served.address.split(":")[1]));
  onTestFinished(() => client.close());
  client.write(headers(1, OBSERVE), data(1, Buffer.concat([requestOf("old"), requestOf("new")])));
  await client.wait(TYPE.data, 1, 1);
  served.backend.apply([put("new/1", "again")]);
  await client.wait(TYPE.data, 1, 2);
  client.close();
});

describe("an observer that is behind", () => {
  const proclaimed = (value: string): PutOp => ({ ...put("job/a", value), lease: "10" });

  /** The values that an observer receives for `commands`, which are applied at once, up to the value "last". */
  async function observed(commands: readonly ClientCommand[]): Promise<string[]> {
    const [request, answered] = open(served.address, "/v3/election/observe");
    request.end(JSON.stringify({ name }));
    await watching(1);
    served.backend.apply(commands);
    const response = await answered;
    const values: string[] = [];
    for await (const line of lines(response)) {
      values.push(Buffer.from((line as { result: { kv: { value: string } } }).result.kv.value, "base64").toString());
      if (values.at(-1) === "last") break;
    }
    response.destroy();
    return values;
  }

  test("receives each value of a leader, even if they don't fit into the connection at once", async () => {
    const values = [...Array.from({ length: 50 }, (_, at) => String(at).padEnd(20_000)), "same", "same", "last"];
    expect((await observed(values.map(proclaimed))).map((value) => value.trim())).toEqual(
      values.map((value) => value.trim()),
    );
  });

  test("receives a leader's last values before those of the next one", async () => {
    served.backend.apply([proclaimed("first")]);
    const commands = [proclaimed("second"), put("job/b", "waiting"), put("job/b", "last"), del("job/a")];
    expect(await observed(commands)).toEqual(["first", "second", "last"]);
  });

  test("does not receive a value that a contender had only while it waited", async () => {
    const commands = [proclaimed("gone"), put("job/b", "waiting"), put("job/b", "last"), del("job/a")];
    expect(await observed(commands)).toEqual(["last"]);
  });

  test("receives the values that a compaction has left", async () => {
    served.backend.apply([proclaimed("first")]);
    const values = ["compacted", "kept", "next", "last"];
    const commands = [...values.map(proclaimed), { type: "compact", revision: 4 } as const];
    expect(await observed(commands)).toEqual(["first", ...values.slice(1)]);
  });

  test("continues with the newest value after a compaction", async () => {
    served.backend.apply([proclaimed("first")]);
    const commands = [proclaimed("compacted"), proclaimed("last"), { type: "compact", revision: 4 } as const];
    expect(await observed(commands)).toEqual(["first", "last"]);
  });
});

describe("many clients of one election", () => {
  const CLIENTS = 6;
  const value = "v".repeat(100_000);

  /** Returns a function that counts the encodings of large leaders, and the slices that calls have waited for. */
  function counting(): () => readonly number[] {
    const [fields, slices] = [vi.spyOn(SharedBytes.prototype, "of"), vi.spyOn(timeSlices, "firstSlice")];
    onTestFinished(() => {
      fields.mockRestore();
      slices.mockRestore();
    });
    const leaders = () => fields.mock.results.filter((_, at) => fields.mock.calls[at]?.[0] === "leader");
    const memory = () =>
      leaders().flatMap((result) => (result.value.length > value.length ? [result.value.buffer] : []));
    return () => [new Set(memory()).size, slices.mock.calls.length];
  }

  test("observe a new value in the time that reads share, from the same memory", async () => {
    await campaign(10, "one");
    const all = [];
    for (let count = 0; count < CLIENTS; count++) {
      const [request, answered] = open(served.address, "/v3/election/observe");
      request.end(JSON.stringify({ name }));
      const seen = lines(await answered);
      await seen.next();
      all.push(seen);
    }
    const counts = counting();
    served.backend.apply([put("job/a", value, { lease: "10" })]);
    for (const seen of all)
      expect((await seen.next()).value).toMatchObject({ result: { kv: { value: encoded(value) } } });
    expect(counts()).toEqual([1, CLIENTS]);
    for (const seen of all) await seen.return();
  });

  test("go on in the time that reads share after a search of the line", async () => {
    const others = Array.from({ length: 1_000 }, (_, at) => put(`job/x${999 - at}`, `${at}`));
    served.backend.apply(others);
    const counts = counting();
    const [request, answered] = open(served.address, "/v3/election/observe");
    request.end(JSON.stringify({ name }));
    const seen = lines(await answered);
    await seen.next();
    await seen.return();
    // The request, the search, and the answer after it.
    expect(counts()).toEqual([0, 3]);
  });

  test("ask for a large leader in the same way, and for a small one at once", async () => {
    await campaign(10, "one");
    const counts = counting();
    expect(await call("election/leader", { name })).toMatchObject({ kv: { value: encoded("one"), lease: "10" } });
    expect(counts()).toEqual([0, 0]);
    served.backend.apply([put("job/a", value, { lease: "10" })]);
    for (let count = 0; count < CLIENTS; count++) {
      expect(await call("election/leader", { name })).toMatchObject({
        header: header(3),
        kv: { value: encoded(value) },
      });
    }
    expect(counts()).toEqual([1, CLIENTS]);
  });
});

test("observers have room among the watchers for long names, and give it back", async () => {
  const small = await serve({ watcherBytes: 10_000 });
  onTestFinished(() => small.close());
  const long = "n".repeat(2_000);
  small.backend.apply([put(`${long}/1`, "leader")]);
  const observe = async () => {
    const [request, answered] = open(small.address, "/v3/election/observe");
    request.end(JSON.stringify({ name: encoded(long) }));
    const response = await answered;
    return response.on("error", () => undefined);
  };
  const first = await observe();
  expect([first.statusCode, (await observe()).statusCode]).toEqual([200, 429]);
  first.destroy();
  await expect.poll(async () => (await observe()).destroy().statusCode).toBe(200);
});
