/** The services Lock and Election, through the JSON gateway. The expected answers are those of etcd 3.4.23. */

import { describe, expect, onTestFinished, test, vi } from "vitest";
import { MemberError } from "../../server/backend.ts";
import { leaseOf } from "../../store/testing/leases.ts";
import { del, put } from "../../store/testing/requests.ts";
import { call, campaign, encoded, header, name, served, useContenders, waiting } from "../testing/contending.ts";
import { ask, open } from "../testing/web.ts";
import { ERROR, numberFrame, TYPE } from "../transport/h2/framing.ts";
import { data, headers, RawClient } from "../transport/h2/raw-client.ts";

useContenders();

const lock = (lease: number): Promise<object> => call("lock/lock", { name, lease });

test("a lock goes from one client to the next in line", async () => {
  expect(await lock(10)).toMatchObject({ status: 200, header: header(2), key: encoded("job/a") });
  // Unlike etcd, a repeated call writes its key again.
  expect(await lock(10)).toMatchObject({ status: 200, header: header(3), key: encoded("job/a") });
  const order: string[] = [];
  const second = lock(11).then((answer) => [order.push("second"), answer]);
  await waiting(1);
  const third = lock(12).then((answer) => [order.push("third"), answer]);
  await waiting(2);
  expect(await call("lock/unlock", { key: encoded("job/a") })).toMatchObject({ status: 200, header: header(6) });
  expect((await second)[1]).toMatchObject({ key: encoded("job/b") });
  expect(order).toEqual(["second"]);
  // A lock is free when its lease ends.
  served.backend.apply([{ type: "leaseRevoke", id: "11" }]);
  expect((await third)[1]).toMatchObject({ key: encoded("job/c") });
});

test("a client that waits no longer loses its place", async () => {
  await lock(10);
  const [request, answered] = open(served.address, "/v3/lock/lock");
  answered.catch(() => undefined);
  request.end(JSON.stringify({ name, lease: 11 }));
  await waiting(1);
  request.destroy();
  await expect.poll(async () => call("kv/range", { key: encoded("job/b") })).not.toHaveProperty("kvs");
  const headers = { "Grpc-Timeout": "10m" };
  expect(await ask(served.address, "/v3/lock/lock", JSON.stringify({ name, lease: 12 }), { headers })).toMatchObject({
    status: 504,
  });
  await expect.poll(async () => call("kv/range", { key: encoded("job/c") })).not.toHaveProperty("kvs");
});

test("it does so although an overloaded leader refuses that at first", async () => {
  await lock(10);
  const [request, answered] = open(served.address, "/v3/lock/lock");
  answered.catch(() => undefined);
  request.end(JSON.stringify({ name, lease: 11 }));
  await waiting(1);
  const proposed = vi.spyOn(served.backend, "propose").mockRejectedValueOnce(new MemberError("tooManyRequests"));
  request.destroy();
  await expect.poll(async () => call("kv/range", { key: encoded("job/b") })).not.toHaveProperty("kvs");
  expect(proposed).toHaveBeenCalledTimes(2);
});

describe("a call that is given up", () => {
  const keys = (): unknown => leaseOf(served.backend.store(), "11")?.keys;

  /** Gives up a call whose command is still on its way, lets `between` happen, and then lets the command arrive. */
  async function giveUp(between: () => Promise<unknown>): Promise<void> {
    const proposed = vi.spyOn(served.backend, "propose");
    let arrive = (): void => undefined;
    served.backend.gate = new Promise((resolve) => (arrive = resolve));
    const headers = { "Grpc-Timeout": "10m" };
    await ask(served.address, "/v3/lock/lock", JSON.stringify({ name, lease: 11 }), { headers });
    await expect.poll(() => served.backend.waiting).toBe(1);
    served.backend.gate = null;
    await between();
    const before = proposed.mock.calls.length;
    arrive();
    await expect.poll(() => proposed.mock.settledResults[before]?.type).toBe("fulfilled");
  }

  test("frees a lock that no client was told of", async () => {
    await giveUp(() => Promise.resolve());
    expect(keys()).toEqual([]);
  });

  test("does not free one that its repetition has got before", async () => {
    await giveUp(() => lock(11));
    expect(keys()).toEqual(["job/b"]);
  });

  test("leaves the line, though an earlier call has made its key", async () => {
    await lock(10);
    served.backend.apply([{ ...put("job/b", ""), lease: "11" }]);
    await giveUp(() => Promise.resolve());
    expect(keys()).toEqual([]);
  });

  test("does not take the place of a later call with the same lease", async () => {
    await lock(10);
    const [request, answered] = open(served.address, "/v3/lock/lock");
    answered.catch(() => undefined);
    request.end(JSON.stringify({ name, lease: 11 }));
    await waiting(1);
    const repeated = lock(11);
    await waiting(2);
    request.destroy();
    await waiting(1);
    served.backend.apply([del("job/a")]);
    expect(await repeated).toMatchObject({ status: 200, key: encoded("job/b") });
  });
});

test.each([
  ["lives", { status: 200 }],
  ["has ended since", { error: "mutex: session is expired" }],
])("a member that can't ask its leader lets a client wait, whose lease %s", async (lease, answer) => {
  await lock(10);
  const second = lock(11);
  await waiting(1);
  const asked = vi.spyOn(served.backend, "linearize");
  served.backend.fault = "noLeader";
  served.backend.apply([del("job/a")]);
  await expect.poll(() => asked.mock.calls.length).toBeGreaterThan(1);
  if (lease !== "lives") served.backend.apply([{ type: "leaseRevoke", id: "11" }]);
  served.backend.fault = null;
  expect(await second).toMatchObject(answer);
});

test("a member that catches up does not give the lock to a client whose lease has ended since", async () => {
  await lock(10);
  const second = lock(11);
  await waiting(1);
  vi.spyOn(served.backend, "linearize").mockImplementation(() => {
    served.backend.apply([{ type: "leaseRevoke", id: "11" }]);
    return Promise.resolve();
  });
  served.backend.apply([del("job/a")]);
  expect(await second).toMatchObject({ error: "mutex: session is expired" });
});

test("a member that stops tells those who wait, and their places become free", async () => {
  await lock(10);
  const second = lock(11);
  await waiting(1);
  await served.close();
  expect(await second).toMatchObject({ status: 503, error: "etcdserver: server stopped" });
  expect(leaseOf(served.backend.store(), "11")?.keys).toEqual([]);
});

test("a client whose lease ends while it waits does not get the lock", async () => {
  await lock(10);
  const second = lock(11);
  await waiting(1);
  served.backend.apply([{ type: "leaseRevoke", id: "11" }]);
  await call("lock/unlock", { key: encoded("job/a") });
  expect(await second).toMatchObject({ status: 500, code: 2, error: "mutex: session is expired" });
});

test.each([
  ["lock/lock", "mutex: the call lost its place in line, but its lease is alive: repeat the call"],
  [
    "election/campaign",
    "election: not leader: the call lost its place in line, but its lease is alive: repeat the call",
  ],
])("%s says to repeat the call if its key is deleted while its lease lives", async (path, error) => {
  await lock(10);
  const second = call(path, { name, lease: 11 });
  await waiting(1);
  served.backend.apply([del("job/b"), del("job/a")]);
  expect(await second).toMatchObject({ status: 500, code: 2, error });
  expect(await call(path, { name, lease: 11 })).toMatchObject({ status: 200 });
});

test("without a lease, a lock has one of a minute", async () => {
  const { key } = (await lock(0)) as { key: string };
  const id = BigInt(`0x${Buffer.from(key, "base64").toString().split("/")[1]}`);
  expect(await call("lease/timetolive", { ID: String(id) })).toMatchObject({ grantedTTL: "60" });
  expect(await lock(77)).toMatchObject({ error: "etcdserver: requested lease not found" });
  expect(await call("lock/unlock", {})).toMatchObject({ error: "etcdserver: key is not provided" });
});

test("an election has one leader at a time, who can change the value and resign", async () => {
  const failed = (error: string): object => ({ status: 500, error, message: error, code: 2 });
  expect(await call("election/leader", { name })).toEqual(failed("election: no leader"));
  const won = (await campaign(10, "one")) as { leader: { lease: string } };
  expect(won.leader).toEqual({ name, key: encoded("job/a"), rev: "2", lease: "10" });
  // The same client again: it has already won.
  expect(await campaign(10, "uno")).toMatchObject({ leader: won.leader });
  const next = campaign(11, "two");
  await waiting(1);
  const kv = { key: encoded("job/a"), create_revision: "2", mod_revision: "3", version: "2", lease: "10" };
  expect(await call("election/leader", { name })).toMatchObject({ kv: { ...kv, value: encoded("uno") } });
  const { leader } = won;
  expect(await call("election/proclaim", { leader, value: encoded("1") })).toMatchObject({ header: header(5) });
  // As in etcd, a value without a lease gets a new one, since nothing else would end this leadership.
  const { lease: _, ...unleased } = leader;
  await call("election/proclaim", { leader: unleased, value: encoded("2") });
  expect(await call("election/leader", { name })).toMatchObject({ kv: { lease: expect.stringMatching(/^\d+$/) } });
  expect(await call("election/resign", { leader })).toMatchObject({ status: 200 });
  expect(await next).toMatchObject({ leader: { key: encoded("job/b"), rev: "4" } });
  expect(await call("election/resign", { leader })).toMatchObject({ status: 200 });
  expect(await call("election/proclaim", { leader, value: "" })).toEqual(failed("election: not leader"));
  expect(await call("election/proclaim", {})).toEqual(failed('"leader" field must be provided'));
});

describe("a campaign whose write is late", () => {
  const KEY = { key: encoded("job/a") };
  const proclaim = (value: string): Promise<object> =>
    call("election/proclaim", { leader: { ...KEY, rev: 2, lease: 10 }, value: encoded(value) });
  const holds = (value: string): object => ({ kvs: [{ value: encoded(value) }] });

  /** A call of Campaign with gRPC. Its message has the fields name, lease and value. */
  function framesOf(stream: number, value: string): readonly Buffer[] {
    const message = Buffer.from(`\x0a\x03job\x10\x0a\x1a${String.fromCodePoint(value.length)}${value}`);
    const body = Buffer.of(0, 0, 0, 0, message.length, ...message);
    return [headers(stream, "/v3electionpb.Election/Campaign"), data(stream, body)];
  }

  /** Holds back the next command. The result resolves, once that has come, with a function that lets it through. */
  function holdNext(): Promise<() => void> {
    const propose = served.backend.propose.bind(served.backend);
    return new Promise((onHeld) => {
      const spy = vi.spyOn(served.backend, "propose").mockImplementationOnce(async (command) => {
        spy.mockRestore();
        await new Promise<void>(onHeld);
        return await propose(command);
      });
    });
  }

  test("does not undo a proclamation after it was given up", async () => {
    const held = holdNext();
    const body = JSON.stringify({ name, lease: 10, value: encoded("starting") });
    await ask(served.address, "/v3/election/campaign", body, { headers: { "Grpc-Timeout": "10m" } });
    const arrive = await held;
    await campaign(10, "starting");
    await proclaim("serving");
    arrive();
    expect(await call("kv/range", KEY)).toMatchObject({ header: header(4), ...holds("serving") });
  });

  test("is not made if the request arrives together with its cancellation", async () => {
    await campaign(10, "serving");
    const client = await RawClient.greet(Number(served.address.split(":")[1]));
    onTestFinished(() => client.close());
    const cancel = numberFrame(TYPE.rstStream, 1, ERROR.cancel);
    client.write(...framesOf(1, "starting"), cancel, ...framesOf(3, "serving"));
    await client.wait(TYPE.headers, 3, 2);
    expect(await call("kv/range", KEY)).toMatchObject({ header: header(3), ...holds("serving") });
  });

  test.for(["destroy", "resetAndDestroy"] as const)(
    "is not made if the request arrives together with the end of its connection by %s",
    async (leave) => {
      await campaign(10, "serving");
      const client = await RawClient.greet(Number(served.address.split(":")[1]));
      await client.wait(TYPE.settings, 0, 2);
      client.write(...framesOf(1, "starting"));
      client.socket[leave]();
      await client.farewell();
      await campaign(10, "serving");
      expect(await call("kv/range", KEY)).toMatchObject({ header: header(3), ...holds("serving") });
    },
  );

  test.each([
    ["does not undo a proclamation that overtakes its second write", "serving", "serving"],
    ["still writes its value if other calls have only written the old one again", "old", "new"],
  ])("%s", async (_, proclaimed, expected) => {
    await campaign(10, "old");
    const first = holdNext();
    const late = campaign(10, "new");
    const arrive = await first;
    await campaign(10, "old");
    const second = holdNext();
    arrive();
    const arriveAgain = await second;
    await proclaim(proclaimed);
    arriveAgain();
    expect(await late).toMatchObject({ leader: { rev: "2" } });
    expect(await call("kv/range", KEY)).toMatchObject(holds(expected));
  });
});
